#!/usr/bin/env bash
# Puts one secured cluster of three nodes through hours of mixed use, and checks that its resource use levels off.
#
#   bench/soak.sh [--minutes M] [--quiet-seconds S] [--build DIR]
#   bench/soak.sh --report DIR
#
#   --minutes M        No new round starts after this time (default: 120).
#   --quiet-seconds S  The pause between the load of a round and its sample (default: 120).
#   --build DIR        The built checkout to run (default: this one). Do not rebuild it during the run.
#   --report DIR       Only prints the result so far. DIR is the directory that a run prints when it starts.
#
# In each round, short-lived clients of all ports use TTLs, locks, watches and Lua scripts. Some send a wrong token, and
# some vanish. The script then takes a backup, writes 50 MB of large values and transfers leadership. After the pause,
# it samples each node's live heap, resident memory, threads, file descriptors, child processes and disk use.
#
# A figure has levelled off if its median in the last third of the run exceeds that in the second third by no more than
# the allowance in the report. For disk use, the peak counts. This needs 18 rounds, or about an hour. An activity that
# fails twice in a row in the first round ends the run. Otherwise, it may fail once plus in 5 % of its attempts, because
# a busy machine causes elections.
#
# The directory is left for you to delete. It has samples.csv, failures.log if an activity failed, and the class
# histograms of each round. If the heap grows, compare an early histogram with a late one. Each histogram causes a full
# GC, so the test cannot show memory that only a full GC would release.
#
# It needs Linux, a JDK, curl, redis-cli, redis-benchmark and 2 GB under TMPDIR.
# Exit code 0: passed; 1: a figure grows, or an activity or a node failed; 2: it could not run, or was too short.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"
me="soak.sh"
# shellcheck source=bench/clients/redis/cluster.sh
. "$root/bench/clients/redis/cluster.sh"
# shellcheck source=bench/soak/activities.sh
. "$root/bench/soak/activities.sh"

report() { # DIR
  [ -f "$1/samples.csv" ] || give_up "there is no $1/samples.csv; name the directory that the run printed"
  awk -F, -f "$root/bench/soak/report.awk" "$1/samples.csv" "$1/activities.csv"
}

fail() { # WHY
  echo "$me: FAILED: $1" >&2
  exit 1
}

start() {
  "${node_command[@]}" certs --out . --realm redis --nodes 127.0.0.1 > certs.log 2>&1 || give_up "$(cat certs.log)"
  # The low limits let the disk use reach its plateau within ten rounds.
  start_cluster geo 10000 "security: {ca: ca.pem, certificate: 127.0.0.1.pem, key: 127.0.0.1.key}" \
    "history: {bytesMax: 256 MiB}" "snapshots: {keepLogBytes: 8 MiB}" "limits: {segmentBytes: 8 MiB}" \
    "dump: {fileBytesMax: 256 KiB}"
  export TENURE_CLUSTER="127.0.0.1:${client_ports[0]}" TENURE_CLUSTER_ID=redis TENURE_CA=ca.pem
  kv_as_root user add alice --write app/ --scripts --token-out token > user.log 2>&1 || give_up "$(cat user.log)"
  token="$(cat token)"
}

attempt() { # ACTIVITY
  local result=ok
  # In the background, because the shell ignores -e in a command whose status is tested.
  (set -x; "$1") > activity.log 2>&1 &
  wait $! || result=failed
  echo "$round,$node,$1,$result" >> activities.csv
  failed=""
  if [ "$result" = failed ]; then
    failed=1
    { echo "== $(date +%T), round $round, node $node: $1"; tail -n 20 activity.log | cut -c 1-300; } >> failures.log
  fi
}

run() { # ACTIVITY...
  local activity
  for activity in "$@"; do
    attempt "$activity"
    [ -n "$failed" ] || continue
    check_nodes
    await 30 find_leader || echo "There has been no leader for 30 s."
    [ "$round" -eq 1 ] || continue
    attempt "$activity" # A single failure may be due to an election.
    [ -z "$failed" ] || fail "$activity does not work: $(tail -n 21 failures.log)"
  done
}

check_nodes() {
  local id
  for id in "${node_ids[@]}"; do
    kill -0 "${node_pids[id]}" 2> /dev/null || fail "node $id has ended: $(tail -n 5 "node$id.log")"
  done
}

sample() {
  local pid="${node_pids[node]}" histogram="histograms/node$node-round$round.txt" process descriptors children disk heap
  process="$(ps -o rss=,nlwp= -p "$pid" | awk '{ print $1 / 1024 "," $2 }')"
  descriptors=("/proc/$pid/fd/"*)
  children="$(ps -e -o ppid=,rss= | awk -v pid="$pid" '$1 == pid { n++; kib += $2 } END { print n + 0 "," kib / 1024 }')"
  disk="$(du -sm "data/logs_node_$node" | cut -f 1)"
  # The histogram comes last, because its full GC can shrink the process.
  timeout 60 "${java%java}jcmd" "$pid" GC.class_histogram > "$histogram"
  heap="$(grep '^Total' "$histogram" | awk '{ print $3 / 1048576 }')"
  echo "$round,$SECONDS,$node,$heap,$process,${#descriptors[@]},$children,$disk" >> samples.csv
}

run_round() {
  for _ in 1 2 3; do
    for node in "${node_ids[@]}"; do
      run http_keys http_watch http_vanish metrics redis_keys redis_ttls redis_lock redis_lua redis_vanish wrong_passwords
    done
  done
  node=$((round % 3))
  run kv_keys kv_lock kv_vanish kv_wrong_token backup large_values transfer
  sleep "$quiet_seconds" &
  wait $!
  for node in "${node_ids[@]}"; do run sample; done
  echo "Round $round ended after $((SECONDS / 60)) min. Failures so far: $(grep -c failed activities.csv)."
}

minutes=120 quiet_seconds=120 build="$root"
while [ $# -gt 0 ]; do
  case "$1" in
    --help | -h) usage; exit 0 ;;
    --minutes) minutes="${2:-}" ;;
    --quiet-seconds) quiet_seconds="${2:-}" ;;
    --build) build="${2:-}" ;;
    --report) report "${2:-.}"; exit ;;
    *) give_up "unknown argument $1; see --help" ;;
  esac
  shift 2 || give_up "$1 needs a value"
done
[[ "$minutes,$quiet_seconds" =~ ^[1-9][0-9]*,[1-9][0-9]*$ ]] || give_up "--minutes and --quiet-seconds need positive whole numbers"
jar="$build/node/target/node.jar"
[ -f "$jar" ] || give_up "there is no $jar; build it with mvn package -DskipTests"
build="$(cd "$build" && pwd)"
require "$java" "${java%java}jcmd" curl perl ps timeout redis-cli redis-benchmark
node_command=("$build/deploy/bin/tenure")

make_work_folder
keeps_work=1
cd "$work"
unset TENURE_NODES_PER_HOST TENURE_TOKEN_FILE TENURE_CERT TENURE_KEY
export XDG_CACHE_HOME="$work/cache" LC_ALL=C
mkdir histograms backups
echo round,seconds,node,live_heap_mib,resident_mib,threads,descriptors,children,children_resident_mib,disk_mib > samples.csv
echo round,node,activity,result > activities.csv
echo "For the result so far, run: $0 --report $work"
start
SECONDS=0
for ((round = 1; SECONDS < minutes * 60; round++)); do run_round; done
report "$work"
