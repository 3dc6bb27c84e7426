# Sample settings for node 2 of a three-node cluster on one machine. node0.yaml lists every setting.
nodeId: 2
clusterId: local
members:
  - {id: 0, peer: "127.0.0.1:7100", client: "127.0.0.1:7200"}
  - {id: 1, peer: "127.0.0.1:7101", client: "127.0.0.1:7201"}
  - {id: 2, peer: "127.0.0.1:7102", client: "127.0.0.1:7202"}
dataDir: assignment
redis: {port: 7262, clusterPort: 7272, optional: true}
http: {port: 7282, optional: true}
etcd: {port: 7292, optional: true}
