# Three silos and PostgreSQL, which holds the members of the cluster and the nodes' disks. Before the first start:
#     printf 'POSTGRES_PASSWORD=%s\nRAFT_SECRET=%s\nRAFT_TOKEN=%s\n' $(for _ in 1 2 3; do openssl rand -hex 16; done) > .env
# Start it with: docker compose --file compose.postgresql.yaml up --build
# The API of the first silo is at http://127.0.0.1:8081, those of the others at 8082 and 8083; requests carry RAFT_TOKEN as bearer token.

x-silo: &silo
  build: .
  restart: unless-stopped
  stop_grace_period: 20s
  depends_on:
    postgres:
      condition: service_healthy

x-settings: &settings
  RAFT_Http__Address: 0.0.0.0
  RAFT_Http__Token: ${RAFT_TOKEN:?see the first lines of compose.postgresql.yaml}
  RAFT_NodePorts: "off"
  RAFT_Raft__Secret: ${RAFT_SECRET:?add a line with RAFT_SECRET= and at least 16 random characters to .env}
  RAFT_Cluster__Silos: "3"
  RAFT_Storage__Provider: Grain:disks
  # .NET's images have no Kerberos library, whose absence Npgsql would report as an error.
  RAFT_ConnectionStrings__raft: Host=postgres;GSS Encryption Mode=Disable;Database=raft;Username=raft;Password=${POSTGRES_PASSWORD:?see the first lines of compose.postgresql.yaml}
  RAFT_Orleans__Clustering__ProviderType: AdoNet
  RAFT_Orleans__Clustering__ConnectionName: raft
  RAFT_Orleans__GrainStorage__disks__ProviderType: AdoNet
  RAFT_Orleans__GrainStorage__disks__ConnectionName: raft

services:
  postgres:
    image: postgres:17
    restart: unless-stopped
    environment:
      POSTGRES_DB: raft
      POSTGRES_USER: raft
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?see the first lines of compose.postgresql.yaml}
    volumes:
      - postgres:/var/lib/postgresql/data
    networks:
      cluster:
        ipv4_address: 172.28.0.10
    healthcheck:
      test: ["CMD", "pg_isready", "--username=raft", "--dbname=raft", "--host=127.0.0.1"]
      interval: 2s
      retries: 30

  silo-1:
    <<: *silo
    ports: ["127.0.0.1:8081:8080"]
    environment:
      <<: *settings
      RAFT_Http__AllowedHosts__0: silo-1
      RAFT_Orleans__Name: silo-1
      RAFT_Orleans__Endpoints__AdvertisedIPAddress: 172.28.0.11
    networks:
      cluster:
        ipv4_address: 172.28.0.11

  silo-2:
    <<: *silo
    ports: ["127.0.0.1:8082:8080"]
    environment:
      <<: *settings
      RAFT_Http__AllowedHosts__0: silo-2
      RAFT_Orleans__Name: silo-2
      RAFT_Orleans__Endpoints__AdvertisedIPAddress: 172.28.0.12
    networks:
      cluster:
        ipv4_address: 172.28.0.12

  silo-3:
    <<: *silo
    ports: ["127.0.0.1:8083:8080"]
    environment:
      <<: *settings
      RAFT_Http__AllowedHosts__0: silo-3
      RAFT_Orleans__Name: silo-3
      RAFT_Orleans__Endpoints__AdvertisedIPAddress: 172.28.0.13
    networks:
      cluster:
        ipv4_address: 172.28.0.13

networks:
  cluster:
    ipam:
      config:
        - subnet: 172.28.0.0/24

volumes:
  postgres:
