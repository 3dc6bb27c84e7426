#!/usr/bin/env bash
# Installs the chart on a real Kubernetes API server, and operates the cluster while an application writes. It fails if
# an acknowledged write is lost, a write fails, or a node crashes or fails its liveness probe. It takes about ten
# minutes, and runs only on Linux.
#   deploy/kubernetes/test/scenarios.sh [BASE_PORT]
# It listens on nine loopback ports from BASE_PORT (23000). It needs built jars and the programs below. This
# command installs Kubernetes, Helm and bwrap into ./kubernetes-tools/bin:
#   micromamba create -y -p ./kubernetes-tools -c conda-forge \
#     kubernetes-helm kubernetes-server kubernetes-client bubblewrap
set -euo pipefail
shopt -s inherit_errexit
export LC_ALL=C

here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
chart="${here%/test}"
repository="${chart%/deploy/kubernetes}"
base_port="${1:-23000}"
namespace=demo

fail() {
  echo "scenarios.sh: $*" >&2
  exit 1
}

[[ $base_port =~ ^[1-9][0-9]{3,4}$ ]] || fail "BASE_PORT must be a port number, not '$base_port'"
for program in etcd etcdctl kube-apiserver kube-controller-manager kubectl helm bwrap jq curl openssl java; do
  command -v "$program" > /dev/null || fail "$program is not in the PATH; see the top of this script"
done
[ -f "$repository/node/target/node.jar" ] || fail "the jars are missing. Build them with: mvn package -DskipTests"

client_port=$((base_port + 4))
etcd_port=$((base_port + 8))
work="$(mktemp -d)"
mkdir "$work"/{logs,pods,claims,held,dns}
groups=()

# shellcheck source=deploy/kubernetes/test/control-plane.sh
. "$here/control-plane.sh"
# shellcheck source=deploy/kubernetes/test/container.sh
. "$here/container.sh"
# shellcheck source=deploy/kubernetes/test/kubelet.sh
. "$here/kubelet.sh"
# shellcheck source=deploy/kubernetes/test/writer.sh
. "$here/writer.sh"

# Runs a command in its own process group, which ends with this script.
spawn() { # LOG COMMAND...
  set -m
  "${@:2}" < /dev/null > "$work/logs/$1" 2>&1 &
  groups+=("-$!")
  disown
  set +m
}

finish() {
  local code=$?
  if [ "${#groups[@]}" -gt 0 ]; then kill -KILL -- "${groups[@]}" || echo "a process had ended already" >&2; fi
  if [ "$code" -eq 0 ]; then rm -rf "$work"; else echo "scenarios.sh: failed; the logs are in $work" >&2; fi
}

await() { # WHAT COMMAND...
  local deadline=$((SECONDS + 120))
  until "${@:2}" > "$work/logs/await" 2>&1; do
    [ ! -e "$work/crashes" ] || fail "$(cat "$work/crashes")"
    [ "$SECONDS" -lt "$deadline" ] || fail "gave up waiting for $1. $(tail -n 3 "$work/logs/await")"
    sleep 1
  done
}

kv() { in_pod tenure-0 kv --timeout 30s "$@"; }

etcdctl_as_root() {
  in_pod tenure-0 etcdctl --endpoints "https://tenure.$namespace.svc:$etcd_port" --cacert /etc/tenure/ca/ca.crt \
    --cert /etc/tenure/root/tls.crt --key /etc/tenure/root/tls.key --dial-timeout 30s --command-timeout 30s "$@"
}

# Small heaps and a quick compiler let five nodes and Kubernetes share two cores.
install() {
  helm install tenure "$chart" --timeout 2m --set 'javaOptions=-Xms64m -Xmx256m' \
    --set "ports.peer=$((base_port + 3)),ports.client=$client_port,ports.redis=$((base_port + 5))" \
    --set "ports.redisCluster=$((base_port + 6)),ports.http=$((base_port + 7)),ports.etcd=$etcd_port" "$@" > "$work/logs/helm"
}

upgrade() { helm upgrade tenure "$chart" --reuse-values --wait --timeout 3m "$@" > "$work/logs/helm"; }

