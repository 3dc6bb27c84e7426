#!/usr/bin/env bash
# Runs the JMH benchmarks, with the GC profiler, and writes their results as JSON.
#
#   bench/benchmarks.sh [--out FILE] [JMH ARGUMENTS]    runs all, in about 15 minutes (default FILE:
#                                                       bench/target/benchmarks.json)
#   bench/benchmarks.sh Commit -p folder=DIR            runs those whose names match; DIR must be on a disk, not a tmpfs
#   bench/benchmarks.sh -f 1 -wi 1 -i 1 -w 1 -r 1       runs each for a second, as a smoke test
#   bench/benchmarks.sh -h                              lists the arguments of JMH
#
# The first benchmark that fails ends the run, unless "-foe false" is given.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"
# shellcheck source=deploy/build.sh
. "$root/deploy/build.sh"

out="$root/bench/target/benchmarks.json"
if [ "${1:-}" = "--out" ]; then
  if [ $# -lt 2 ]; then
    echo "benchmarks.sh: --out needs a file" >&2
    exit 2
  fi
  out="$2"
  shift 2
fi

jar="$root/bench/target/benchmarks.jar"
build_if_outdated benchmarks || exit 2

case " $* " in
  *" -foe "*) ;;
  *) set -- -foe true "$@" ;;
esac

java=java
if [ -n "${JAVA_HOME:-}" ] && [ -x "$JAVA_HOME/bin/java" ]; then java="$JAVA_HOME/bin/java"; fi
command -v "$java" > /dev/null || { echo "benchmarks.sh: no java found; a JDK of version 25 or newer is needed" >&2; exit 2; }
exec "$java" --sun-misc-unsafe-memory-access=allow -jar "$jar" -prof gc -rf json -rff "$out" "$@"
