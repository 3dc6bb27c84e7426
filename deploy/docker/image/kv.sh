#!/bin/sh
# The image's kv command. Without an address, kv would look for the three nodes of deploy/local/up.sh.
if [ "${TENURE_STANDALONE:-}" = true ]; then export TENURE_CLUSTER="${TENURE_CLUSTER-127.0.0.1:7200}"; fi
exec /opt/tenure/bin/kv "$@"