# The last log of the Job must give the reason.
require_refusal() { # JOB REASON COMMAND...
  local pod
  if "${@:3}" 2> "$work/logs/refusal"; then fail "this was not refused: ${*:3}"; fi
  pod="$(kubectl get pods -l "job-name=tenure-$1" --sort-by .metadata.creationTimestamp -o jsonpath='{.items[-1].metadata.name}')"
  grep -F "$2" "$work/pods/$pod/stderr" || fail "the refusal does not say '$2': $(cat "$work/pods/$pod/stderr")"
}

# Runs the check before a sync as Argo CD does, from a chart that was rendered without the cluster.
check_sync() { # VALUES
  kubectl delete job tenure-sync-check --ignore-not-found
  helm template tenure "$chart" --set "$1" --show-only templates/sync-check-job.yaml | kubectl apply -f -
  kubectl wait --for=jsonpath='{.status.conditions[0].status}'=True --timeout 2m job/tenure-sync-check
  [ "$(kubectl get job tenure-sync-check -o jsonpath='{.status.succeeded}')" = 1 ]
}

# Whether all pods are ready, and the members are exactly one voter for each of them.
has_voters() { # COUNT
  [ "$(kubectl get statefulset tenure -o jsonpath='{.status.replicas} {.status.readyReplicas}')" = "$1 $1" ] \
    && kv members -o json | jq -e --argjson count "$1" \
      '[.members[] | .role + " " + (.peer | split(".")[0])] | sort == [range($count) | "VOTER tenure-\(.)"]'
}

member_of() { kv members -o json | jq --arg pod "$1." '.members[] | select(.peer | startswith($pod)).id'; }

uid_of() { readlink "$work/pods/$1"; }

is_recreated() { [ "$(uid_of "$1")" != "$2" ] && [ -e "$work/pods/$1/started" ]; }

certificate_in() { kubectl get secret "$1" -o jsonpath='{.data.tls\.crt}'; }

installation() {
  : > "$work/held/tenure-2"
  install
  await "the first two pods to pass their startup probes" test -e "$work/pods/tenure-0/started" -a -e "$work/pods/tenure-1/started"
  if in_pod tenure-0 kv health --timeout 2s; then fail "a cluster was founded although one pod had not responded"; fi
  rm "$work/held/tenure-2"
  await "three voters" has_voters 3
  kubectl wait --for=jsonpath='{.status.disruptionsAllowed}'=1 poddisruptionbudget/tenure
  ca="$(certificate_in tenure-ca)"
  start_writer
}

scaling_up() {
  local first
  first="$(uid_of tenure-0)"
  upgrade --set replicas=5
  await "five voters" has_voters 5
  [ "$(uid_of tenure-0)" = "$first" ] || fail "a change of replicas has restarted a pod"
}

scaling_down() {
  require_refusal upgrade-check "kv members remove" upgrade --set replicas=3
  has_voters 5
  kv members remove "$(member_of tenure-3)" "$(member_of tenure-4)"
  upgrade --set replicas=3
  grep -F "delete pvc data-tenure-3 data-tenure-4" "$work/logs/helm"
  kubectl delete pvc data-tenure-3 data-tenure-4
  await "three voters" has_voters 3
}

# The first pod is the one that could found a second cluster.
a_lost_volume() {
  local old
  old="$(uid_of tenure-0)"
  kubectl delete pvc data-tenure-0 --wait=false
  kubectl delete pod tenure-0 --wait=false
  await "a new pod" is_recreated tenure-0 "$old"
  await "the new member" has_voters 3
  [ "$(member_of tenure-0)" = 5 ] || fail "the new pod does not have the next node ID"
}

a_replaced_leader_that_keeps_running() {
  local old
  kv transfer "$(member_of tenure-1)"
  old="$(uid_of tenure-1)"
  kubectl delete pvc data-tenure-1 --wait=false
  kubectl delete pod tenure-1 --force --grace-period=0 --wait=false
  await "a new pod" is_recreated tenure-1 "$old"
  await "the new member" has_voters 3
  [ "$(member_of tenure-1)" = 6 ] || fail "the new pod does not have the next node ID"
  : > "$work/pods/$old/deleted"
}

