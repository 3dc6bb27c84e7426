# Publishes the Redis and HTTP ports of the three nodes, on this machine's loopback address only:
#   docker compose -f deploy/docker/compose.yaml -f deploy/docker/ports.yaml up --build --wait

services:
  node0:
    ports:
      - "127.0.0.1:${TENURE_REDIS_PORT_0:-7260}:7260"
      - "127.0.0.1:${TENURE_HTTP_PORT_0:-7280}:7280"
    # With /readyz, --wait returns only once the cluster serves requests.
    healthcheck: &readyz
      test: ["CMD", "bash", "-c", "exec 3<> /dev/tcp/127.0.0.1/7280 && printf 'GET /readyz HTTP/1.0\\r\\n\\r\\n' >&3 && read -r _ code _ <&3 && [ \"$$code\" = 200 ]"]

  node1:
    ports:
      - "127.0.0.1:${TENURE_REDIS_PORT_1:-7261}:7260"
      - "127.0.0.1:${TENURE_HTTP_PORT_1:-7281}:7280"
    healthcheck: *readyz

  node2:
    ports:
      - "127.0.0.1:${TENURE_REDIS_PORT_2:-7262}:7260"
      - "127.0.0.1:${TENURE_HTTP_PORT_2:-7282}:7280"
    healthcheck: *readyz
