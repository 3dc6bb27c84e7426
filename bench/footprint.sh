#!/usr/bin/env bash
# Measures the memory and CPU time that two builds need for a small cluster, and prints a Markdown table of the medians.
#
#   bench/footprint.sh --before DIR [--build DIR] [--rounds N]
#
#   --before DIR  The built checkout to compare with.
#   --build DIR   The built checkout to measure (default: this one).
#   --rounds N    Measurements of each build (default: 3). A round takes five to ten minutes.
#
# Each build runs two clusters of three nodes, one with java -jar and one with bin/tenure. The settings are the
# defaults, with the Redis and HTTP ports turned on. Single measurements go to standard error.
# It needs Linux, curl, redis-cli, redis-benchmark, 10 GB of memory and 6 GB under TMPDIR.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"
me="footprint.sh"
# shellcheck source=bench/redis-clients/cluster.sh
. "$root/bench/redis-clients/cluster.sh"

# A cluster is named SIDE-WAY, where the side is before or after, and the way to start it is jar or bin.
select_cluster() { # CLUSTER
  cluster="$1" work="$top/clusters/$1" checkout="$build"
  if [ "${1%-*}" = before ]; then checkout="$before"; fi
  jar="$checkout/node/target/node.jar"
  case "$1" in
    *-jar) node_command=("$java" -jar "$jar") kv=("$java" -jar "$checkout/client/target/kv.jar") ;;
    *-bin) node_command=("$checkout/deploy/bin/tenure") kv=("$checkout/deploy/bin/kv") ;;
  esac
  export XDG_CACHE_HOME="$top/cache/$1"
  mkdir -p "$work" "$XDG_CACHE_HOME"
}

for_each_cluster() { # STEP
  local name node_pids client_ports plain_ports http_ports
  for name in $clusters; do
    select_cluster "$name"
    # shellcheck disable=SC1091 # The step start writes this file.
    if [ "$1" != start ]; then . "$work/variables"; fi
    "$1"
  done
}

record() { # FIGURE VALUE
  echo "$cluster $1 $2" | tee -a "$top/figures" >&2
}

pause() { # SECONDS: unlike a sleep in the foreground, it ends on a signal
  sleep "$1" &
  wait $!
}

cpu_millis() { # PID
  awk -v hertz="$(getconf CLK_TCK)" '{ print int(($14 + $15 + $16 + $17) * 1000 / hertz) }' "/proc/$1/stat"
}

record_memory() { # FIGURE
  local pid kib
  for pid in "${node_pids[@]}"; do
    kib="$(ps -o rss= -p "$pid")" || give_up "a node of $cluster has ended: $(tail -n 5 "$work"/node?.log)"
    record "$1" $((kib / 1024))
  done
}

write_greeting() {
  [ "$(redis-cli -p "${plain_ports[leader]}" set greeting hello)" = OK ]
}

start() {
  local pid
  start_cluster lan 1500
  await 30 write_greeting || give_up "$cluster accepts no write"
  for pid in "${node_pids[@]}"; do record start "$(cpu_millis "$pid")"; done
  declare -p node_pids client_ports plain_ports http_ports > "$work/variables"
}

stop() {
  kill "${node_pids[@]}"
  wait "${node_pids[@]}" || true # The exit code may be that of the signal.
  rm -r "$work"
}

has_finished_archives() {
  [ -z "$(find "$XDG_CACHE_HOME" -name '*.tmp')" ]
}

create_archives() {
  kv_get
  pause 15 # bin/tenure starts on its archive after ten seconds.
  await 600 has_finished_archives || give_up "a class archive of $cluster is not finished after 600 s"
  echo "Class archives of $cluster: $(find "$XDG_CACHE_HOME" -name '*.jsa' -printf '%f ')" >&2
}

idle_for_30_seconds() { # fails if the leader changes
  local first last
  find_leader || return 1
  first="$(cpu_millis "${node_pids[leader]}")"
  pause 30
  last="$(cpu_millis "${node_pids[leader]}")"
  says_yes "$leader" /leader && record idle $(((last - first) / 30))
}

idle() {
  record_memory empty
  { await 120 idle_for_30_seconds || give_up "$cluster has no stable leader"; } &
  waits+=($!)
}