a_rolling_restart_with_a_new_certificate() {
  local first certificate
  first="$(uid_of tenure-0)"
  certificate="$(certificate_in tenure-node)"
  require_refusal upgrade-check "cannot change" upgrade --set clusterId=other
  kubectl delete secret tenure-node
  upgrade --set etcd.enabled=true,networkPolicy.enabled=true
  kubectl rollout status statefulset/tenure --timeout 3m
  await "the last pod" is_recreated tenure-0 "$first"
  await "three voters" has_voters 3
  [ "$(certificate_in tenure-node)" != "$certificate" ] || fail "the certificate was not renewed"
}

the_etcd_port() {
  await "the etcd port" etcdctl_as_root put greeting hello
  [ "$(etcdctl_as_root endpoint status --cluster | grep -c "^https://tenure-.*:$etcd_port")" = 3 ] \
    || fail "the member list does not lead to all pods"
}

backups() {
  local number
  kubectl create -f - <<< '{"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "backups"},
    "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}}'
  upgrade --set backup.enabled=true,backup.claim=backups,backup.keep=1
  for number in 1 2; do
    acknowledged > "$work/in-backup"
    kubectl create job "backup-$number" --from cronjob/tenure-backup
    kubectl wait --for=condition=complete --timeout 2m "job/backup-$number"
  done
  kubectl delete job backup-1 backup-2
  backup_files=("$work"/claims/*/*.backup)
  [ "${#backup_files[@]}" -eq 1 ] || fail "backup.keep is 1, but these files exist: ${backup_files[*]}"
}

uninstall() {
  helm uninstall tenure
  kubectl wait --for=delete --timeout 2m pod/tenure-{0,1,2}
}

reinstallation() {
  uninstall
  if install --set replicas=1 2> "$work/logs/refusal"; then fail "a reinstallation has left out two members"; fi
  grep -F "data-tenure-1 is left" "$work/logs/refusal"
  require_refusal sync-check "data-tenure-1 is left" check_sync replicas=1
  install --wait
  await "three voters" has_voters 3
  acknowledged | require_writes
}

a_restore() {
  local missing absent=clusterId=restored,restore.claim=backups,restore.file=absent
  require_refusal sync-check "would stop all pods" check_sync "$absent"
  uninstall
  kubectl delete pvc data-tenure-{0,1,2}
  install --set "$absent"
  kubectl wait --for=condition=failed --timeout 2m job/tenure-restore
  require_refusal sync-check "has not succeeded" check_sync clusterId=restored
  if upgrade --set restore.file=,restore.claim= 2> "$work/logs/refusal"; then fail "the pods have started after a failed restore"; fi
  grep -F "has not succeeded" "$work/logs/refusal"
  helm uninstall tenure --wait
  install --wait --wait-for-jobs --set "etcd.enabled=true,clusterId=restored,restore.claim=backups,restore.file=${backup_files[0]##*/}"
  check_sync clusterId=restored
  upgrade --set restore.file=
  await "three voters" has_voters 3
  require_writes < "$work/in-backup"
  [ "$(etcdctl_as_root get greeting --print-value-only)" = hello ] || fail "the restored cluster lacks a key of the etcd port"
  kv user list | grep -w app
  missing="$(acknowledged | missing_writes)"
  [ -n "$missing" ] || fail "the check for lost writes does not notice those that came after the backup"
}

play() {
  echo "== ${SECONDS}s: ${1//_/ }"
  "$1"
  [ ! -e "$work/crashes" ] || fail "$(cat "$work/crashes")"
  [ "$(certificate_in tenure-ca)" = "$ca" ] || fail "the CA was replaced"
}

trap finish EXIT
start_control_plane
build_image
spawn kubelet run_kubelet
for scenario in installation scaling_up scaling_down a_lost_volume a_replaced_leader_that_keeps_running \
  a_rolling_restart_with_a_new_certificate the_etcd_port backups; do
  play "$scenario"
  check_writer
done
stop_writer
play reinstallation
play a_restore
echo "== ${SECONDS}s: passed with $(acknowledged | wc -l) acknowledged writes"
