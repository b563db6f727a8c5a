# Scrapes the three silos of compose.yaml. Give each further cluster a job of its own.
global:
  scrape_interval: 10s
  evaluation_interval: 10s

rule_files: [raft.rules.yml]

scrape_configs:
  - job_name: raft
    authorization:
      credentials_file: /run/secrets/raft-token
    static_configs:
      - targets: ["silo-1:8080", "silo-2:8080", "silo-3:8080"]