kv_get() {
  local TIMEFORMAT='%U %S'
  { time "${kv[@]}" --cluster "127.0.0.1:${client_ports[0]}" --timeout 30s get --require greeting > "$work/kv.log" 2>&1; } \
    2> "$work/time" || give_up "kv get failed on $cluster: $(cat "$work/kv.log")"
  record get "$(awk '{ print ($1 + $2) * 1000 }' "$work/time")"
}

write_500_values() {
  find_leader && timeout 120 redis-benchmark -p "${plain_ports[leader]}" -c 8 -n 500 -r 200 -x set key:__rand_int__ \
    < "$top/value" > "$work/load.log" 2>&1
}

load() { # It writes in parts, so that few writes are repeated after an election.
  for _ in {1..16}; do
    await 120 write_500_values || give_up "the writes to $cluster failed: $(tail -n 3 "$work/load.log")"
  done
  { pause 60; record_memory loaded; } &
  waits+=($!)
}

overlap() { # STEP: runs it on each cluster, and waits for what it has left in the background
  local waits=() pid
  for_each_cluster "$1"
  for pid in "${waits[@]}"; do wait "$pid"; done
}

median() { # CLUSTER FIGURE
  grep "^$1 $2 " "$top/figures" | sort -n -k 3 | awk '{ v[NR] = $3 } END { print (v[int((NR + 1) / 2)] + v[int(NR / 2) + 1]) / 2 }'
}

print_rows() { # FIGURE TITLE UNIT LAUNCHER
  local way
  for way in "jar:java -jar" "bin:$4"; do
    echo "$(median "before-${way%:*}" "$1") $(median "after-${way%:*}" "$1")" | awk -v title="$2, \`${way#*:}\`" -v unit="$3" \
      '{ printf "| %s | %.0f %s | %.0f %s | %.2f |\n", title, $1, unit, $2, unit, $2 / $1 }'
  done
}

before="" build="$root" rounds=3
while [ $# -gt 0 ]; do
  case "$1" in
    --help | -h) usage; exit 0 ;;
    --before) before="${2:-}" ;;
    --build) build="${2:-}" ;;
    --rounds) rounds="${2:-}" ;;
    *) give_up "unknown argument $1; see --help" ;;
  esac
  shift 2 || give_up "$1 needs a value"
done
[ -n "$before" ] || give_up "name the built checkout to compare with in --before"
[[ "$rounds" =~ ^[1-9][0-9]*$ ]] || give_up "--rounds needs a positive whole number, not '$rounds'"
for jar in {"$before","$build"}/{node/target/node,client/target/kv}.jar; do
  [ -f "$jar" ] || give_up "there is no $jar; build it with mvn package -DskipTests"
done
require "$java" curl perl ps timeout redis-cli redis-benchmark
unset "${!TENURE_@}"
export LC_ALL=C.UTF-8
make_work_folder
top="$work"
trap 'work="$top"; clean_up' EXIT
head -c 37500 /dev/urandom | base64 -w 0 > "$top/value"

echo "The first start creates the class archives, and does not count." >&2
clusters="before-bin after-bin"
for step in start create_archives stop; do for_each_cluster "$step"; done
rm "$top/figures"

for ((round = 1; round <= rounds; round++)); do
  echo "Round $round of $rounds." >&2
  clusters="before-jar after-jar before-bin after-bin"
  if ((round % 2 == 0)); then clusters="after-bin before-bin after-jar before-jar"; fi
  for_each_cluster start
  pause 45 # The JIT compiler is still busy after the first write.
  overlap idle
  for _ in 1 2 3; do for_each_cluster kv_get; done
  overlap load
  for_each_cluster stop
done

printf '%s\n' "| Three nodes with default settings | Before | After | Ratio |" "|---|---:|---:|---:|"
print_rows empty "Resident memory of an empty node" MiB bin/tenure
print_rows loaded "Resident memory a minute after 8,000 writes of 50 kB to 200 keys" MiB bin/tenure
print_rows idle "CPU time of an idle leader" ms/s bin/tenure
print_rows start "CPU time of a node until the first write" ms bin/tenure
print_rows get "CPU time of \`kv get\`" ms bin/kv
