#!/bin/sh
# Runs in the service `init`, from the volume with the settings of node 0. After the first installation, empty nodes
# have lost their volumes, and must keep waiting.
set -eu
settings="${0%/*}"

if [ -e "$settings/installation/unfinished" ]; then
  grep '^security:' "$settings/node.yaml" | grep -qv '^security: *none' || unset TENURE_CA TENURE_CERT TENURE_KEY
  until kv init --timeout 30s; do sleep 2; done
  rm -f "$settings/installation/unfinished"
fi
exec sleep infinity
