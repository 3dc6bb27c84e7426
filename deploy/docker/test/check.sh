#!/usr/bin/env bash
# Checks the image and the Compose files of this checkout with the docker on the path. It needs curl, but no JDK.
#   deploy/docker/test/check.sh [PART...]      (default: all, in this order)
#     build        builds the image as the README does, which replaces your image named tenure
#     standalone   runs the README's single node, and checks its memory, durability and refusals
#     cluster      runs the three plain nodes of docs/deployment.md, crashes the leader, and takes a backup
#     manual       runs the Compose steps of deploy/docker/README.md: users, backup, restore, rejoin and upgrade
# It needs the ports 2379, 6379, 7200, 7260 to 7262, 7280 to 7282 and 7290 to 7292.
# Its containers, networks and volumes have names of their own.
set -eEuo pipefail
case "${1:-}" in -h | --help) exec sed -n '2,/^set /s/^# //p' "$0" ;; esac
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd)"
name="tenure-check-$$"
export COMPOSE_PROJECT_NAME="$name" TENURE_COMPOSE_NETWORK="$name" TENURE_COMPOSE_CLUSTER_ID=check
for id in 0 1 2; do export "TENURE_REDIS_PORT_$id=" "TENURE_HTTP_PORT_$id=" "TENURE_ETCD_PORT_$id="; done
unset COMPOSE_FILE

fail() {
  echo "check.sh: $*" >&2
  exit 1
}

remove_containers() {
  [ -z "${COMPOSE_FILE:-}" ] || docker compose --profile tools down --volumes
  unset COMPOSE_FILE
  if docker container inspect "$name" > /dev/null 2>&1; then docker rm --force --volumes "$name"; fi
  if docker volume inspect "$name" > /dev/null 2>&1; then docker volume rm "$name"; fi
}

finish() {
  if [ "$?" -ne 0 ]; then
    if [ -n "${COMPOSE_FILE:-}" ]; then docker compose logs --tail 20; else docker logs --tail 20 "$name"; fi || true
  fi
  remove_containers
  rm -rf "$work"
}

# Prints the lines of the sh blocks between a heading and the next one.
commands_under() { # PAGE HEADING
  tr -d '\r' < "$root/$1" | awk -v heading="$2" '
    /^#+ / { sub(/^#+ /, ""); is_inside = ($0 == heading) }
    /^ *```/ { is_code = /```sh/; next }
    is_inside && is_code' | grep . || fail "$1 has no commands under the heading $2"
}

run_readme() { # PATTERN
  local line
  line="$(commands_under README.md "With Docker" | grep "^docker $1")"
  line="${line/docker run/docker run --detach --name $name}"
  eval "${line/-v tenure:/-v $name:}"
}

run_three_nodes() { # SUBCOMMAND
  local line
  line="$(commands_under docs/deployment.md "Try three nodes" | grep "^docker compose .* $1")"
  eval "$line"
}

run_manual() { # HEADING
  local lines
  echo "--- $1"
  lines="$(commands_under deploy/docker/README.md "$1")"
  eval "$lines"
}

prints() { # PATTERN COMMAND...
  local output
  output="$("${@:2}" 2>&1)" || fail "${*:2} failed: $output"
  grep -Eq -- "$1" <<< "$output" || fail "${*:2} did not print '$1', but: $output"
}

refuses() { # PATTERN COMMAND...
  local output
  if output="$("${@:2}" 2>&1)"; then fail "${*:2} should have failed: $output"; fi
  grep -Eq -- "$1" <<< "$output" || fail "${*:2} did not print '$1', but: $output"
}

# On a busy machine, a request can meet an election at any time.
await() { # COMMAND...
  local deadline=$((SECONDS + 180))
  until "$@" > /dev/null 2>&1; do
    [ "$SECONDS" -lt "$deadline" ] || fail "timed out waiting for: $*"
    sleep 1
  done
}

http() { curl --noproxy '*' -fsS --max-time 60 "${@:2}" "http://127.0.0.1:$1"; }
etcd_members() { http "$1/v3/cluster/member/list" -d '{}'; } # PORT
kv() { docker compose run --rm -T kv --timeout 1m "$@"; }
has_sam() { [[ "$(http "$1")" = *'"value":"Sam"'* ]]; }
find_leader() { leader="$(kv status | awk '$3 == "LEADER" { id = $1 } END { print id }')" && [ -n "$leader" ]; }
is_healthy() { [ "$(docker inspect --format '{{.State.Health.Status}}' "$name")" = healthy ]; }

redis() ( # PORT COMMAND
  exec 3<> "/dev/tcp/127.0.0.1/$1" && printf '%s\r\n' "$2" >&3 && read -r -t 60 reply <&3 && [[ "$reply" = +OK* ]]
)

require_little_memory() { # CONTAINER
  local mib
  mib="$(docker exec "$1" cat /proc/1/status | awk '/^VmRSS/ { print int($2 / 1024) }')"
  echo "The empty node uses $mib MiB."
  [ "$mib" -lt 200 ] || fail "an empty node must use less than 200 MiB"
}

