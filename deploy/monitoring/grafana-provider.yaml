apiVersion: 1
providers:
  - {name: nexapod, type: file, options: {path: /etc/grafana/dashboards}}
