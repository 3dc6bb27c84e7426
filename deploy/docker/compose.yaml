# Three nodes on one machine, as deploy/docker/README.md describes:
#   docker compose -f deploy/docker/compose.yaml up --build --wait
#   docker compose -f deploy/docker/compose.yaml run --rm kv health --all --timeout 5m
# A new cluster has TLS and authentication, unless TENURE_COMPOSE_INSECURE is true. No port is published unless you add
# ports.yaml. Clients join the network `tenure`, and so does Prometheus, to scrape port 7280.

x-node: &node
  image: tenure
  pull_policy: never
  depends_on:
    certs: {condition: service_completed_successfully}
    settings: {condition: service_completed_successfully}
  # The three heaps share the memory of one machine.
  environment:
    TENURE_NODES_PER_HOST: "3"
  # Docker only reports this check; it does not restart an unhealthy container. The restart policy below applies when a
  # node exits. The check uses /livez because /readyz also fails on a healthy node that has lost its majority.
  healthcheck:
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

services:
  # Creates the certificates before the nodes start, and exits. No other container has the volume with the CA's key.
  certs:
    image: tenure
    # Only one service builds the image, because concurrent builds of the same image conflict.
    build:
      context: ../..
      dockerfile: deploy/docker/Dockerfile
    entrypoint: ["sh", "/issue-certs.sh"]
    working_dir: /certs
    volumes:
      - ./issue-certs.sh:/issue-certs.sh:ro
      - ca:/certs/ca
      - tls0:/certs/node0
      - tls1:/certs/node1
      - tls2:/certs/node2
      - root:/certs/root
      - monitor:/certs/monitor
    # New volumes belong to root, and the keys must belong to the user of the image.
    user: "0:0"
    cap_drop: [ALL]
    cap_add: [CHOWN, DAC_OVERRIDE]
    security_opt: ["no-new-privileges:true"]
    network_mode: none
    healthcheck: {disable: true}

  # Copies the settings files into the nodes' volumes before the nodes start, and exits.
  settings:
    image: tenure
    pull_policy: never
    entrypoint: ["sh", "/copy-settings.sh"]
    working_dir: /settings
    environment:
      TENURE_COMPOSE_CLUSTER_ID: ${TENURE_COMPOSE_CLUSTER_ID:-}
      TENURE_COMPOSE_INSECURE: ${TENURE_COMPOSE_INSECURE:-}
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
    <<: *node
    volumes:
      - settings0:/etc/tenure
      - tls0:/etc/tenure/tls:ro
      - data0:/var/lib/tenure

  node1:
    <<: *node
    volumes:
      - settings1:/etc/tenure
      - tls1:/etc/tenure/tls:ro
      - data1:/var/lib/tenure

  node2:
    <<: *node
    volumes:
      - settings2:/etc/tenure
      - tls2:/etc/tenure/tls:ro
      - data2:/var/lib/tenure

  # Founds the cluster at the first installation. It then stays idle, because `up --wait` fails if a service exits.
  init:
    image: tenure
    pull_policy: never
    depends_on:
      certs: {condition: service_completed_successfully}
      settings: {condition: service_completed_successfully}
    entrypoint: ["sh", "/settings/found-cluster.sh"]
    environment: &administrator
      TENURE_CLUSTER: node0:7200,node1:7200,node2:7200
      TENURE_CA: /etc/tenure/tls/ca.pem
      TENURE_CERT: /etc/tenure/tls/root.pem
      TENURE_KEY: /etc/tenure/tls/root.key
    volumes:
      - settings0:/settings
      - root:/etc/tenure/tls:ro
    healthcheck:
      test: ["CMD", "test", "!", "-e", "/settings/installation/unfinished"]
      interval: 2s
      start_period: 5m
    init: true
    restart: unless-stopped
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]

  # Runs kv, in a secured cluster as the administrator. The profile keeps `up` from starting it.
  kv:
    image: tenure
    pull_policy: never
    profiles: [tools]
    entrypoint:
      - sh
      - -c
      - |
        grep -s '^security:' /settings/node.yaml | grep -qv '^security: *none' || unset TENURE_CA TENURE_CERT TENURE_KEY
        exec kv "$$@"
      - kv
    # kv prints backups and tokens, which a log driver would store or send elsewhere.
    logging: {driver: none}
    environment: *administrator
    volumes:
      - settings0:/settings:ro
      - root:/etc/tenure/tls:ro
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
  ca:
  root:
  monitor:
  tls0:
  tls1:
  tls2:
  data0:
  data1:
  data2:
