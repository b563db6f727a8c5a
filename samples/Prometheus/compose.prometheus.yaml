# Adds Prometheus to compose.yaml. The paths start at the top of the repository, as does this command:
#     docker compose --file compose.yaml --file samples/Prometheus/compose.prometheus.yaml up --build
services:
  prometheus:
    image: prom/prometheus:v2.53.0
    restart: unless-stopped
    ports: ["127.0.0.1:9090:9090"]
    secrets: [raft-token]
    volumes:
      - ./samples/Prometheus:/etc/prometheus:ro
      - prometheus:/prometheus

secrets:
  raft-token:
    environment: RAFT_TOKEN

volumes:
  prometheus:
