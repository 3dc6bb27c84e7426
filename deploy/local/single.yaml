# A cluster of one node, which serves clients as soon as it has started. It does not survive the loss of its disk.
# node0.yaml lists every setting.
nodeId: 0
clusterId: single
members:
  - {id: 0, peer: "127.0.0.1:7100", client: "127.0.0.1:7200"}
dataDir: tenure-data
redis: {port: 7260, optional: true}
http: {port: 7280, optional: true}
etcd: {port: 2379, optional: true}
