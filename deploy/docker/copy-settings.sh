#!/bin/sh
# Runs in the service `settings`, where each directory below the current one is a mount. It copies each node's settings
# into that node's volume, because the node's user cannot read a checkout that was made with a umask such as 027.
set -eu
umask 022

id="${TENURE_COMPOSE_CLUSTER_ID:-}"
case "$id" in
  *[!A-Za-z0-9._-]*)
    echo "TENURE_COMPOSE_CLUSTER_ID may have only letters, digits, dots, dashes and underscores, but is '$id'" >&2
    exit 1
    ;;
esac

# etcd.yaml and etcd-ports.yaml pass the addresses that the three nodes announce to etcd's clients.
for node in node0 node1 node2; do
  sed -e "${id:+s/^clusterId:.*/clusterId: '$id'/}" "source/$node.yaml" > "$node/node.yaml.new"
  if [ $# -gt 0 ]; then
    printf '\netcd: {port: 2379, bindAddress: 0.0.0.0, advertiseAddress: "%s"}\n' "$1" >> "$node/node.yaml.new"
    shift
  fi
  mv -f "$node/node.yaml.new" "$node/node.yaml"
done
# A restore creates a cluster of one member.
sed '/^ *- {id: [1-9]/d' node0/node.yaml > node0/restore.yaml
