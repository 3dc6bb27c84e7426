#!/usr/bin/env bash
# Runs real etcd clients against three nodes through faults, and prints a result line for each.
#
#   bench/clients/etcd.sh [CHECK...]           by default, the checks from go to locks, and the linters
#                         [--short]            only python
#                         [--release]          all checks, and the linters
#                         [--profile lan|geo]  the timing profile. The default, geo, has the slower failover
#                         [--jar FILE]         the node; by default node/target/node.jar, built if its sources are newer
#
#   go, python, javascript, jetcd
#                That library and etcdctl hold locks, lead elections, watch and write, while the leader is killed
#   secured      All of them do so with TLS and a user
#   routing      Go's client through a rolling restart, and while a follower or the leader is cut off from its peers
#   locks        Go's mutex and the server's Lock service exclude each other
#   stall        Go's client leaves a leader whose disk stalls
#   patroni      The primary is not demoted by six kinds of faults. It takes six minutes
#   kubernetes   kube-apiserver 1.25 and 1.34 write and watch, with TLS and few rights, while the leader is killed
#   kubeadm      Its preflight accepts the cluster, and kube-apiserver writes, both with kubeadm's own certificates
#   seaweedfs, vault
#                That program stores and reads data while the leader is killed
#   moving       Patroni and kube-apiserver move from a secured etcd by snapshot and back, as docs/moving.md says
#   mirror       That page's steps with make-mirror, in both directions, and with kv import
#
# Each node gets a network namespace, so the script needs Linux, and root or user namespaces. It also needs
# client/target/kv.jar, and Debian's iproute2, etcd-client, python3-etcd3 and golang-etcd-server-dev. Maven and npm
# download jetcd and etcd3 into bench/target. The checks stall, patroni, moving and mirror need root, and the last
# three Debian's patroni, python3-etcd and postgresql. micromamba downloads Kubernetes, SeaweedFS and Vault.
# Exit code 0: all checks passed; 1: one failed, and the logs are kept; 2: they could not run.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
me="etcd.sh"
programs="$root/bench/clients/etcd"
examples="$root/client/examples"
built="$root/bench/target/etcd-clients"
# shellcheck source=bench/clients/redis/cluster.sh
. "$root/bench/clients/redis/cluster.sh"
# shellcheck source=bench/etcd.sh
. "$root/bench/etcd.sh"

usual=(go python javascript jetcd secured routing locks)
all=("${usual[@]}" stall patroni kubernetes kubeadm seaweedfs vault moving mirror)
checks=()
lints=""
profile=geo
jar=""
while [ $# -gt 0 ]; do
  case "$1" in
    --help | -h) usage; exit 0 ;;
    --short) checks=(python) ;;
    --release) checks=("${all[@]}"); lints=1 ;;
    --profile) case "${2:-}" in lan | geo) profile="$2" ;; *) give_up "$1 needs lan or geo" ;; esac; shift ;;
    --jar) [ $# -gt 1 ] || give_up "$1 needs a file"; jar="$2"; shift ;;
    *) [[ " ${all[*]} " = *" $1 "* ]] || give_up "unknown argument $1; see --help"; checks+=("$1") ;;
  esac
  shift
done
if [ "${#checks[@]}" -eq 0 ]; then checks=("${usual[@]}"); lints=1; fi

runs() { # CHECK...: whether one of them will run
  local check
  for check in "$@"; do [[ " ${checks[*]} " != *" $check "* ]] || return 0; done
  return 1
}

# Debian has version 3.4 of the client, whose packages have other paths than today's.
build_go() (
  require go
  export GO111MODULE=off GOPATH=/usr/share/gocode CGO_ENABLED=0 GOCACHE="$root/bench/target/go"
  [ -d "$GOPATH/src/go.etcd.io/etcd" ] || give_up "it needs Debian's golang-etcd-server-dev"
  sed 's|etcd/client/v3|etcd/clientv3|; s|etcd/client/pkg/v3|etcd/pkg|' "$examples/go/report.go" > "$built/report.go"
  for source in "$built/report.go" "$programs/load.go"; do
    go build -o "$built/$(basename "$source" .go)" "$source"
    [ -z "$lints" ] || go vet "$source"
  done
)

