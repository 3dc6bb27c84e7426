# shellcheck shell=bash disable=SC2154,SC2034
# Runs a cluster on loopback for the scripts that test Redis clients. It has three nodes unless `node_ids` is shortened.
# The caller sets `me`, `root` and optionally `jar`, and sources this file. All files are in `work`, and the nodes stop
# when the caller exits.

java=java
if [ -n "${JAVA_HOME:-}" ] && [ -x "$JAVA_HOME/bin/java" ]; then java="$JAVA_HOME/bin/java"; fi
small_jvm=(-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx300m)
base_port="${TENURE_BASE_PORT:-21000}"
node_ids=(0 1 2)
node_pids=()
client_ports=()
plain_ports=()
cluster_ports=()
http_ports=()

usage() {
  sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p;}' "$0"
}

give_up() { # WHY
  echo "$me: $1" >&2
  exit 2
}

require() { # PROGRAM...
  local program
  for program in "$@"; do
    command -v "$program" > /dev/null || give_up "it needs $program, which is not on this machine"
  done
}

await() { # SECONDS COMMAND...: fails if the command has not succeeded by then
  local deadline=$((SECONDS + $1))
  shift
  until "$@"; do
    if [ "$SECONDS" -ge "$deadline" ]; then return 1; fi
    sleep 0.1
  done
}

clean_up() {
  local pid
  for pid in $(jobs -p); do { kill "$pid" && kill -CONT "$pid"; } 2> /dev/null || true; done
  wait 2> /dev/null
  if [ -n "${keeps_work:-}" ]; then echo "$me: logs and data stay in $work" >&2; else rm -rf "$work"; fi
}

make_work_folder() {
  work="$(mktemp -d "${TMPDIR:-/tmp}/tenure-redis.XXXXXX")"
  trap clean_up EXIT
  trap 'exit 2' INT TERM HUP
}

# shellcheck source=deploy/build.sh
. "$root/deploy/build.sh"

provide_jar() {
  if [ -n "$jar" ]; then
    [ -f "$jar" ] || give_up "there is no $jar"
    return
  fi
  jar="$root/node/target/node.jar"
  build_if_outdated node || exit 2
}

# These ports are below the ephemeral range, so no outgoing connection takes one before its node listens.
free_ports() { # COUNT
  perl -MIO::Socket::INET -e '
    my ($wanted, $base, $first) = (shift, shift, int rand 1000);
    for my $port (map { $base + ($first + $_) % 1000 } 0 .. 999) {
      IO::Socket::INET->new(LocalAddr => "127.0.0.1", LocalPort => $port, Listen => 1) or next;
      print "$port ";
      last unless --$wanted;
    }' "$1" "$base_port"
}

says_yes() { # NODE PATH
  curl --noproxy '*' -fs -o /dev/null --max-time 2 "http://127.0.0.1:${http_ports[$1]}$2"
}

is_ready() { # NODE
  kill -0 "${node_pids[$1]}" 2> /dev/null || give_up "node $1 has ended: $(tail -n 5 "$work/node$1.log")"
  says_yes "$1" /readyz
}

find_leader() { # sets `leader` and `follower`
  local id
  for id in "${!node_pids[@]}"; do
    if says_yes "$id" /leader; then
      leader=$id
      follower=$(((id + 1) % 3))
      return
    fi
  done
  return 1
}

start_cluster() { # PROFILE TIMEOUT-MILLIS [LINE-OF-SETTINGS...]
  local ports id members="" redis settings server=("$java" "${small_jvm[@]}" -jar "$jar")
  if [ -n "${node_command:-}" ]; then server=("${node_command[@]}"); fi # The caller may name another command.
  read -r -a ports <<< "$(free_ports 15)"
  [ "${#ports[@]}" -eq 15 ] || give_up "too few ports from $base_port to $((base_port + 999)) are free"
  client_ports=("${ports[@]:3:3}")
  plain_ports=("${ports[@]:6:3}")
  cluster_ports=("${ports[@]:9:3}")
  http_ports=("${ports[@]:12:3}")
  for id in "${node_ids[@]}"; do members="$members $id:${ports[id]}:${client_ports[id]}"; done
  for id in "${node_ids[@]}"; do
    redis="port: ${plain_ports[id]}, clusterPort: ${cluster_ports[id]}, timeoutMillis: $2"
    settings="$(printf '%s\n' "clusterId: redis" "profile: $1" "http: {port: ${http_ports[id]}}" "${@:3}" \
      "redis: {$redis${redis_settings:+, $redis_settings}}")"
    "$root/bench/start-node.sh" "$work" "$id" "$members" "$settings" "${server[@]}" > "$work/node$id.log" 2>&1 &
    node_pids[id]=$!
  done
  for id in "${node_ids[@]}"; do
    await 60 is_ready "$id" || give_up "node $id is not ready after 60 s: $(tail -n 5 "$work/node$id.log")"
  done
  await 30 find_leader || give_up "there is no leader after 30 s"
}

# Changes to the directory of the certificates, and sets `kv` to the command that runs kv.
start_secured_cluster() {
  local certs="$work/certs" kv_jar="$root/client/target/kv.jar"
  [ -f "$kv_jar" ] || give_up "there is no $kv_jar; build it with mvn package"
  kv=("$java" "${small_jvm[@]}" -jar "$kv_jar")
  "$java" "${small_jvm[@]}" -jar "$jar" certs --out "$certs" --realm redis --nodes 127.0.0.1 > "$work/certs.log" 2>&1 \
    || give_up "the certificates could not be created: $(cat "$work/certs.log")"
  start_cluster geo 4000 \
    "security: {ca: \"$certs/ca.pem\", certificate: \"$certs/127.0.0.1.pem\", key: \"$certs/127.0.0.1.key\"}"
  cd "$certs" || exit 2
  export no_proxy=127.0.0.1 NO_PROXY=127.0.0.1
}

add_user() { # adds alice, who may write app/, and prints her token
  TENURE_CLUSTER="127.0.0.1:${client_ports[leader]}" TENURE_CA=ca.pem TENURE_CERT=root.pem TENURE_KEY=root.key \
    "${kv[@]}" user add alice --write app/ --timeout 60s 2> "$work/kv.log" | grep -o 'tenure_[0-9a-f]*' \
    || give_up "the user could not be added: $(cat "$work/kv.log")"
}
