#!/usr/bin/env bash
# Checks that a real Prometheus fires each alert of deploy/monitoring/alerts.yaml. The script starts a cluster, injects
# the fault behind each alert, and then runs each query of the dashboard. It takes about two minutes.
#
#   bench/alerts.sh [--base-port P]
#
# Node N uses the loopback ports P+100+N, P+200+N and P+280+N, and Prometheus uses P+290 (default P: 7600). The script
# needs prometheus, promtool, curl, jq, openssl, and the jars (mvn package -DskipTests).
# Exit code 1: an alert did not fire or a query had no data; 2: the script could not run.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"
rules="$root/deploy/monitoring/alerts.yaml"
dashboard="$root/deploy/monitoring/dashboard.json"
timeout_seconds=180
due=() # the alerts that the present fault has yet to fire

fail() { # EXIT_CODE TEXT
  printf 'alerts.sh: %s\n' "$2" >&2
  exit "$1"
}

base=7600
case "$#:${1:-}" in
  0:) ;;
  2:--base-port) base="$2" ;;
  1:-h | 1:--help)
    sed -n '2,/^set /s/^# \{0,1\}//p' "${BASH_SOURCE[0]}"
    exit 0
    ;;
  *) fail 2 "usage: alerts.sh [--base-port P]" ;;
esac
if ! [[ "$base" =~ ^[1-9][0-9]{3,4}$ ]] || [ "$base" -lt 1024 ] || [ "$base" -gt 65000 ]; then
  fail 2 "--base-port must be a number from 1024 to 65000, not '$base'"
fi

java=java
if [ -n "${JAVA_HOME:-}" ]; then java="$JAVA_HOME/bin/java"; fi
for program in "$java" prometheus promtool curl jq openssl; do
  command -v "$program" > /dev/null || fail 2 "no $program found"
done
for jar in node/target/node.jar client/target/kv.jar; do
  [ -e "$root/$jar" ] || fail 2 "no $jar; build it with: mvn package -DskipTests"
done
for offset in 100 101 102 200 201 202 280 281 282 290 379; do
  if (exec 3<> "/dev/tcp/127.0.0.1/$((base + offset))") 2> /dev/null; then
    fail 2 "port $((base + offset)) is in use; choose others with --base-port"
  fi
done
promtool check rules "$rules" > /dev/null || fail 1 "promtool refuses $rules"

# ---------------------------------------------------------------------------------------------- processes

work="$(mktemp -d "${TMPDIR:-/tmp}/tenure-alerts.XXXXXX")"
pids=() # the nodes' PIDs by node ID, followed by that of Prometheus

end() { # PLACE_IN_PIDS
  kill -KILL "${pids[$1]}" 2> /dev/null || true
  wait "${pids[$1]}" 2> /dev/null || true
  unset "pids[$1]"
}

