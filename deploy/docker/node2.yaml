# Settings for node 2 of deploy/docker/compose.yaml. docs/configuration.md explains every setting.
nodeId: 2
clusterId: docker
members:
  - {id: 0, peer: "node0:7100", client: "node0:7200"}
  - {id: 1, peer: "node1:7100", client: "node1:7200"}
  - {id: 2, peer: "node2:7100", client: "node2:7200"}
# Listen on all interfaces of the container. Peers and clients connect to the host names above.
bindAddress: 0.0.0.0
dataDir: /var/lib/tenure
redis: {port: 7260, bindAddress: 0.0.0.0}
# The health check needs no certificate. Prometheus uses the one of monitor.
http: {port: 7280, bindAddress: 0.0.0.0}
# The paths start at the directory of this file, which is /etc/tenure in the container.
# copy-settings.sh replaces this line in a cluster without TLS.
security: {ca: tls/ca.pem, certificate: tls/node2.pem, key: tls/node2.key, realm: docker}
