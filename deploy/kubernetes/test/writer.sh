# shellcheck shell=bash disable=SC2154
# An application that writes throughout the scenarios, as a user and through the client Service. scenarios.sh sources
# this file.

# Each transaction prints its number only once it is acknowledged, and a failure goes to standard error.
start_writer() {
  kv user add app --write app/ | kubectl create secret generic app --from-file=token=/dev/stdin
  kubectl create -f - << YAML
apiVersion: v1
kind: Pod
metadata: {name: writer}
spec:
  restartPolicy: Never
  securityContext: {runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, seccompProfile: {type: RuntimeDefault}}
  containers:
    - name: writer
      image: tenure
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      command:
        - bash
        - -c
        - for ((n = 1; ; n++)); do [ ! -e /tmp/stop ] || exit; echo "txn set app/\$n \$n get app/\$n"; sleep 0.05; done | kv --timeout 30s shell
      env:
        - {name: TENURE_CLUSTER, value: "tenure.$namespace.svc:$client_port"}
        - {name: TENURE_CA, value: /ca/ca.crt}
        - {name: TENURE_TOKEN_FILE, value: /app/token}
      volumeMounts: [{name: tmp, mountPath: /tmp}, {name: ca, mountPath: /ca}, {name: app, mountPath: /app}]
  volumes:
    - {name: tmp, emptyDir: {}}
    - {name: ca, secret: {secretName: tenure-node, items: [{key: ca.crt, path: ca.crt}]}}
    - {name: app, secret: {secretName: app}}
YAML
  await "the first write" has_written 1
}

acknowledged() { grep -x '[0-9][0-9]*' "$work/pods/writer/stdout"; }

has_written() { [ "$(acknowledged | wc -l)" -ge "$1" ]; }

await_more_writes() { await "more writes" has_written $(($(acknowledged | wc -l) + 10)); }

# Prints those of the numbers on standard input whose write the cluster lacks.
missing_writes() {
  sort > "$work/expected"
  kv scan app/ | awk '$1 == "app/" $2 { print $2 }' | sort > "$work/stored"
  comm -23 "$work/expected" "$work/stored"
}

require_writes() {
  local missing
  missing="$(missing_writes)"
  [ -z "$missing" ] || fail "$(wc -l <<< "$missing") acknowledged writes are lost, such as app/${missing%%$'\n'*}"
}

check_writer() {
  await_more_writes
  acknowledged | require_writes
  [ ! -s "$work/pods/writer/stderr" ] || fail "a write has failed: $(head -n 3 "$work/pods/writer/stderr")"
}

stop_writer() {
  in_pod writer touch /tmp/stop
  kubectl wait --for=jsonpath='{.status.phase}'=Succeeded --timeout=60s pod/writer
}