leave() { # EXIT_CODE
  trap '' INT TERM HUP
  trap - EXIT
  set +e
  if [ "$1" -ne 0 ]; then tail -n 8 "$work"/*.out >&2; fi
  for place in "${!pids[@]}"; do end "$place"; done
  rm -rf "$work"
  exit "$1"
}
trap 'leave $?' EXIT
trap 'leave 2' INT TERM HUP

# Only an attempt that began after the deadline ends the wait, so the effect of the last fault is always checked.
await() { # EXIT_CODE WHAT_IF_NOT COMMAND...
  local deadline=$((SECONDS + timeout_seconds)) began="$SECONDS"
  until "${@:3}"; do
    [ "$began" -lt "$deadline" ] || fail "$1" "$2 after $timeout_seconds s${due[*]:+; missing: ${due[*]}}"
    sleep 0.5
    began="$SECONDS"
  done
}

ask() { curl --silent --noproxy '*' --max-time 20 "$@"; }
http() { printf '127.0.0.1:%s' $((base + 280 + $1)); }
answers() { ask --fail --output /dev/null "$1"; }
prometheus="127.0.0.1:$((base + 290))"
jvm=(-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx64m)

# The profile geo keeps a busy machine from firing alerts. The heap has room for 16 MiB of data, and the disk quota of
# node 2 is smaller.
start_node() { # ID
  local id members="" settings="clusterId: alerts
profile: geo
http: {port: $((base + 280 + $1))}
scrub: {everyMillis: 3000}
security: {ca: certs/ca.pem, certificate: certs/127.0.0.1.pem, key: certs/127.0.0.1.key, stage: accept, reloadMillis: 1000}"
  [ "$1" -ne 2 ] || settings+=$'\nlimits: {dataBytesMax: 8 MiB, diskReserveBytes: 1 MiB, connectionsMax: 20}'
  [ "$1" -ne 0 ] || settings+=$'\n'"etcd: {port: $((base + 379)), versionBytesMax: 64 KiB}"
  for id in 0 1 2; do members="$members $id:$((base + 100 + id)):$((base + 200 + id))"; done
  "$root/bench/start-node.sh" "$work" "$1" "$members" "$settings" "$java" "${jvm[@]}" -jar "$root/node/target/node.jar" \
    < /dev/null > "$work/node$1.out" 2>&1 &
  pids[$1]=$!
}

start_prometheus() {
  sed -E -e 's/^( *for:) .*/\1 2s/' -e 's/\[[0-9]+[mh]\]/[20s]/g' -e 's/offset [0-9]+m/offset 5s/' -e 's/[0-9]+ \* 3600/60/' \
    -e '/fsync_duration/s/> [0-9.]+$/> 0.00001/' "$rules" > "$work/alerts.yaml"
  echo 'groups: []' > "$work/backup.yaml"
  cat > "$work/prometheus.yaml" << END
global: {scrape_interval: 1s, evaluation_interval: 1s}
rule_files: [alerts.yaml, backup.yaml]
scrape_configs:
  - job_name: tenure
    static_configs:
      - targets: ["$(http 0)", "$(http 1)", "$(http 2)"]
END
  prometheus --config.file="$work/prometheus.yaml" --storage.tsdb.path="$work/tsdb" --web.listen-address="$prometheus" \
    --log.level=warn < /dev/null > "$work/prometheus.out" 2>&1 &
  pids[3]=$!
}

# ---------------------------------------------------------------------------------------------- alerts

