# Three nodes on one machine. Build the jars first (mvn package -DskipTests), then
#   docker compose -f deploy/docker/compose.yaml up --build --detach
#   docker compose -f deploy/docker/compose.yaml exec node0 kv --cluster node0:7200,node1:7200,node2:7200 status
# No port is published, as neither is encrypted: clients join the network `tenure`.

services:
  node0:
    image: tenure
    # By one service only: builds of the same image at the same time get into each other's way.
    build:
      context: ../..
      dockerfile: deploy/docker/Dockerfile
    # Three heaps in the memory of one machine.
    environment: &share
      TENURE_JVM: "-XX:InitialRAMPercentage=3 -XX:MaxRAMPercentage=13 -XX:+ExitOnOutOfMemoryError -XX:G1HeapRegionSize=2m -XX:MaxNewSize=32m -XX:MaxTenuringThreshold=1 -XX:MaxGCPauseMillis=10"
    volumes:
      - ./node0.yaml:/etc/tenure/node.yaml:ro
      - data0:/var/lib/tenure
    restart: unless-stopped
    # The node itself gives up after 10 s.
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
