# Node 2 of deploy/docker/compose.yaml; deploy/local/node0.yaml explains each setting.
nodeId: 2
clusterId: docker
members:
  - {id: 0, peer: "node0:7100", client: "node0:7200"}
  - {id: 1, peer: "node1:7100", client: "node1:7200"}
  - {id: 2, peer: "node2:7100", client: "node2:7200"}
# Of the container; the names above are for the others.
bindAddress: 0.0.0.0
dataDir: /var/lib/tenure
profile: lan
# For the health check, and for Prometheus in the same network. Like the port of clients, it lets whoever reaches it write.
http: {port: 7280, bindAddress: 0.0.0.0}
