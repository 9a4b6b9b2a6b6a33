# Three servers, a client, Prometheus and Grafana; README.md explains how to use
# them. Nothing here is encrypted: traffic between servers stays on the Compose
# network, and published ports are on loopback only.
name: raft-tutorial

x-server: &server
  image: raft-tutorial
  pull_policy: never
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  mem_limit: 1g
  pids_limit: 200
  stop_grace_period: 10s

services:
  server-0:
    <<: *server
    # The other services use the image that this one builds.
    build:
      context: ..
      dockerfile: deploy/Dockerfile
    hostname: server-0
    command: serve --id 0 --cluster 0=server-0:7000/8000,1=server-1:7000/8000,2=server-2:7000/8000 --data /data --insecure --listen 0.0.0.0
    ports: ["127.0.0.1:8000:8000"]
    volumes: ["data-0:/data"]
  server-1:
    <<: *server
    hostname: server-1
    command: serve --id 1 --cluster 0=server-0:7000/8000,1=server-1:7000/8000,2=server-2:7000/8000 --data /data --insecure --listen 0.0.0.0
    ports: ["127.0.0.1:8001:8000"]
    volumes: ["data-1:/data"]
  server-2:
    <<: *server
    hostname: server-2
    command: serve --id 2 --cluster 0=server-0:7000/8000,1=server-1:7000/8000,2=server-2:7000/8000 --data /data --insecure --listen 0.0.0.0
    ports: ["127.0.0.1:8002:8000"]
    volumes: ["data-2:/data"]

  # docker compose run --rm client put color blue --server server-0:8000
  client:
    image: raft-tutorial
    pull_policy: never
    profiles: [client]
    read_only: true
    cap_drop: [ALL]
    command: status --server server-0:8000

  prometheus:
    image: prom/prometheus:v2.53.2
    ports: ["127.0.0.1:9090:9090"]
    volumes: ["./prometheus.yml:/etc/prometheus/prometheus.yml:ro"]
  grafana:
    image: grafana/grafana:11.1.4
    ports: ["127.0.0.1:3000:3000"]
    environment:
      # Anonymous, read-only access from this machine.
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
    volumes:
      - ./grafana/datasource.yml:/etc/grafana/provisioning/datasources/raft.yml:ro
      - ./grafana/boards.yml:/etc/grafana/provisioning/dashboards/raft.yml:ro
      - ./grafana/board.json:/var/lib/grafana/dashboards/raft.json:ro

volumes:
  data-0:
  data-1:
  data-2:
