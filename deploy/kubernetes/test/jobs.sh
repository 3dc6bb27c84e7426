# shellcheck shell=bash disable=SC2154
# Runs the scripts of the chart's Jobs with their rendered variables. lint.sh sources this file. Files in $pod/api stand
# in for the API server.
pod="$work/pod"
mkdir -p "$pod"/{bin,api,account,backups}
echo token > "$pod/account/token"
echo apps > "$pod/account/namespace"
cat > "$pod/bin/curl" << 'SCRIPT'
#!/usr/bin/env bash
object="${*: -1}"
object="$POD/api/${object##*/}"
if [[ $* == *@secret.json* ]]; then
  cat secret.json >> "$object"
elif [[ $* == *PATCH* ]]; then
  echo "$*" > "$object.patch"
elif [ -f "$object" ]; then
  cp "$object" "$POD/tmp/object" && echo 200
else
  echo "${STATUS:-404}"
fi
SCRIPT
cat > "$pod/bin/kv" << 'SCRIPT'
#!/usr/bin/env bash
case "$*" in
  "members --timeout"*) echo "0 VOTER" ;;
  *) echo "$*" ;;
esac
SCRIPT
chmod +x "$pod"/bin/*

run_job() { # TEMPLATE SCRIPT VALUES [VARIABLE=VALUE...]
  local variables=() line
  while read -r line; do variables+=("$line"); done \
    < <(render --set "$3" --show-only "templates/$1.yaml" | tr -d '"' | sed -n 's/.*- {name: \([A-Za-z_]*\), value: \(.*\)}$/\1=\2/p')
  rm -rf "$pod/tmp"
  mkdir "$pod/tmp"
  sed -E "s#(/tmp/|/etc/tenure|/backups)#$pod&#g; s#^account=.*#account=$pod/account#" "$chart/scripts/$2.sh" > "$pod/script"
  env POD="$pod" PATH="$pod/bin:$chart/../bin:$PATH" KUBERNETES_SERVICE_HOST=127.0.0.1 KUBERNETES_SERVICE_PORT=1 "${variables[@]}" "${@:4}" \
    bash "$pod/script" > "$pod/log" 2>&1
}

sync_passes() { run_job sync-check-job check-sync "$@" || fail "a sync with $* is refused: $(cat "$pod/log")"; }

sync_fails() { # REASON VALUES [VARIABLE=VALUE...]
  if run_job sync-check-job check-sync "${@:2}"; then fail "a sync with ${*:2} is accepted"; fi
  grep -qF "$1" "$pod/log" || fail "the refusal of a sync does not say '$1': $(cat "$pod/log")"
}

restore=clusterId=new,restore.claim=b,restore.file=f
sync_passes replicas=3
sync_fails "status 403" replicas=3 STATUS=403
sync_passes "$restore"
sync_passes "$restore" OLD_REPLICAS=3 OLD_RESTORE_FILE=f
sync_fails "would stop all pods" "$restore" OLD_REPLICAS=3
echo '{"status": {"failed": 1}}' > "$pod/api/db-tenure-restore"
sync_fails "has not succeeded" clusterId=new OLD_REPLICAS=3 OLD_RESTORE_FILE=f
echo '{"status": {"succeeded": 1}}' > "$pod/api/db-tenure-restore"
sync_passes clusterId=new OLD_REPLICAS=3 OLD_RESTORE_FILE=f
echo '{}' > "$pod/api/data-db-tenure-1"
sync_fails "data of an earlier cluster" "$restore"
sync_fails "with more replicas" replicas=1
sync_passes replicas=1 OLD_REPLICAS=3

run_job backup-cronjob take-backup backup.enabled=true,backup.claim=b || fail "a backup fails: $(cat "$pod/log")"
grep -qxF "backup --timeout 30s --cluster-id db-tenure --dir $pod/backups --keep 7" "$pod/log" || fail "the Job runs kv $(cat "$pod/log")"

# The Job sleeps only before it retries, which it would do forever.
printf '#!/bin/sh\nexit 1\n' > "$pod/bin/sleep"
chmod +x "$pod/bin/sleep"
run_job init-job found-cluster replicas=3 || fail "the Job that founds the cluster fails: $(cat "$pod/log")"
grep -q '^init ' "$pod/log" || fail "the Job that founds the cluster runs kv $(cat "$pod/log")"
grep -qF '"founded": "true"' "$pod/api/db-tenure.patch" || fail "the Job does not record that it has founded the cluster"
run_job init-job found-cluster replicas=3 FOUNDED=true || fail "a later sync fails: $(cat "$pod/log")"
! grep -q '^init ' "$pod/log" || fail "a later sync runs kv init"
run_job read-leases-job grant-read-leases 'replicas=1,readLeasePrefixes={a/}' || fail "the Job for read leases fails: $(cat "$pod/log")"
grep -qxF "members update 0" "$pod/log" || fail "the Job for read leases runs kv $(cat "$pod/log")"
rm "$pod/bin/sleep"

# The image has bash 5, and this script needs at least bash 4.
if [ "${BASH_VERSINFO[0]}" -ge 4 ]; then
  # The node's certificate lacks the pods' full names, as one from an earlier installation may.
  run_job certs-job create-certificates replicas=3 FULL_POD_NAMES=localhost || fail "no certificates are created: $(cat "$pod/log")"
  [ "$(grep -c 'Prune=false,Delete=false' "$pod/api/secrets")" -eq 4 ] || fail "Argo CD may prune a generated Secret"
  for pair in ca:ca node:_wildcard.db-tenure-pods.apps.svc root:root monitor:monitor; do
    mkdir -p "$pod/etc/tenure/${pair%:*}"
    cp "$pod/tmp/certs/${pair#*:}.pem" "$pod/etc/tenure/${pair%:*}/tls.crt"
  done
  cp "$pod/tmp/certs/ca.key" "$pod/etc/tenure/ca/tls.key"
  run_job certs-job create-certificates replicas=3 || fail "an older certificate prevents an upgrade: $(cat "$pod/log")"
  rm -r "$pod/etc/tenure/node"
  run_job certs-job create-certificates replicas=3 || fail "the certificate is not renewed: $(cat "$pod/log")"
  grep -qF '*.db-tenure-pods.apps.svc.cluster.local' "$pod/log" || fail "the certificate lacks the pods' full names: $(cat "$pod/log")"
fi
