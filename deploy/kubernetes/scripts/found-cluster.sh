#!/usr/bin/env bash
# Founds the cluster, and records that in the release's ConfigMap. Argo CD runs this Job at every sync, and so does a
# rollback to the first revision. Empty pods have then lost their volumes, and must keep waiting.
set -euo pipefail
account=/var/run/secrets/kubernetes.io/serviceaccount

if [ -n "${FOUNDED:-}" ]; then
  echo "this release has founded its cluster before"
  exit 0
fi
# The first pod founds the cluster alone, and the others join it.
until kv init --single-member --timeout 30s; do sleep 2; done

host="$KUBERNETES_SERVICE_HOST"
if [[ $host == *:* ]]; then host="[$host]"; fi
echo "Authorization: Bearer $(cat "$account/token")" > /tmp/authorization
curl --fail --silent --show-error --max-time 60 --noproxy '*' --cacert "$account/ca.crt" --header @/tmp/authorization \
  --request PATCH --header 'Content-Type: application/merge-patch+json' --data '{"data": {"founded": "true"}}' --output /dev/null \
  "https://$host:$KUBERNETES_SERVICE_PORT/api/v1/namespaces/$NAMESPACE/configmaps/$NAME"