check_build() { run_readme build; }

check_standalone() {
  local status jmx=-Dcom.sun.management.jmxremote
  refuses TENURE_STANDALONE=true docker run --rm tenure
  run_readme run
  await is_healthy
  require_little_memory "$name"
  prints 'no authentication' docker logs "$name"
  await redis 6379 'SET name Sam'
  docker kill "$name"
  docker wait "$name"
  docker rm --volumes "$name"
  run_readme run
  await has_sam 7280/keys/name
  prints 'io.tenure.cli.Kv source: shared' docker exec -e TENURE_KV_JAVA_OPTS=-Xlog:class+load "$name" kv get name
  prints 'node-[0-9]*\.aot' docker exec "$name" cat /proc/1/maps
  prints '^Sam$' docker run --rm --network host --entrypoint kv tenure get name
  status="$(docker exec "$name" kv status)"
  [[ "$status" = *LEADER* && "$status" != *UNREACHABLE* ]] || fail "kv status must show only the one node: $status"
  docker exec "$name" test -r /opt/tenure/licenses/THIRD-PARTY.txt
  remove_containers

  docker run --detach --name "$name" --user 1234:0 -e TENURE_STANDALONE=true -p 127.0.0.1:2379:2379 \
    -e "TENURE_JAVA_OPTS=$jmx.port=9010 $jmx.host=127.0.0.1 $jmx.authenticate=false $jmx.ssl=false" tenure
  await is_healthy
  prints '"http://127.0.0.1:2379"' etcd_members 2379
  docker exec "$name" tenure verify logs_node_0
  refuses 'permission denied.*chown' docker run --rm -e TENURE_STANDALONE=true --volumes-from "$name" tenure
  refuses 'would ignore the settings' docker run --rm -e TENURE_STANDALONE=true \
    -v "$root/deploy/docker/node0.yaml:/etc/tenure/node.yaml:ro" tenure --check
}

check_cluster() {
  local id leader survivor
  export COMPOSE_FILE="$root/deploy/docker/compose.yaml:$root/deploy/docker/ports.yaml"
  TENURE_COMPOSE_INSECURE=true run_three_nodes up
  require_little_memory "$(docker compose ps -q node0)"
  for id in 0 1 2; do await redis "726$id" "SET name$id Sam"; done
  await find_leader
  survivor=$(((leader + 1) % 3))
  docker compose kill "node$leader"
  await http "728$survivor/keys/later" -X PUT -d Ada
  await has_sam "728$survivor/keys/name2"
  refuses 'belongs to a member' docker run --rm -e TENURE_STANDALONE=true -v "${name}_data$leader:/var/lib/tenure" tenure --check
  docker compose up --detach
  kv health --all

  prints 'saved 4 keys of cluster check' kv backup tenure.backup
  docker compose run --rm -T --entrypoint cat kv tenure.backup | docker run --rm -i tenure verify -
  kv backup /tmp/second.backup
  docker compose run --rm -T --entrypoint test kv -s /tmp/second.backup

  COMPOSE_FILE="$COMPOSE_FILE:$root/deploy/docker/etcd-ports.yaml" docker compose up --wait
  kv health --all
  await etcd_members 7290
  prints '"http://127.0.0.1:7292"' etcd_members 7290
  run_three_nodes down
  [ -z "$(docker compose ps -q)" ] || fail "the manual's command has left nodes running"
}

check_manual() {
  run_manual "Run three nodes with Compose"
  # The next steps write files into the current directory.
  cd "$work"
  ln -s "$root/deploy" .
  kv set app/name Sam
  run_manual "Certificates and users"
  kv user token add app --token-out app.token
  run_manual "Back up"
  kv set app/name 'not in the backup'
  run_manual Restore
  prints '"cluster": ?"docker-2"' kv status -o json
  docker compose rm --stop --force node1
  docker volume rm "${name}_data1"
  run_manual Rejoin
  run_manual Upgrade
  [ "$(kv members | grep -c VOTER)" -eq 3 ] || fail "the cluster does not have three voters"
  prints '^Sam$' docker compose run --rm -T -e TENURE_CERT= -e TENURE_KEY= kv --token-file app.token get app/name
}

[ $# -gt 0 ] || set -- build standalone cluster manual
for part in "$@"; do declare -F "check_$part" > /dev/null || fail "there is no part named $part; see --help"; done
for tool in docker curl; do command -v "$tool" > /dev/null || fail "$tool is missing"; done
work="$(mktemp -d)"
trap finish EXIT
trap 'echo "check.sh: this command failed: $BASH_COMMAND" >&2' ERR
for part in "$@"; do
  echo "=== $part"
  cd "$root"
  "check_$part" < /dev/null
  remove_containers
done
echo "These checks of the containers have passed in $SECONDS s: $*."
