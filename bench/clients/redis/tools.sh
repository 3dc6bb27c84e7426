#!/usr/bin/env bash
# Runs redis-cli, with and without -c, or redis-benchmark. The latter runs only as a plain client, because it refuses a
# cluster with one master. bench/clients/redis.sh describes the steps and the arguments.
set -uo pipefail
folder="$1"
tool="$2"
plain_port="$3"
shift 3
version="$("$tool" --version | cut -d ' ' -f 2)"

fail() { # WHY
  echo "FAILED $title: $1"
  mkdir -p "$folder/$name.ready"
  exit 1
}

expect() { # ANSWER COMMAND...
  local got
  got="$("${cli[@]}" "${@:2}" 2>&1)"
  [ "$got" = "$1" ] || fail "${*:2}: expected $1, got $got"
}

# Calls write_round, which counts `acknowledged`, `unknown` and `refused`, through the failover; sets `counts`.
write_through_failover() { # INCRS-BEFORE-AND-AFTER
  acknowledged=0 unknown=0 refused=0
  while [ "$acknowledged" -lt "$1" ]; do write_round; done
  mkdir "$folder/$name.ready"
  until [ -e "$folder/failed-over" ]; do write_round; done
  local enough=$((acknowledged + $1)) counter
  while [ "$acknowledged" -lt "$enough" ]; do write_round; done
  counter="$("${cli[@]}" get "$name:counter")"
  counts="counter $counter of $acknowledged acknowledged and $unknown unknown; $refused refused"
  { [ "$counter" -ge "$acknowledged" ] && [ "$counter" -le $((acknowledged + unknown)) ]; } || fail "$counts"
}

run_cli() { # MODE OPTION...
  name="redis-cli-$1"
  title="redis-cli $version, $1"
  cli=(redis-cli "${@:2}")
  local round=0 keys=() values=()
  write_round() {
    case "$("${cli[@]}" incr "$name:counter" 2>&1)" in
      [0-9]*) acknowledged=$((acknowledged + 1)) ;;
      CLUSTERDOWN* | TRYAGAIN* | "Could not connect"*) refused=$((refused + 1)) ;;
      *) unknown=$((unknown + 1)) ;;
    esac
    round=$((round + 1))
    if [ "$("${cli[@]}" set "{$name}:$round" "$round")" = OK ]; then
      keys+=("{$name}:$round")
      values+=("$round")
    fi
    sleep 0.05
  }
  expect OK set "$name:name1" Sam ex 600
  expect "" set "$name:name1" Max nx
  write_through_failover 20
  expect Sam get "$name:name1"
  expect "$name:name1" --scan --pattern "$name:name*"
  expect "$(printf '%s\n' "${values[@]}")" mget "${keys[@]}"
  echo "ok $title: $counts; all ${#keys[@]} acknowledged SETs read back"
}

run_benchmark() {
  name="redis-benchmark-plain"
  title="redis-benchmark $version, plain"
  cli=(redis-cli -p "$plain_port")
  # redis-benchmark exits at the first error without reporting its progress, and hangs if the port is closed.
  benchmark=(timeout --foreground 30 redis-benchmark -p "$plain_port" -c 10 -n 200)
  write_round() {
    if "${benchmark[@]}" -q incr "$name:counter" > /dev/null; then acknowledged=$((acknowledged + 200)); else unknown=$((unknown + 200)); fi
  }
  write_through_failover 200
  local tests
  tests="$("${benchmark[@]}" --csv -P 4 -t ping,set,get,incr,mset | cut -s -d '"' -f 2 | tail -n +2 | paste -s -d ,)" \
    || fail "its own tests ended after $tests"
  echo "ok $title: $counts; ran ${tests//,/, }"
}

if [ "$tool" = redis-benchmark ]; then
  run_benchmark
else
  run_cli cluster -c -p "$1" &
  (run_cli plain -p "$plain_port")
  code=$?
  wait $! && exit "$code"
fi