build_javascript() {
  require node npm
  cp "$programs/package.json" "$examples/javascript/report.mjs" "$built"
  npm install --prefix "$built" --ignore-scripts --no-audit --no-fund --loglevel error > /dev/null
}

build_jetcd() {
  if [ ! "$built/jetcd.path" -nt "$programs/pom.xml" ]; then
    require mvn
    rm -f "$built/jetcd.path"
    mvn -B -q -f "$programs/pom.xml" dependency:build-classpath "-Dmdep.outputFile=$built/jetcd.path"
  fi
  jetcd_path="$built:$(cat "$built/jetcd.path")"
  "${java}c" "${small_jvm[@]/#/-J}" -proc:none -Xlint:all,-path -Werror -cp "$jetcd_path" -d "$built" "$programs/Report.java"
}

provide_package() { # NAME VERSION: one of conda-forge
  local folder="$built/$1-$2"
  CHECK_PACKAGES+="$folder"$'\n'
  if [ -d "$folder/bin" ]; then return; fi
  require micromamba
  micromamba create -q -y -p "$folder" -c conda-forge "$1=$2"
}

# bench/clients/other-languages.sh lints the Python example.
lint() {
  require flake8 mypy
  flake8 --max-line-length 120 "$programs"
  mypy --strict --cache-dir "$root/bench/target/mypy" "$programs"
  for source in "$examples/go/report.go" "$programs/load.go"; do gofmt "$source" | diff -u "$source" -; done
  "$root/bench/console.sh" --lint-example # It also installs tsc.
  "$root/bench/target/console/node_modules/.bin/tsc" --project "$programs"
}

require "$java" python3 etcdctl ip unshare nsenter
[ -f "$root/client/target/kv.jar" ] || give_up "there is no client/target/kv.jar; build it with mvn package"
provide_jar
mkdir -p "$built"
jetcd_path=""
CHECK_PACKAGES=""
if runs python secured; then /usr/bin/python3 -c 'import etcd3' || give_up "it needs Debian's python3-etcd3"; fi
if runs go secured routing locks stall; then build_go; fi
if runs javascript secured; then build_javascript; fi
if runs jetcd secured; then build_jetcd; fi
if runs kubernetes moving; then require openssl; provide_package kubernetes-server 1.25.3; fi
if runs kubernetes kubeadm; then provide_package kubernetes-server 1.34.3; fi
if runs kubeadm; then require openssl; fi
if runs seaweedfs; then provide_package seaweedfs 4.18; fi
if runs vault; then provide_package vault 2.0.1; fi
if runs moving mirror; then provide_etcd; require etcd etcdutl; fi
if runs patroni moving mirror; then require patroni patronictl psql ss; fi
if runs stall patroni; then require mkfs.ext4 fsfreeze; fi
if runs stall patroni moving mirror && [ "$EUID" -ne 0 ]; then
  give_up "the checks stall, patroni, moving and mirror need root"
fi
[ -z "$lints" ] || lint

make_work_folder
chmod a+x "$work" # PostgreSQL runs as the user postgres.
java_running() { printf '%q ' "$java" "${small_jvm[@]}" "$@"; }
CHECK_SERVER="$(java_running -jar "$(realpath "$jar")")"
CHECK_KV="$(java_running -jar "$root/client/target/kv.jar")"
CHECK_JETCD="$(java_running -cp "$jetcd_path" Report)"
export CHECK_SERVER CHECK_KV CHECK_JETCD CHECK_PACKAGES CHECK_PROFILE="$profile"
unset "${!ETCDCTL_@}" {http,https,all,grpc}_proxy {HTTP,HTTPS,ALL}_PROXY TENURE_{CA,CERT,KEY,TOKEN_FILE}
isolated=(unshare --net --mount)
[ "$EUID" -eq 0 ] || isolated+=(--map-root-user)
for check in "${checks[@]}"; do
  mkdir "$work/$check"
  cd "$work/$check"
  "${isolated[@]}" python3 -Bu "$programs/check.py" "$check" &
  wait $! || { keeps_work=1; echo "FAILED: $check"; }
done
[ -z "${keeps_work:-}" ]
