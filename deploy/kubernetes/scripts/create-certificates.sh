#!/usr/bin/env bash
# Creates those of the Secrets $SECRET_ca, $SECRET_node, $SECRET_root and $SECRET_monitor that are missing. The existing
# ones are mounted in /etc/tenure. The CA is stored first, so the next run completes one that was interrupted.
set -euo pipefail
umask 077
account=/var/run/secrets/kubernetes.io/serviceaccount
declare -A files=([ca]=ca [node]="_wildcard.$DOMAIN" [root]=root [monitor]=monitor)

fail() {
  echo "$*" >&2
  exit 1
}

exists() { [ -f "/etc/tenure/$1/tls.crt" ]; }

# Argo CD may take the Secrets for its own by their label, and would prune them because the chart does not render them.
create_secret() { # ROLE
  local name="SECRET_$1" host="$KUBERNETES_SERVICE_HOST"
  if [[ $host == *:* ]]; then host="[$host]"; fi
  cat > secret.json << JSON
{"apiVersion": "v1", "kind": "Secret", "type": "kubernetes.io/tls",
 "metadata": {"name": "${!name}", "labels":
   {"app.kubernetes.io/name": "tenure", "app.kubernetes.io/instance": "$RELEASE", "app.kubernetes.io/component": "certs"},
   "annotations": {"argocd.argoproj.io/sync-options": "Prune=false,Delete=false", "argocd.argoproj.io/compare-options": "IgnoreExtraneous"}},
 "data": {"tls.crt": "$(base64 -w0 "${files[$1]}.pem")", "tls.key": "$(base64 -w0 "${files[$1]}.key")", "ca.crt": "$(base64 -w0 ca.pem)"}}
JSON
  echo "Authorization: Bearer $(cat "$account/token")" > authorization
  : > response
  curl --silent --show-error --fail-with-body --max-time 60 --noproxy '*' --cacert "$account/ca.crt" --output response \
    --header @authorization --header 'Content-Type: application/json' --data-binary @secret.json \
    "https://$host:$KUBERNETES_SERVICE_PORT/api/v1/namespaces/$(cat "$account/namespace")/secrets" \
    || fail "cannot create the Secret ${!name}: $(grep '"message"' response)"
  echo "created the Secret ${!name}"
}

# shellcheck disable=SC2154 # The Job sets SECRET_ca.
if ! exists ca; then
  if exists node && exists root && exists monitor; then
    echo "all certificates exist. They were not checked, because the Secret $SECRET_ca is absent"
    exit 0
  elif exists node || exists root || exists monitor; then
    fail "a certificate is missing, and so is the Secret $SECRET_ca with the CA of the others. Restore that Secret, and try again"
  fi
fi

mkdir /tmp/certs
cd /tmp/certs
for role in ca node root monitor; do
  if exists "$role"; then cat "/etc/tenure/$role/tls.crt" > "${files[$role]}.pem"; fi
done
if exists ca; then cat /etc/tenure/ca/tls.key > ca.key; fi

# A certificate from an older chart lacks these names, which must not prevent an upgrade.
exists node || EXTRA_NAMES="$FULL_POD_NAMES,$EXTRA_NAMES"
tenure certs --out . --realm "$REALM" --nodes "*.$DOMAIN" --extra-names "$EXTRA_NAMES" \
  || fail "In Kubernetes, replace a certificate by deleting its Secret and running helm again. Never delete $SECRET_ca."

for role in ca node root monitor; do
  exists "$role" || create_secret "$role"
done
