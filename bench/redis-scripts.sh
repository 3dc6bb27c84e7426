#!/usr/bin/env bash
# Compares a rate limiter's script with INCR on one hot key. 48 clients are spread over a cluster of three nodes that
# this script starts.
#
#   bench/redis-scripts.sh [--requests N]   for each node and measurement; 20000 by default. The same number warms the
#                                           nodes up first
#                          [--jar FILE]     the node; by default node/target/node.jar, built if its sources are newer
#
# It needs redis-benchmark and redis-cli.
# Exit code 0: both counts are exact, and the script reaches a third of INCR's rate; 1: otherwise; 2: it could not run.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"
me="redis-scripts.sh"
# shellcheck source=bench/redis-clients/cluster.sh
. "$root/bench/redis-clients/cluster.sh"

jar=""
requests=20000
while [ $# -gt 0 ]; do
  case "$1" in
    --help | -h) usage; exit 0 ;;
    --requests) [[ "${2:-}" =~ ^[1-9][0-9]*$ ]] || give_up "$1 needs a number"; requests="$2"; shift ;;
    --jar) [ $# -gt 1 ] || give_up "$1 needs a file"; jar="$2"; shift ;;
    *) give_up "unknown argument $1; see --help" ;;
  esac
  shift
done

limiter="local used = redis.call('incrby', KEYS[1], ARGV[1])
if used == tonumber(ARGV[1]) then redis.call('expire', KEYS[1], ARGV[2]) end
return {used, redis.call('pttl', KEYS[1])}"

measure() { # NAME COMMAND...: the command counts in the key "hot". Sets `rate`
  local name="$1" port pid pids=() start count
  shift
  redis-cli -p "${plain_ports[0]}" del hot > /dev/null
  start=$(perl -MTime::HiRes=time -e 'printf "%d", 1000 * time')
  for port in "${plain_ports[@]}"; do
    redis-benchmark -p "$port" -c 16 -n "$requests" -q "$@" > /dev/null &
    pids+=($!)
  done
  for pid in "${pids[@]}"; do wait "$pid" || { echo "$name: a client got an error"; exit 1; }; done
  rate=$((3000 * requests / ($(perl -MTime::HiRes=time -e 'printf "%d", 1000 * time') - start)))
  count=$(redis-cli -p "${plain_ports[0]}" get hot)
  echo "$name: $rate a second, counted $count of $((3 * requests))"
  [ "$count" = $((3 * requests)) ] || exit 1
}

require "$java" redis-benchmark redis-cli curl perl
provide_jar
make_work_folder
start_cluster geo 10000
measure "warm-up, INCR" incr hot
measure "warm-up, script" eval "$limiter" 1 hot 1 3600
measure INCR incr hot
incr_rate=$rate
measure script eval "$limiter" 1 hot 1 3600
echo "the script reaches $((100 * rate / incr_rate))% of INCR's rate"
[ $((3 * rate)) -ge "$incr_rate" ]
