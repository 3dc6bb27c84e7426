# shellcheck shell=bash disable=SC2154
# The clients of bench/soak.sh. Each activity runs with set -e, connects to the node in `node`, and checks its effect.
# New keys always have a TTL, so the amount of data stays the same.

wrong_token="tenure_$(printf '%064d' 0)"

http() { # PATH [CURL_OPTION...]
  curl --noproxy '*' -fsS --max-time 30 --cacert ca.pem -H "Authorization: Bearer $token" "${@:2}" \
    "https://127.0.0.1:${http_ports[node]}$1"
}

http_as_root() { # PATH [CURL_OPTION...]
  curl --noproxy '*' -fsS --max-time 30 --cacert ca.pem --cert root.pem --key root.key "${@:2}" \
    "https://127.0.0.1:${http_ports[node]}$1"
}

redis() {
  REDISCLI_AUTH="$token" timeout 60 redis-cli -p "${plain_ports[node]}" --tls --cacert ca.pem --user alice "$@"
}

redis_load() {
  timeout 180 redis-benchmark -p "${plain_ports[node]}" --tls --cacert ca.pem --user alice -a "$token" --csv "$@"
}

kv() {
  timeout 120 "$build/deploy/bin/kv" --timeout 30s "$@"
}

kv_as_root() {
  kv --cert root.pem --key root.key "$@"
}

exits_with() { # CODE COMMAND...
  local code=0
  "${@:2}" || code=$?
  [ "$code" -eq "$1" ]
}

# Starts a client that writes to client.out, and that is killed without warning when the activity ends.
start_doomed_client() { # COMMAND...
  : > client.out
  "$@" >> client.out &
  doomed=$!
  trap 'kill -9 "$doomed"' EXIT
}

await_output() { # TEXT
  await 30 grep -q "$1" client.out
}

http_keys() {
  local key="app/http/$round-$RANDOM"
  http "/keys/$key?ttlMillis=30000" -X PUT -d "$key"
  [ "$(http "/keys/$key?raw")" = "$key" ]
  http "/keys?prefix=app/http/" | grep -c "$key"
}

http_watch() { # It sees a key expire, and then vanishes.
  local key="app/watched/$round-$RANDOM"
  start_doomed_client curl --noproxy '*' -fsSN --cacert ca.pem -H "Authorization: Bearer $token" \
    "https://127.0.0.1:${http_ports[node]}/watch?key=$key&list"
  await_output position
  http "/keys/$key?ttlMillis=100" -X PUT -d 1
  await_output '"deleted":true'
}

http_vanish() { # It gives up in the middle of a request body.
  exits_with 28 http /keys/app/partial -X PUT -H 'Content-Length: 500000' -d start --max-time 0.5
}

metrics() {
  http_as_root /metrics | grep '^tenure_server_term'
  http_as_root /cluster | grep -c members
}

redis_keys() { # It uses the cluster port, which redirects to the leader.
  [ "$(redis -c -p "${cluster_ports[node]}" incr app/counter)" -gt 0 ]
  printf '%s\n' "watch app/a" multi "set app/a round$round" "get app/a" exec "scan 0 match app/*" | redis | grep -x "round$round"
}

redis_ttls() {
  redis_load -c 2 -P 50 -n 500 -r 1000000000 set "app/ttl/$round-__rand_int__" value px 5000
}

redis_lock() {
  local key="app/lock/$round-$RANDOM"
  local unlock="if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) else return 0 end"
  [ "$(printf '%s\n' "set $key "{me,other}" nx px 30000" "eval \"$unlock\" 1 $key me" | redis)" = $'OK\n\n1' ]
}

redis_lua() { # The new scripts fill a node's cache of 1,000 within seven rounds.
  [ "$(redis eval "return redis.call('incrby', KEYS[1], 2)" 1 app/lua)" -gt 0 ]
  [ "$(seq -f "eval 'return %g -- $round-$RANDOM' 0" 50 | redis)" = "$(seq 50)" ]
}

redis_vanish() { # One client leaves in the middle of a transaction, and another while it is subscribed.
  local channel="app/channel/$round-$RANDOM"
  start_doomed_client redis-cli -p "${plain_ports[node]}" --tls --cacert ca.pem --cert root.pem --key root.key \
    subscribe "$channel" "__keyspace@0__:$channel"
  await_output keyspace
  printf '%s\n' "publish $channel hello" "watch $channel" multi "set $channel 1" | redis | grep QUEUED
  await_output hello
}

wrong_passwords() {
  local token="$wrong_token"
  redis ping 2>&1 | grep WRONGPASS
  [ "$(http /keys/app/a -w '%{http_code}')" = 401 ]
}

kv_keys() {
  printf '%s\n' "set app/kv/$round round$round --ttl 60s" "get app/kv/$round" "txn add app/moves 1 get app/a" \
    "scan app/kv/" "watch app/kv/ --list --for 1s" | kv --token-file token shell | grep -x "round$round"
}

kv_lock() {
  [ "$(kv --token-file token lock "app/lock/$round" -- printenv TENURE_FENCING_TOKEN)" -gt 0 ]
}

kv_vanish() { # It leaves a session and a watch behind.
  printf '%s\n' "add app/moves" "watch app/kv/ --list --for 60s" > commands
  start_doomed_client sh -c 'exec "$@" < commands' sh "$build/deploy/bin/kv" --timeout 30s --token-file token shell
  await_output SYNCED
}

kv_wrong_token() {
  echo "$wrong_token" > wrong-token
  exits_with 5 kv --token-file wrong-token get app/a
}

backup() {
  kv_as_root backup --dir backups --keep 2
}

large_values() { # It writes 50 MB to 200 keys, and reads some of them.
  head -c 37500 /dev/urandom | base64 -w 0 | redis_load -c 8 -n 1000 -r 200 -x set app/large/__rand_int__
  redis_load -c 8 -n 200 -r 200 get app/large/__rand_int__
}

transfer() {
  await 30 find_leader
  http_as_root /cluster/transfer -H 'Content-Type: application/json' -d "{\"to\": $follower}"
  await 10 says_yes "$follower" /leader
}
