#!/usr/bin/env bash
# The checks of templates/checks.yaml that look at the Kubernetes cluster, for tools that render the chart without one.
set -euo pipefail
account=/var/run/secrets/kubernetes.io/serviceaccount

refuse() {
  printf '%s\n' "$@" "Nothing was changed." >&2
  exit 1
}

# Leaves the object in /tmp/object. If the API server does not say whether it exists, the check fails.
exists() { # API KIND NAME
  local status host="$KUBERNETES_SERVICE_HOST"
  if [[ $host == *:* ]]; then host="[$host]"; fi
  echo "Authorization: Bearer $(cat "$account/token")" > /tmp/authorization
  status="$(curl --silent --show-error --max-time 60 --noproxy '*' --cacert "$account/ca.crt" --header @/tmp/authorization \
    --output /tmp/object --write-out '%{http_code}' "https://$host:$KUBERNETES_SERVICE_PORT/$1/namespaces/$NAMESPACE/$2/$3")" \
    || refuse "The API server does not respond."
  [ "$status" = 200 ] || [ "$status" = 404 ] || refuse "Cannot read $2/$3: the API server has responded with status $status."
  [ "$status" = 200 ]
}

if [ -n "$NEW_RESTORE_FILE" ]; then
  if [ -n "${OLD_REPLICAS:-}" ] && [ -z "${OLD_RESTORE_FILE:-}" ]; then
    refuse "restore.file would stop all pods of the installed cluster. Remove it, or delete the application and its claims first."
  elif exists api/v1 persistentvolumeclaims "$UNUSED_CLAIM"; then
    refuse "The claim $UNUSED_CLAIM has data of an earlier cluster. Delete that cluster's claims, or restore under another release name."
  fi
elif exists apis/batch/v1 jobs "$NAME-restore" && ! grep -Eq '"succeeded": *[1-9]' /tmp/object; then
  refuse "The Job $NAME-restore has not succeeded, so the pods would start without data." \
    "Wait for it, or read its log, delete the application and restore again."
elif [ -z "${OLD_REPLICAS:-}" ] && exists api/v1 persistentvolumeclaims "$UNUSED_CLAIM"; then
  refuse "The claim $UNUSED_CLAIM is left from an earlier release with more replicas." \
    "Raise replicas, or delete the claim if its member was removed."
fi
echo "the sync may continue"
