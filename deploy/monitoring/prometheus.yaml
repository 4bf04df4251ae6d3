global:
  scrape_interval: 15s

rule_files: [alerts.yaml]

scrape_configs:
  - job_name: nexad
    scheme: https
    tls_config: {ca_file: /run/secrets/tls.crt}
    authorization: {credentials_file: /run/secrets/metrics.token}
    static_configs:
      - targets: ["nexad:7443"]
