#!/bin/sh
# Runs in the service `settings`, where each directory below the current one is a mount. It copies each node's settings
# into that node's volume, because the node's user cannot read a checkout that was made with a umask such as 027.
set -eu
umask 022

fail() {
  echo "$*" >&2
  exit 1
}

id="${TENURE_COMPOSE_CLUSTER_ID:-}"
case "$id" in
  *[!A-Za-z0-9._-]*) fail "TENURE_COMPOSE_CLUSTER_ID may have only letters, digits, dots, dashes and underscores, but is '$id'" ;;
esac
insecure="${TENURE_COMPOSE_INSECURE:-false}"
case "$insecure" in true | false) ;; *) fail "TENURE_COMPOSE_INSECURE must be true or false, not '$insecure'" ;; esac

# An existing cluster keeps its mode.
if [ ! -f node0/node.yaml ]; then
  # The service `init` deletes the file, as the user of the image.
  install -d -m 777 node0/installation
  : > node0/installation/unfinished
elif grep '^security:' node0/node.yaml | grep -qv '^security: *none'; then
  [ "$insecure" = false ] || fail "this cluster is secured, and TENURE_COMPOSE_INSECURE cannot change that. Unset it"
else
  insecure=true
fi
mode=""
[ "$insecure" = false ] || mode='s/^security:.*/security: none/'
cat source/found-cluster.sh > node0/found-cluster.sh.new
mv -f node0/found-cluster.sh.new node0/found-cluster.sh

# etcd.yaml and etcd-ports.yaml pass the addresses that the three nodes announce to etcd's clients.
for node in node0 node1 node2; do
  sed -e "${id:+s/^clusterId:.*/clusterId: '$id'/}" -e "$mode" "source/$node.yaml" > "$node/node.yaml.new"
  if [ $# -gt 0 ]; then
    printf '\netcd: {port: 2379, bindAddress: 0.0.0.0, advertiseAddress: "%s"}\n' "$1" >> "$node/node.yaml.new"
    shift
  fi
  mv -f "$node/node.yaml.new" "$node/node.yaml"
done
# A restore creates a cluster of one member.
sed '/^ *- {id: [1-9]/d' node0/node.yaml > node0/restore.yaml
