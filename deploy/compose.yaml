# nexad with Prometheus and Grafana. docs/admin/install.md says how to create the secrets.
name: nexapod

services:
  nexad:
    image: nexapod
    build: {context: .., dockerfile: deploy/Containerfile}
    command: [--tls-cert, /run/secrets/tls.crt, --tls-key, /run/secrets/tls.key]
    ports: ["7443:7443"]
    secrets: [tls.crt, tls.key]
    volumes:
      - state:/var/lib/nexad
      - ../configs/mesh.yaml:/etc/nexapod/cluster.yaml:ro
    cap_drop: [ALL]
    # The sandboxes of the arbitrating nodes need user namespaces and a /proc of their own.
    security_opt: [seccomp=unconfined, apparmor=unconfined, systempaths=unconfined]
    init: true
    restart: unless-stopped

  prometheus:
    image: prom/prometheus:v2.53.3
    secrets: [tls.crt, metrics.token]
    volumes:
      - ./monitoring/prometheus.yaml:/etc/prometheus/prometheus.yml:ro
      - ./monitoring/alerts.yaml:/etc/prometheus/alerts.yaml:ro
      - prometheus:/prometheus
    restart: unless-stopped

  grafana:
    image: grafana/grafana:11.3.1
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ./monitoring/grafana-datasource.yaml:/etc/grafana/provisioning/datasources/nexapod.yaml:ro
      - ./monitoring/grafana-provider.yaml:/etc/grafana/provisioning/dashboards/nexapod.yaml:ro
      - ./monitoring/dashboard.json:/etc/grafana/dashboards/nexapod.json:ro
      - grafana:/var/lib/grafana
    restart: unless-stopped

secrets:
  tls.crt: {file: secrets/tls.crt}
  tls.key: {file: secrets/tls.key}
  metrics.token: {file: secrets/metrics.token}

volumes:
  state: {}
  prometheus: {}
  grafana: {}
