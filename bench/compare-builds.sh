#!/usr/bin/env bash
# Usage: bench/compare-builds.sh BASELINE [OPTIONS]
#
# Checks whether this checkout is slower than BASELINE, which is a commit or the directory of a checkout that is already
# built. A commit is built in a temporary directory, and this checkout is built if its jars are missing or older than
# its sources.
#
# Three nodes of each build run with the same JVM options. One load generator warms them up and measures them
# alternately. The result shows medians, quartiles and the ratio of current to baseline. A difference of up to 5% counts
# as equal. The measurement takes about 8 minutes, and needs a machine that does nothing else.
#
#   --figures A,B,...      What to measure (default: all but cost).
#                            latency    the p50 of one write at a time
#                            reads      lease reads per second, with 64 in flight
#                            writes     writes per second, with 1,024 in flight
#                            cost       CPU time and allocated bytes per SET of 100 bytes, with 1,024 in flight;
#                                       each build gets a client process with its own SDK
#                            failover   the time without a successful write after kill -9 of the leader
#   --rounds N             Measurements of each build for latency, reads and writes (default: 30).
#   --seconds S            The length of one such measurement (default: 1).
#   --cost-rounds N        Measurements of the cost of each build (default: 5).
#   --sets N               SETs in one such measurement (default: 2000000).
#   --kills N              Failovers of each build (default: 5).
#   --warmup S             Seconds of warm-up for each build (default: 48).
#   --setting LINE         A setting for the nodes of this checkout only, such as 'earlyCommit: true'. It may be
#                          repeated.
#   --jvm-options OPTIONS  Additional JVM options for all nodes.
#   --data DIR             A directory for the data and the output of the nodes, which is kept afterwards.
#
# Without --data, the nodes keep their data under TMPDIR (default: /tmp), which must be on a disk. The script deletes it
# at the end.
#
# Exit codes: 0 if no figure is worse, 1 if one is worse, 2 if the comparison could not run.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"
# shellcheck source=deploy/build.sh
. "$root/deploy/build.sh"

fail() {
  echo "compare-builds.sh: $1" >&2
  exit 2
}

# Bash handles a signal during `wait`, but not while a command runs in the foreground.
run() {
  local code=0
  "$@" &
  child=$!
  wait "$child" || code=$?
  child=""
  return "$code"
}

clean_up() {
  trap '' INT TERM HUP
  if [ -n "$child" ] && kill "$child" 2> /dev/null; then wait "$child" || true; fi
  rm -rf "$work"
}

for argument in "$@"; do
  case "${argument%%=*}" in
    --help | -h)
      sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p;}' "$0"
      exit 0
      ;;
    --figures | --rounds | --seconds | --cost-rounds | --sets | --kills | --warmup | --setting | --jvm-options | --data) ;;
    --*) fail "there is no option $argument; see --help" ;; # A typing error should not cost a build.
  esac
done
case "${1:-}" in "" | -*) fail "the first argument must be a commit or a built checkout; see --help" ;; esac
baseline="$1"
shift
commit=""
if [ -d "$baseline" ]; then
  [ -f "$baseline/node/target/node.jar" ] ||
    fail "$baseline/node/target/node.jar is missing; run 'mvn package -DskipTests' in $baseline"
else
  commit="$(git -C "$root" rev-parse --quiet --verify "$baseline^{commit}")" ||
    fail "$baseline is neither a directory nor a commit of this repository"
fi
java=java
if [ -n "${JAVA_HOME:-}" ] && [ -x "$JAVA_HOME/bin/java" ]; then java="$JAVA_HOME/bin/java"; fi
command -v "$java" > /dev/null || fail "java was not found; install a JDK of version 25 or newer"

child=""
maven_runner=run
work="$(mktemp -d "${TMPDIR:-/tmp}/tenure-compare-builds.XXXXXX")" || fail "set TMPDIR to a directory that you can write to"
trap clean_up EXIT
trap 'exit 129' HUP
trap 'exit 130' INT
trap 'exit 143' TERM

bench_jar="$root/bench/target/bench.jar"
build_if_outdated kv node bench || fail "the build of this checkout failed"
if [ -n "$commit" ]; then
  echo "Building $baseline." >&2
  baseline="$work/checkout"
  build_commit "$commit" "$baseline" || fail "commit $commit could not be built"
fi
run "$java" -XX:+UseParallelGC -Djava.io.tmpdir="$work" -jar "$bench_jar" compare-builds "$baseline/node/target/node.jar" "$@"
