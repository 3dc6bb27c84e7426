# Opens port 2379 of the three nodes for etcd's clients in their network.
#   docker compose -f deploy/docker/compose.yaml -f deploy/docker/etcd.yaml up --build --wait

services:
  settings:
    command: ["node0:2379", "node1:2379", "node2:2379"]
