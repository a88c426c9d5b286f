global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files: [alerts.yml]

scrape_configs:
  - job_name: regent
    static_configs:
      - {targets: ["pg-master:7626"], labels: {cluster: regent, member: pg-master}}
      - {targets: ["pg-slave:7626"], labels: {cluster: regent, member: pg-slave}}
      - {targets: ["arbiter:7626"], labels: {cluster: regent, member: arbiter}}
