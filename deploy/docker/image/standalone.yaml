# The settings for TENURE_STANDALONE=true. To change them, mount a copy at /etc/tenure/node.yaml and unset the variable.
nodeId: 0
clusterId: standalone
members:
  - {id: 0, peer: "127.0.0.1:7100", client: "127.0.0.1:7200"}
bindAddress: 0.0.0.0
dataDir: /var/lib/tenure
redis: {port: 7260, clusterPort: 7270, bindAddress: 0.0.0.0}
http: {port: 7280, bindAddress: 0.0.0.0}
etcd: {port: 2379, bindAddress: 0.0.0.0, advertiseAddress: "127.0.0.1:2379", optional: true}
# TENURE_STANDALONE=true asks for a node without authentication.
security: none