count() { ask --fail "$prometheus/api/v1/query" --data-urlencode "query=$1" | jq '.data.result | length'; } # QUERY
has() { [[ "$(count "$1")" = [1-9]* ]]; }
is_quiet() { [ "$(count "ALERTS{alertname=\"$1\"}")" = 0 ]; }

# Looks back to the start of the fault, because an alert may fire and resolve while one step of the fault is running.
has_fired() { has "max_over_time(ALERTS{alertname=\"$1\",alertstate=\"firing\"}[$((SECONDS > fault_began + 1 ? SECONDS - fault_began - 1 : 1))s])"; }

fired=" "

# Succeeds if all expected alerts have fired. Otherwise, it repeats the fault.
have_fired() { # HOW COMMAND...
  local alert left=()
  for alert in "${due[@]}"; do
    if has_fired "$alert"; then
      printf '%4s s  %-34s %s\n' "$SECONDS" "$alert" "$1"
      fired="$fired$alert "
    else
      left+=("$alert")
    fi
  done
  due=(${left[@]+"${left[@]}"})
  [ "${#left[@]}" -gt 0 ] || return 0
  "${@:2}" || true
  return 1
}

# The alerts must be quiet before the fault, and fire while it is repeated.
fire() { # "ALERT..." HOW COMMAND...
  local alert
  for alert in $1; do await 1 "$alert is not quiet without its fault" is_quiet "$alert"; done
  read -r -a due <<< "$1"
  fault_began="$SECONDS"
  "${@:3}" || true
  await 1 "not all of $1 have fired" have_fired "${@:2}"
}

# ---------------------------------------------------------------------------------------------- faults

leader() {
  local id
  for id in 0 1 2; do
    if answers "$(http "$id")/leader"; then
      printf '%s' "$id"
      return 0
    fi
  done
  return 1
}

write_and_read() {
  ask --request PUT --data Sam "$(http 0)/keys/name[1-5]" > /dev/null
  ask "$(http 1)/keys/name[1-5]" > /dev/null
}

kv_shell() {
  "$java" "${jvm[@]}" -jar "$root/client/target/kv.jar" \
    --cluster "127.0.0.1:$((base + 200)),127.0.0.1:$((base + 201)),127.0.0.1:$((base + 202))" shell > /dev/null 2>&1
}
transfer() { printf 'transfer %s\n' 1 2 0 1 2 0 | kv_shell; }
read_leases() { printf 'members update %s --read-lease %s\n' 0 "$1" 1 "$1" 2 "$1" | kv_shell; } # on|off

# Pauses both followers in turn, because a holder that has delayed a write gets no read lease for 5 s.
pause_holders() {
  local id leads
  leads="$(leader)" || return 0
  for id in 0 1 2; do
    [ "$id" != "$leads" ] || continue
    kill -STOP "${pids[id]}"
    ask --request PUT --data Sam "$(http "$leads")/keys/name1" > /dev/null || true
    kill -CONT "${pids[id]}"
  done
}

# The pause is shorter than a lease. Only the leader has a timer that is due soon enough to detect it.
pause_leader() {
  local leads
  leads="$(leader)" || return 0
  kill -STOP "${pids[leads]}"
  sleep 0.6
  kill -CONT "${pids[leads]}"
}

# The pause is longer than a lease.
pause_followers() {
  local id leads followers=()
  leads="$(leader)" || return 0
  for id in 0 1 2; do
    if [ "$id" != "$leads" ]; then followers+=("${pids[id]}"); fi
  done
  kill -STOP "${followers[@]}"
  sleep 1.3
  kill -CONT "${followers[@]}"
  sleep 0.5
}

# A node retries a refused write for 5 s, so the batch ends at the first refusal.
batch=0
add_data() { # COUNT: writes this many values of 64 KiB
  batch=$((batch + 1))
  ask --fail --fail-early --request PUT --data-binary "@$work/value" "$(http 0)/keys/large$batch-[1-$1]" > /dev/null
}

# One value of 64 KiB fills node 0's memory for past revisions.
read_old_revision() {
  local range="127.0.0.1:$((base + 379))/v3/kv/range" revision
  revision="$(ask --data '{"key": "YQ=="}' "$range" | jq -r .header.revision)"
  ask --request PUT --data-binary "@$work/value" "$(http 0)/keys/large" > /dev/null
  ask --data "{\"key\": \"YQ==\", \"revision\": $revision}" "$range" > /dev/null
}

certs() { "$java" "${jvm[@]}" -jar "$root/node/target/node.jar" certs --realm alerts --nodes 127.0.0.1 "$@" > /dev/null; }

# The nodes reload these files, and go on serving in plaintext.
age_certificates() {
  [ ! -e "$work/aged" ] || return 0
  touch "$work/aged"
  certs --out "$work/certs" --renew --days 7
  openssl req -x509 -newkey rsa:2048 -nodes -keyout /dev/null -subj /CN=old -days 7 2> /dev/null >> "$work/certs/ca.pem"
}
watch_as_root() {
  "$java" "${jvm[@]}" -jar "$root/client/target/kv.jar" --cluster "127.0.0.1:$((base + 200))" --ca "$work/certs/ca.pem" \
    --cert "$work/certs/root.pem" --key "$work/certs/root.key" watch name --for 6s > /dev/null
}
corrupt_key() { echo spoilt > "$work/certs/127.0.0.1.key"; }

crc32c() { # FILE
  local crc=$((0xffffffff)) byte
  for byte in $(od -An -v -tu1 "$1"); do
    crc=$((crc ^ byte))
    for _ in 1 2 3 4 5 6 7 8; do crc=$(((crc >> 1) ^ (crc & 1 ? 0x82f63b78 : 0))); done
  done
  printf '%08x' $((crc ^ 0xffffffff))
}

# A purge makes each member write a snapshot. It is small, so it has one part and two checksums.
alter_snapshot() {
  [ ! -e "$work/altered" ] || return 0
  local id file sum
  printf 'set altered right\npurge-history --yes\n' | kv_shell
  for id in 0 1 2; do
    file="$work/data/logs_node_$id/snapshot.txt"
    [ -e "$file" ] || continue
    end "$id"
    sed -e '/^part /,$d' -e 's/^SET altered right/SET altered wrong/' "$file" > "$work/altered"
    sum="$(crc32c "$work/altered")"
    printf 'part %s\n' "$sum" >> "$work/altered"
    sum="$(crc32c "$work/altered")"
    sed -n "s/^\(end [0-9]*\) .*/\1 $sum/p" "$file" >> "$work/altered"
    cp "$work/altered" "$file"
    start_node "$id"
    return 0
  done
}

lose_all_data() {
  local id
  [ ! -e "$work/lost" ] || return 0
  for id in 0 1 2; do kill_node "$id"; done
  mkdir "$work/lost"
  mv "$work/data" "$work/certs" "$work/lost"
  certs --out "$work/certs"
  for id in 0 1 2; do start_node "$id"; done
}

record_old_backup() {
  echo 'groups: [{name: backup, rules: [{record: tenure_backup_last_success_timestamp_seconds, expr: "0"}]}]' > "$work/backup.yaml"
  kill -HUP "${pids[3]}"
}

hold_connections() {
  local holders=()
  for _ in $(seq 18); do
    ask --max-time 5 "$(http 2)/watch?prefix=none/" > /dev/null &
    holders+=($!)
  done
  wait "${holders[@]}"
}

kill_node() { if [ -n "${pids[$1]:-}" ]; then end "$1"; fi; }
damage() { printf XXXX | dd of="$work/data/logs_node_$1/logs.txt" bs=1 seek=100 conv=notrunc 2> /dev/null; }

# ---------------------------------------------------------------------------------------------- the run

head -c 65536 /dev/zero | tr '\0' v > "$work/value"
certs --out "$work/certs"
for id in 0 1 2; do start_node "$id"; done
for id in 0 1 2; do await 2 "node $id is not ready" answers "$(http "$id")/readyz"; done
start_prometheus
await 2 "Prometheus does not see three nodes" has 'sum(tenure_server_has_leader) == 3'
begun="$(date +%s)"
echo "The rules pass promtool. Shortened here: for to 2 s, ranges to 20 s, the offset to 5 s, the forecast to 60 s."

fire TenureHighFsyncDurations "writes, with the THRESHOLD LOWERED to 0.01 ms: no disk is made slow here" write_and_read
fire TenureConnectionsNearLimit "18 watches at node 2, which has a limits.connectionsMax of 20" hold_connections
fire TenureMembersDiffer "a member restarted with one altered value in its snapshot" alter_snapshot
fire TenureHighNumberOfLeaderChanges "kv transfer, again and again" transfer
fire "TenureCertificateExpiresSoon TenureCaExpiresSoon" "a certificate and a second CA that are valid for 7 days" age_certificates
fire TenureClientCertificateExpiresSoon "kv watch with a certificate that is valid for 7 days" watch_as_root
fire TenureCertificateReloadFailing "the key file overwritten" corrupt_key
fire TenureEtcdVersionsTooFew "reads of a revision that a large write has pushed out" read_old_revision
read_leases on
fire TenureReadLeaseDelaysWrites "SIGSTOP of each holder of a read lease during a write, again and again" pause_holders
read_leases off
fire TenureLongPauses "SIGSTOP of the leader for 0.6 s, again and again" pause_leader
fire "TenureLeaseGaps TenureMemberCommunicationSlow" "SIGSTOP of both followers for 1.3 s, again and again" pause_followers
fire "TenureExcessiveDatabaseGrowth TenureDatabaseQuotaLowSpace TenureHighNumberOfFailedProposals TenureDiskFull TenureMemberBehind" \
  "values of 64 KiB into heaps of 64 MiB; node 2 has a limits.dataBytesMax of 8 MiB" add_data 16
await 2 "no leader" leader > /dev/null
fire "TenureMembersDown TenurePeerUnreachable" "kill -9 of node 2" kill_node 2
fire "TenureInsufficientMembers TenureNoLeader" "kill -9 of node 1, too" kill_node 1
fire TenureRepairing "four bytes of logs.txt overwritten under node 0, which has no peer to repair them from" damage 0
fire TenureCommitIndexFell "all nodes restarted without their data directories" lose_all_data
fire TenureBackupTooOld "a RECORDING RULE in the place of node_exporter: no timer runs here" record_old_backup

while read -r alert; do
  [[ "$fired" = *" $alert "* ]] || fail 1 "this script has no fault for $alert"
done < <(sed -n 's/^ *- alert: //p' "$rules")

queries=0
while read -r query; do
  query="${query//\$job/tenure}"
  ask --fail "$prometheus/api/v1/query_range" --data-urlencode "query=${query//\$__rate_interval/20s}" \
    --data "start=$begun&end=$(date +%s)&step=5" | jq -e 'any(.data.result[].values[]; .[1] != "NaN")' > /dev/null \
    || fail 1 "no data for the dashboard's query $query"
  queries=$((queries + 1))
done < <(jq -r '.panels[].targets[].expr' "$dashboard")
[ "$queries" -gt 0 ] || fail 1 "no queries in $dashboard"
echo "All $(($(wc -w <<< "$fired"))) alerts have fired, and all $queries queries of the dashboard have data."
