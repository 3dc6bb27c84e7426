# Lets nodes 1 and 2 join a node 0 that was restored from a backup. deploy/docker/README.md has the steps.

services:
  node0:
    # The settings may list the other nodes only after those have joined.
    command: ["--conf", "/etc/tenure/restore.yaml"]

  node1:
    command: &join ["join", "--conf", "/etc/tenure/node.yaml", "--cluster", "node0:7200"]
    depends_on:
      node0: {condition: service_healthy}
    # The file exists once the cluster has registered the node. Node 0 may first have to load a large snapshot.
    healthcheck:
      test: ["CMD", "test", "-f", "/var/lib/tenure/logs_node_1/metadata.txt"]
      start_period: 10m

  node2:
    command: *join
    # The ID of a new member must exceed all earlier IDs.
    depends_on:
      node1: {condition: service_healthy}
    healthcheck:
      test: ["CMD", "test", "-f", "/var/lib/tenure/logs_node_2/metadata.txt"]
