#!/usr/bin/env bash
# Prints what has changed between two runs of bench/benchmarks.sh, as a table in Markdown.
#
#   bench/benchmarks-compare.sh BEFORE.json AFTER.json
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"
# shellcheck source=deploy/build.sh
. "$root/deploy/build.sh"

jar="$root/bench/target/bench.jar"
build_if_outdated bench || exit 2

java=java
if [ -n "${JAVA_HOME:-}" ] && [ -x "$JAVA_HOME/bin/java" ]; then java="$JAVA_HOME/bin/java"; fi
command -v "$java" > /dev/null || { echo "benchmarks-compare.sh: no java found; a JDK of version 25 or newer is needed" >&2; exit 2; }
exec "$java" -jar "$jar" benchmarks-compare "$@"
