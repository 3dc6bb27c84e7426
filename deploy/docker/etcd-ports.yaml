# Like etcd.yaml, but for etcd's clients on this machine. It publishes the ports on the loopback address only, and the
# nodes announce those addresses.

services:
  settings:
    command:
      - "127.0.0.1:${TENURE_ETCD_PORT_0:-7290}"
      - "127.0.0.1:${TENURE_ETCD_PORT_1:-7291}"
      - "127.0.0.1:${TENURE_ETCD_PORT_2:-7292}"

  node0:
    ports: ["127.0.0.1:${TENURE_ETCD_PORT_0:-7290}:2379"]

  node1:
    ports: ["127.0.0.1:${TENURE_ETCD_PORT_1:-7291}:2379"]

  node2:
    ports: ["127.0.0.1:${TENURE_ETCD_PORT_2:-7292}:2379"]
