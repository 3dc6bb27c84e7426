#!/usr/bin/env bash
# Starts a three-node cluster, runs real Redis clients against it, and kills the leader (kill -9) while they write.
# Prints one result line for each client.
#
#   bench/clients/redis.sh [--clients A,B,...]   any of redis-cli, redis-benchmark, jedis, jedis-old, lettuce,
#                                                lettuce-old, spring, node-redis, ioredis and redis-py (default: all)
#                          [--short]             redis-cli, redis-benchmark, jedis and lettuce
#                          [--profile lan|geo]   the timing profile. With the default, geo, a busy machine causes no
#                                                elections, and the failover is long enough for clients to get errors
#                          [--jar FILE]          the node; by default node/target/node.jar, built if its sources are
#                                                newer
#
# Each client runs in two modes at once: as a plain client of a node that survives, and as a cluster client. It runs
# common commands before and after the failover, and rounds of INCR and SET throughout. No acknowledged SET may be lost.
# The counter must include all acknowledged INCRs, and may include those with an unknown outcome. Cluster libraries
# resend the commands that were in flight when a connection broke, so one INCR may count twice, which the result line
# reports.
#
# Maven and npm download the library versions of bench/clients/redis/pom.xml and package.json into bench/target.
# redis-cli, redis-benchmark and redis-py must be installed (Debian: redis-tools, python3-redis). A missing client is
# reported and skipped, unless you have asked for it.
# Exit code 0: all clients passed; 1: a client failed, and the logs are kept; 2: the script could not run.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
me="redis.sh"
programs="$root/bench/clients/redis"
# shellcheck source=bench/clients/redis/cluster.sh
. "$programs/cluster.sh"
# shellcheck source=bench/clients/redis/libraries.sh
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

# A client's arguments are a directory, its name, the plain port and the cluster ports. When it has written for a while,
# or has failed, it creates NAME-plain.ready and NAME-cluster.ready in the directory. It finishes once the file
# `failed-over` exists.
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

is_writing() { # CLIENT PID: also succeeds if the client has exited
  ! kill -0 "$2" 2> /dev/null || { [ -e "$work/$1-plain.ready" ] && { [ "$1" = redis-benchmark ] || [ -e "$work/$1-cluster.ready" ]; }; }
}

is_led_by_another() { # whether a node other than the survivor leads; a busy machine may cause an election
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
# The clients start one at a time, redis-benchmark last, because many starting JVMs would starve the nodes of CPU time.
for ((place = ${#clients[@]} - 1; place >= 0; place--)); do
  start "${clients[place]}"
  pids[place]=$!
  await 60 is_writing "${clients[place]}" $! || echo "$me: ${clients[place]} does not write after 60 s" >&2
done

# The plain clients' node must survive. If it has become the leader, it is paused until another node leads.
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
