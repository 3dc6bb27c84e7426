#!/usr/bin/env bash
# Runs the examples under "Connect to a secured cluster" in docs/redis.md and docs/http.md, and the Prometheus job of
# docs/monitoring.md, against a secured node on loopback. Checks their effects, and prints a line for each client.
#
#   bench/clients/secured.sh [--jar FILE]   the node; by default node/target/node.jar, built if its sources are newer
#
# The examples are taken from the pages. Only host names, ports and Prometheus' scrape interval are replaced, and the
# Java examples get imports and a main method. The libraries are those of bench/clients/redis.sh. It needs
# client/target/kv.jar, and redis-cli, curl, prometheus, node, npm and mvn.
# Exit code 0: all examples work; 1: an example failed, and the logs stay; 2: it could not run.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
me="secured.sh"
programs="$root/bench/clients/redis"
# shellcheck source=bench/clients/redis/cluster.sh
. "$programs/cluster.sh"
# shellcheck source=bench/clients/redis/libraries.sh
. "$programs/libraries.sh"

jar=""
while [ $# -gt 0 ]; do
  case "$1" in
    --help | -h) usage; exit 0 ;;
    --jar) [ $# -gt 1 ] || give_up "$1 needs a file"; jar="$2"; shift ;;
    *) give_up "unknown argument $1; see --help" ;;
  esac
  shift
done

example() { # PAGE HEADING LANGUAGE: prints those code blocks, with the addresses of this cluster
  local text
  text="$(awk -v heading="### $2" -v fence="\`\`\`$3" '
    /^```$/ { inside = 0 } inside { print } /^##/ { found = ($0 == heading) } found && $0 == fence { inside = 1 }' "$root/docs/$1")"
  [ -n "$text" ] || give_up "docs/$1 has no $3 example under $2"
  sed "s/:7280/:${http_ports[0]}/g; s/ 7260/ ${plain_ports[0]}/g; s/db[123]/127.0.0.1/g" <<< "$text"
}

greeting_is() { # VALUE
  [ "$(curl -fsS --cacert ca.pem --cert root.pem --key root.key "https://127.0.0.1:${http_ports[0]}/keys/app/greeting?raw")" = "$1" ]
}

run_java() { # CLIENT HEADING PACKAGE
  {
    echo "import java.io.File; import $3.*; class Example { public static void main(String[] arguments) {"
    example redis.md "$2" java
    echo "} }"
  } > "$1.java"
  timeout 60 "$java" "${small_jvm[@]}" -cp "$(cat "$built/$1.path")" "$1.java"
  greeting_is "hello from $2"
}

try_redis-cli() {
  example redis.md redis-cli sh | timeout 60 sh -e | tee redis-cli.out
  [ "$(cat redis-cli.out)" = $'OK\nhello' ]
}

try_jedis() {
  example redis.md Jedis sh | timeout 60 sh -e
  run_java jedis Jedis redis.clients.jedis
}

try_lettuce() {
  run_java lettuce Lettuce io.lettuce.core
}

try_node-redis() {
  ln -s "$built/npm/node_modules" node_modules
  example redis.md node-redis js > example.mjs
  timeout 60 node example.mjs
  greeting_is "hello from node-redis"
}

try_curl() {
  example http.md curl sh | timeout 60 sh -e | tee curl.out
  grep -q '^{"key":"app/name","revision":[0-9]*}$' curl.out
  grep -q '^{"keys":.*{"key":"app/name","value":"Sam"' curl.out
  grep -q '^{"cluster":"redis",' curl.out
  grep -qx ok curl.out
}

has_scraped() {
  curl -fs "http://127.0.0.1:$prometheus_port/api/v1/query?query=sum(up)" | grep -q ',"1"]'
}

try_prometheus() {
  await 60 has_scraped || { curl -s "http://127.0.0.1:$prometheus_port/api/v1/targets"; cat prometheus.out; false; }
}

require "$java" keytool curl perl timeout redis-cli prometheus node npm mvn
provide_jar
make_work_folder
mkdir -p "$built"
for client in jedis lettuce node-redis; do
  fetch "$client" > "$work/fetch.log" 2>&1 || give_up "$client could not be fetched: $(tail -n 20 "$work/fetch.log")"
done

node_ids=(0)
start_secured_cluster

# Prometheus waits five seconds before it looks at its targets, so it starts first.
read -r prometheus_port <<< "$(free_ports 1)"
example monitoring.md Prometheus yaml | sed 's/scrape_interval: 15s/scrape_interval: 2s/' > prometheus.yml
prometheus --config.file=prometheus.yml --storage.tsdb.path="$work/metrics" --web.listen-address="127.0.0.1:$prometheus_port" \
  > prometheus.out 2>&1 &

TOKEN="$(add_user)"
export TOKEN

for client in redis-cli curl node-redis jedis lettuce prometheus; do
  # In the background, because the shell ignores -e in a command whose status is tested.
  "try_$client" > "$work/$client.log" 2>&1 &
  if wait $!; then
    echo "ok $client"
  else
    keeps_work=1
    echo "FAILED $client; the end of its log:"
    tail -n 15 "$work/$client.log"
  fi
done
[ -z "${keeps_work:-}" ]
