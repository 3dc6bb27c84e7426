#!/usr/bin/env bash
# Compares Tenure with another build, etcd or Aeron Cluster. It builds or fetches the systems, and starts
# `bench.jar compare`.
#
#   bench/compare.sh [--etcd-api | --wide | --recovery] [--systems A,B,...] [--rows A,B,...] [OPTION...]
#                    [--list] [--slower-max PERCENT] [--jfr]
#
# Once bench.jar is built, --help explains the rows, the method and all options. The jar of a commit stays in
# bench/target/builds. A missing etcd or etcdctl is fetched with apt-get if possible.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"
me="compare.sh"
# shellcheck source=deploy/build.sh
. "$root/deploy/build.sh"
# shellcheck source=bench/etcd.sh
. "$root/bench/etcd.sh"

fail() {
  echo "$me: $1" >&2
  exit 2
}

keep_jar_of() ( # COMMIT
  jar="$root/bench/target/builds/$1.jar"
  [ ! -f "$jar" ] || exit 0
  echo "Building $1." >&2
  work="$(mktemp -d)" || exit 1
  trap 'rm -rf "$work"' EXIT
  build_commit "$1" "$work/checkout" && mkdir -p "${jar%/*}" && mv "$work/checkout/node/target/node.jar" "$jar"
)

systems=""
peer=aeron
only_prints=no
options=()
while [ $# -gt 0 ]; do
  case "$1" in
    --systems)
      [ -n "${2:-}" ] || fail "--systems needs a list, such as tenure,etcd"
      systems="$2"
      shift
      ;;
    --systems=?*) systems="${1#*=}" ;;
    *) options+=("$1") ;;
  esac
  case "$1" in
    --etcd-api | --wide | --recovery) peer=etcd ;;
    --list) only_prints=yes ;;
    --help | -h)
      only_prints=yes
      [ -f "$root/bench/target/bench.jar" ] || exec sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p;}' "$0"
      ;;
  esac
  shift
done

build_if_outdated kv node bench || fail "the build of this checkout failed"
resolved=""
IFS=, read -ra names <<< "${systems:-tenure,$peer}"
for name in "${names[@]}"; do
  case "$only_prints,$name" in
    yes,* | no,tenure) ;;
    no,aeron) build_if_outdated peers || fail "Aeron Cluster could not be built" ;;
    no,etcd)
      provide_etcd
      if [ "$peer" = etcd ]; then provide etcdctl etcd-client; fi
      ;;
    *)
      if [ ! -d "$name" ]; then
        commit="$(git -C "$root" rev-parse --quiet --verify --short=12 "$name^{commit}")" ||
          fail "$name is not tenure, etcd, aeron, a directory or a commit of this repository"
        keep_jar_of "$commit" || fail "commit $commit could not be built"
        name="$commit"
      fi
      ;;
  esac
  resolved="$resolved${resolved:+,}$name"
done

java=java
if [ -n "${JAVA_HOME:-}" ] && [ -x "$JAVA_HOME/bin/java" ]; then java="$JAVA_HOME/bin/java"; fi
command -v "$java" > /dev/null || fail "java was not found; install a JDK of version 25 or newer"
# This JVM is the client, which should leave the cores to the servers.
exec "$java" -XX:+UseSerialGC -Xmn64m -jar "$root/bench/target/bench.jar" compare --systems "$resolved" \
  ${options[@]+"${options[@]}"}
