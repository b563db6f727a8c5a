# Three silos without a database. Each keeps its nodes in a volume of its own. Before the first start:
#     printf 'RAFT_SECRET=%s\nRAFT_TOKEN=%s\n' "$(openssl rand -hex 16)" "$(openssl rand -hex 16)" >> .env
# The API of the first silo is at http://127.0.0.1:8081, those of the others at 8082 and 8083; requests carry RAFT_TOKEN as bearer token.
# The console is in each container: docker compose exec silo-1 raft cluster
# samples/Prometheus adds metrics and alerts. compose.postgresql.yaml runs three silos with PostgreSQL instead.

x-silo: &silo
  build: .
  restart: unless-stopped
  stop_grace_period: 20s

x-settings: &settings
  RAFT_Http__Address: 0.0.0.0
  RAFT_Http__Token: ${RAFT_TOKEN:?see the first lines of compose.yaml}
  RAFT_NodePorts: "off"
  RAFT_Raft__Members: silo-1:11110,silo-2:11110,silo-3:11110
  RAFT_Raft__Secret: ${RAFT_SECRET:?see the first lines of compose.yaml}
  RAFT_Raft__Data: /data

services:
  silo-1:
    <<: *silo
    ports: ["127.0.0.1:8081:8080"]
    volumes: ["silo-1:/data"]
    environment:
      <<: *settings
      RAFT_Http__AllowedHosts__0: silo-1
      RAFT_Raft__Name: silo-1
      RAFT_Raft__Self: silo-1:11110

  silo-2:
    <<: *silo
    ports: ["127.0.0.1:8082:8080"]
    volumes: ["silo-2:/data"]
    environment:
      <<: *settings
      RAFT_Http__AllowedHosts__0: silo-2
      RAFT_Raft__Name: silo-2
      RAFT_Raft__Self: silo-2:11110

  silo-3:
    <<: *silo
    ports: ["127.0.0.1:8083:8080"]
    volumes: ["silo-3:/data"]
    environment:
      <<: *settings
      RAFT_Http__AllowedHosts__0: silo-3
      RAFT_Raft__Name: silo-3
      RAFT_Raft__Self: silo-3:11110

volumes:
  silo-1:
  silo-2:
  silo-3:
