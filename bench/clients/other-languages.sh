#!/usr/bin/env bash
# Lints the Python, Go and JavaScript programs of client/examples. Then runs those that use HTTP against a
# secured cluster on loopback, through lost and delayed requests, a token rotation and a kill -9 of the leader.
#
#   bench/clients/other-languages.sh [--jar FILE]   the node; by default node/target/node.jar, built if outdated
#
# It needs client/target/kv.jar, and go, python3, mypy, flake8, node, npm and curl.
# Exit code 0: all checks passed; 1: one failed; 2: they could not run.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
me="other-languages.sh"
examples="$root/client/examples"
checks="$root/bench/clients/other-languages"
# shellcheck source=bench/clients/redis/cluster.sh
. "$root/bench/clients/redis/cluster.sh"

jar=""
while [ $# -gt 0 ]; do
  case "$1" in
    --help | -h) usage; exit 0 ;;
    --jar) [ $# -gt 1 ] || give_up "$1 needs a file"; jar="$2"; shift ;;
    *) give_up "unknown argument $1; see --help" ;;
  esac
  shift
done

require "$java" curl perl timeout go gofmt python3 mypy flake8 node npm
provide_jar
make_work_folder
export CGO_ENABLED=0 GOCACHE="$root/bench/target/go"

lint() {
  # The page shows a function of a Python program.
  awk '/^```$/ { inside = 0 } inside; /^```python$/ { inside = 1 }' "$root/docs/etcd.md" \
    | diff -u - <(sed -n '/^def store/,/^$/p' "$examples/python/report.py" | sed '$d')
  flake8 --max-line-length 120 "$examples/python" "$checks"
  mypy --strict --cache-dir "$root/bench/target/mypy" "$examples/python" "$checks"
  gofmt "$examples/go/add.go" | diff -u "$examples/go/add.go" -
  go vet "$examples/go/add.go"
  "$root/bench/console.sh" --lint-example
}

start_secured_cluster
go build -o add "$examples/go/add.go"
add_user > token
find_leader || give_up "the cluster has lost its leader"
other=$(((leader + 2) % 3))
export TENURE_TOKEN_FILE=token TENURE_CA=ca.pem
export TENURE_CLUSTER="127.0.0.1:${client_ports[follower]},127.0.0.1:${client_ports[other]}"
export TENURE_HTTP="127.0.0.1:${http_ports[leader]},127.0.0.1:${http_ports[follower]},127.0.0.1:${http_ports[other]}"
# The linters run meanwhile, because the test mostly waits for a TTL.
lint &
PYTHONPATH="$examples/python" timeout 240 python3 -B "$checks/check.py" "$examples" "${node_pids[leader]}" "${kv[@]}" \
  || { keeps_work=1; exit 1; }
wait $! || exit 1
