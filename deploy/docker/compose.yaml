# Three nodes on one machine. Build the jars first (mvn package -DskipTests), then
#   docker compose -f deploy/docker/compose.yaml up --build --wait
#   docker compose -f deploy/docker/compose.yaml exec node0 kv --cluster node0:7200,node1:7200,node2:7200 status
# No port is published, because traffic is not encrypted. Clients join the network `tenure`, and so does Prometheus, to
# scrape port 7280. secure/compose.yaml runs the same cluster with TLS and authentication.

services:
  node0:
    image: tenure
    # Only one service builds the image, because concurrent builds of the same image conflict.
    build:
      context: ../..
      dockerfile: deploy/docker/Dockerfile
    # The three heaps share the memory of one machine.
    environment: &share
      TENURE_NODES_PER_HOST: "3"
    volumes:
      - ./node0.yaml:/etc/tenure/node.yaml:ro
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
    ulimits:
      nofile: 65536

  node1:
    image: tenure
    pull_policy: never
    environment: *share
    volumes:
      - ./node1.yaml:/etc/tenure/node.yaml:ro
      - data1:/var/lib/tenure
    healthcheck: *livez
    restart: unless-stopped
    stop_grace_period: 30s
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    ulimits:
      nofile: 65536

  node2:
    image: tenure
    pull_policy: never
    environment: *share
    volumes:
      - ./node2.yaml:/etc/tenure/node.yaml:ro
      - data2:/var/lib/tenure
    healthcheck: *livez
    restart: unless-stopped
    stop_grace_period: 30s
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    ulimits:
      nofile: 65536

networks:
  default:
    name: tenure

volumes:
  data0:
  data1:
  data2:
