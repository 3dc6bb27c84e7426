#!/usr/bin/env bash
# Runs real Redis clients against a cluster of three of its own, and kills the leader (kill -9) while they write. Prints a line for each.
#
#   bench/redis-clients.sh [--clients A,B,...]   of redis-cli, redis-benchmark, jedis, jedis-old, lettuce, lettuce-old, spring,
#                                                node-redis, ioredis, redis-py; all by default
#                          [--short]             redis-cli, redis-benchmark, jedis and lettuce
#                          [--profile lan|geo]   timing; geo, with which a busy machine holds no elections of its own, and the
#                                                failover takes long enough for clients to meet errors
#                          [--jar FILE]          the node; by default node/target/node.jar, built if its sources are newer
#
# Each client runs twice at once: plain, at a node that survives, and as a cluster client. It does its usual work, then INCR and SET in
# rounds before, during and after the failover, then its usual work again. No acknowledged SET may be lost, and the counter must lie
# between the INCRs acknowledged and those plus the ones of unknown outcome. Cluster libraries send again by themselves what was in flight
# when their connection broke: there one INCR may count twice, and the line says so.
#
# Libraries come from the registries that Maven and npm use, in the versions of bench/redis-clients/pom.xml and package.json, and are kept
# in bench/target. redis-cli, redis-benchmark and redis-py are those of this machine (Debian: redis-tools, python3-redis). One that is not
# there is named and left out, unless it was asked for.
# Exit code 0: all was right; 1: a client failed, and the logs stay; 2: it could not run.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"
me="redis-clients.sh"
programs="$root/bench/redis-clients"
# shellcheck source=bench/redis-clients/cluster.sh
. "$programs/cluster.sh"
# shellcheck source=bench/redis-clients/libraries.sh
. "$programs/libraries.sh"

all="redis-cli,redis-benchmark,jedis,jedis-old,lettuce,lettuce-old,spring,node-redis,ioredis,redis-py"
asked=""
profile=geo
jar=""
while [ $# -gt 0 ]; do
  case "$1" in
    --help | -h) usage; exit 0 ;;
    --short) asked="redis-cli,redis-benchmark,jedis,lettuce" ;;
    --clients) [ -n "${2:-}" ] || give_up "$1 needs names"; asked="$2"; shift ;;
    --profile) case "${2:-}" in lan | geo) profile="$2" ;; *) give_up "$1 needs lan or geo" ;; esac; shift ;;
    --jar) [ $# -gt 1 ] || give_up "$1 needs a file"; jar="$2"; shift ;;
    *) give_up "what is $1? See --help" ;;
  esac
  shift
done

find_python() {
  for python in python3 /usr/bin/python3; do
    if "$python" -c 'import redis.cluster' 2> /dev/null; then return; fi
  done
  return 1
}

is_here() { # CLIENT
  case "$1" in
    redis-cli | redis-benchmark) command -v "$1" ;;
    node-redis | ioredis) command -v node && command -v npm ;;
    redis-py) find_python ;;
    *) command -v mvn ;;
  esac > /dev/null
}

# A client's arguments: a folder, its name, the plain port, the cluster ports. When it has written for a while, or has failed, it makes
# NAME-plain.ready and NAME-cluster.ready in the folder; it comes to its end once `failed-over` is there.
start() { # CLIENT
  local command
  case "$1" in
    redis-cli | redis-benchmark) command=("$programs/tools.sh") ;;
    node-redis | ioredis) command=(env "NODE_PATH=$built/npm/node_modules" node "$programs/job.js") ;;
    redis-py) command=("$python" "$programs/job.py") ;;
    *) command=("$java" "${small_jvm[@]}" -cp "$built/$1:$(cat "$built/$1.path")" "$(main_class "$1")") ;;
  esac
  timeout 300 "${command[@]}" "$work" "$1" "${plain_ports[survivor]}" "${cluster_ports[survivor]}" \
    "${cluster_ports[(survivor + 1) % 3]}" "${cluster_ports[(survivor + 2) % 3]}" > "$work/$1.out" 2> "$work/$1.log" &
}

is_writing() { # CLIENT PID; or has ended
  ! kill -0 "$2" 2> /dev/null || { [ -e "$work/$1-plain.ready" ] && { [ "$1" = redis-benchmark ] || [ -e "$work/$1-cluster.ready" ]; }; }
}

is_led_by_another() { # than the survivor, to which leadership may have come by an election on a busy machine
  find_leader && [ "$leader" -ne "$survivor" ]
}

require "$java" curl perl timeout
clients=()
for client in ${asked//,/ }; do
  case ",$all," in *",$client,"*) ;; *) give_up "there is no client $client; see --help" ;; esac
done
for client in ${all//,/ }; do
  case ",${asked:-$all}," in *",$client,"*) ;; *) continue ;; esac
  if is_here "$client"; then
    clients+=("$client")
  elif [ -n "$asked" ]; then
    give_up "$client can't be run on this machine; see --help"
  else
    echo "left out $client: it can't be run on this machine"
  fi
done
[ "${#clients[@]}" -gt 0 ] || give_up "there is no client to run"
provide_jar
make_work_folder
mkdir -p "$built"
for client in "${clients[@]}"; do
  fetch "$client" > "$work/fetch.log" 2>&1 || give_up "$client could not be fetched or compiled: $(tail -n 20 "$work/fetch.log")"
done

start_cluster "$profile" 1500
survivor=$follower
pids=()
# One after the other, and redis-benchmark last: many JVMs that start at once starve the nodes of a small machine.
for ((place = ${#clients[@]} - 1; place >= 0; place--)); do
  start "${clients[place]}"
  pids[place]=$!
  await 60 is_writing "${clients[place]}" $! || echo "$me: ${clients[place]} does not write after 60 s" >&2
done

# The plain clients' node must survive: if it has become the leader, it is held still until another is.
if ! is_led_by_another; then
  kill -STOP "${node_pids[survivor]}"
  await 30 is_led_by_another || true
  kill -CONT "${node_pids[survivor]}"
  await 30 is_led_by_another || give_up "no other node than $survivor has become the leader"
fi
killed=$leader
{ kill -9 "${node_pids[killed]}" && wait "${node_pids[killed]}"; } 2> /dev/null || true
unset "node_pids[killed]"
await 30 find_leader || { keeps_work=1; echo "FAILED: no leader 30 s after node $killed was killed"; exit 1; }
echo "killed the leader, node $killed; node $leader leads; plain clients are at node $survivor"
touch "$work/failed-over"

for place in "${!clients[@]}"; do
  code=0
  wait "${pids[place]}" || code=$?
  sort -r "$work/${clients[place]}.out"
  if [ "$code" -ne 0 ]; then
    keeps_work=1
    echo "FAILED ${clients[place]}: exit code $code (124: out of time); the end of its log:"
    tail -n 15 "$work/${clients[place]}.log"
  fi
done
[ -z "${keeps_work:-}" ]
