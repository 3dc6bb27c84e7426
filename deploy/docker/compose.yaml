# Three nodes on one machine, as deploy/docker/README.md describes:
#   docker compose -f deploy/docker/compose.yaml up --build --wait
#   docker compose -f deploy/docker/compose.yaml run --rm kv health --all --timeout 5m
# No port is published unless you add ports.yaml, because there is no authentication. Clients join the network `tenure`,
# and so does Prometheus, to scrape port 7280. secure/compose.yaml runs the same cluster with TLS and authentication.

services:
  # Copies the settings files into the nodes' volumes before the nodes start, and exits.
  settings:
    image: tenure
    pull_policy: never
    entrypoint: ["sh", "/copy-settings.sh"]
    working_dir: /settings
    environment:
      TENURE_COMPOSE_CLUSTER_ID: ${TENURE_COMPOSE_CLUSTER_ID:-}
    volumes:
      - ./copy-settings.sh:/copy-settings.sh:ro
      - .:/settings/source:ro
      - settings0:/settings/node0
      - settings1:/settings/node1
      - settings2:/settings/node2
    user: "0:0"
    cap_drop: [ALL]
    cap_add: [DAC_OVERRIDE]
    security_opt: ["no-new-privileges:true"]
    network_mode: none
    healthcheck: {disable: true}

  node0:
    image: tenure
    # Only one service builds the image, because concurrent builds of the same image conflict.
    build:
      context: ../..
      dockerfile: deploy/docker/Dockerfile
    depends_on: &settings
      settings: {condition: service_completed_successfully}
    # The three heaps share the memory of one machine.
    environment: &share
      TENURE_NODES_PER_HOST: "3"
    volumes:
      - settings0:/etc/tenure
      - data0:/var/lib/tenure
    # Docker only reports this check; it does not restart an unhealthy container. The restart policy below applies when
    # a node exits. The check uses /livez because /readyz also fails on a healthy node that has lost its majority.
    healthcheck: &livez
      test: ["CMD", "bash", "-c", "exec 3<> /dev/tcp/127.0.0.1/7280 && printf 'GET /livez HTTP/1.0\\r\\n\\r\\n' >&3 && read -r _ code _ <&3 && [ \"$$code\" = 200 ]"]
      interval: 5s
      timeout: 2s
      start_period: 30s
      retries: 3
    restart: unless-stopped
    # The node gives up its shutdown after 10 s.
    stop_grace_period: 30s
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]

  node1:
    image: tenure
    pull_policy: never
    depends_on: *settings
    environment: *share
    volumes:
      - settings1:/etc/tenure
      - data1:/var/lib/tenure
    healthcheck: *livez
    restart: unless-stopped
    stop_grace_period: 30s
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]

  node2:
    image: tenure
    pull_policy: never
    depends_on: *settings
    environment: *share
    volumes:
      - settings2:/etc/tenure
      - data2:/var/lib/tenure
    healthcheck: *livez
    restart: unless-stopped
    stop_grace_period: 30s
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]

  # Runs kv. The profile keeps `up` from starting it.
  kv:
    image: tenure
    pull_policy: never
    profiles: [tools]
    entrypoint: ["kv"]
    # kv prints backups and tokens, which a log driver would store or send elsewhere.
    logging: {driver: none}
    environment:
      TENURE_CLUSTER: node0:7200,node1:7200,node2:7200
    volumes:
      - files:/var/lib/tenure
      - files:/tmp
    # A file such as a backup can only be written to the volume, so that none is deleted with the container.
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    healthcheck: {disable: true}

networks:
  default:
    name: ${TENURE_COMPOSE_NETWORK:-tenure}

volumes:
  files:
  settings0:
  settings1:
  settings2:
  data0:
  data1:
  data2:
