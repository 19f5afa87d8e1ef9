# What Prometheus asks of the cluster of docker-compose.yml. Each silo speaks of itself; sums over them are the cluster's. So does each agent.
global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files: [alerts.yml]

scrape_configs:
  - job_name: silo
    scheme: https
    tls_config: {ca_file: /run/secrets/ca_certificate}
    basic_auth: {username: prometheus, password_file: /run/secrets/silo_metrics_password}
    static_configs:
      - targets: ["silo1:5050", "silo2:5050", "silo3:5050"]
  - job_name: agent
    scheme: https
    tls_config: {ca_file: /run/secrets/ca_certificate}
    basic_auth: {username: prometheus, password_file: /run/secrets/agent_metrics_password}
    static_configs:
      - targets: ["agent1:5051", "agent2:5051"]
