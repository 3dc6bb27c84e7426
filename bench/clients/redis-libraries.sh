#!/usr/bin/env bash
# Starts a three-node cluster, and runs the documented jobs of lock, rate-limit, cache and messaging libraries against
# it, through a kill -9 of the leader.
#
#   bench/clients/redis-libraries.sh [--jar FILE] [LIBRARY...]
#
# The libraries are redlock, rate-limiter-flexible, socket.io, spring-lock, bucket4j, django-redis, laravel, celery and
# traefik; all by default. Each job connects to the two followers, works until the leader is killed, works on, and
# checks the outcome: a lock has one holder at a time, and a count lies between what was acknowledged and that plus the
# requests that ended with an error. Socket.IO also has a server on the leader.
#
# npm and Maven fetch their libraries into bench/target. The others must be installed: traefik, and Debian's
# python3-django-redis, python3-celery, php-cli, php-redis and php-laravel-framework.
# Exit code 0: all jobs passed; 1: one failed, and the logs stay; 2: it could not run.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
me="redis-libraries.sh"
# shellcheck source=bench/clients/redis/cluster.sh
. "$root/bench/clients/redis/cluster.sh"
programs="$root/bench/clients/redis-libraries"
built="$root/bench/target/redis-libraries"

jar=""
libraries=()
while [ $# -gt 0 ]; do
  case "$1" in
    --help | -h) usage; exit 0 ;;
    --jar) [ $# -gt 1 ] || give_up "$1 needs a file"; jar="$2"; shift ;;
    redlock | rate-limiter-flexible | socket.io | spring-lock | bucket4j | django-redis | laravel | celery | traefik) libraries+=("$1") ;;
    *) give_up "what is $1? See --help" ;;
  esac
  shift
done
[ "${#libraries[@]}" -gt 0 ] || libraries=(redlock rate-limiter-flexible socket.io spring-lock bucket4j django-redis laravel celery traefik)

fetch() { # LIBRARY
  mkdir -p "$built"
  case "$1" in
    redlock | rate-limiter-flexible | socket.io)
      cmp -s "$programs/package.json" "$built/npm.done" && return
      cp "$programs/package.json" "$built" && (cd "$built" && npm install --silent --ignore-scripts --no-audit --no-fund) \
        && cp "$programs/package.json" "$built/npm.done"
      ;;
    spring-lock | bucket4j)
      [ "$built/class.path" -nt "$programs/pom.xml" ] \
        || mvn -B -q -ntp -f "$programs/pom.xml" dependency:build-classpath "-Dmdep.outputFile=$built/class.path"
      ;;
    laravel) require php ;;
    traefik) require traefik ;;
  esac
}

run_job() { # LIBRARY ARGUMENT...
  case "$1" in
    redlock | rate-limiter-flexible) NODE_PATH="$built/node_modules" exec timeout 150 node "$programs/jobs.js" "$@" ;;
    socket.io) NODE_PATH="$built/node_modules" exec timeout 150 node "$programs/socket-io.js" "$@" "${plain_ports[leader]}" ;;
    spring-lock | bucket4j) exec timeout 150 "$java" "${small_jvm[@]}" -cp "$(cat "$built/class.path")" "$programs/Jobs.java" "$@" ;;
    laravel) exec timeout 150 php "$programs/laravel.php" "$@" ;;
    *) exec timeout 150 /usr/bin/python3 "$programs/jobs.py" "$@" ;;
  esac
}

# shellcheck disable=SC2317 # await calls it
is_waiting() { # POSITION: whether that job is ready for the failover, or has ended
  [ -e "$work/${libraries[$1]}.ready" ] || ! kill -0 "${job_pids[$1]}" 2> /dev/null
}

require "$java" curl perl timeout
provide_jar
for library in "${libraries[@]}"; do fetch "$library" || give_up "could not fetch $library"; done
make_work_folder
# shellcheck disable=SC2034 # start_cluster reads it
redis_settings='databases: {1: "cache:"}'
start_cluster geo 5000
job_pids=()
for library in "${libraries[@]}"; do
  run_job "$library" "$work" "${plain_ports[(leader + 1) % 3]}" "${plain_ports[(leader + 2) % 3]}" \
    > "$work/$library.out" 2> "$work/$library.log" &
  job_pids+=($!)
done
for job in "${!libraries[@]}"; do await 100 is_waiting "$job" || give_up "${libraries[job]} is not ready after 100 s"; done
find_leader || give_up "there is no leader"
kill -9 "${node_pids[leader]}"
await 30 find_leader || give_up "there is no new leader after 30 s"
touch "$work/failed-over"

code=0
for job in "${!libraries[@]}"; do
  if wait "${job_pids[job]}"; then
    echo "ok ${libraries[job]}: $(cat "$work/${libraries[job]}.out")"
  else
    echo "FAILED ${libraries[job]}: $(tail -n 8 "$work/${libraries[job]}.log")"
    keeps_work=1
    code=1
  fi
done
exit "$code"
