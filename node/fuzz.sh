#!/usr/bin/env bash
# Fuzzes the parsers of frames, files and settings, or the ports of running nodes.
#
#   node/fuzz.sh [TARGET] [--minutes M] [--keep]   fuzzes one target, or each in turn, for M minutes (default 5),
#                                                  starting from the corpus in node/src/test/resources/fuzz/;
#                                                  --keep prints the inputs that add coverage, as corpus lines
#   node/fuzz.sh ports [--frames N] [...]          sends N random and mutated frames (default 1000000) to each port
#   node/fuzz.sh --list                            lists the targets
#
# Exit code 0: nothing found; 1: an input failed, and is printed as a corpus line; 2: bad arguments.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"
cd "$root"
# shellcheck source=deploy/build.sh
. "$root/deploy/build.sh"

targets() {
  sed -n '/^public enum/,/;$/s/^ *\([A-Z_]*\)[,;]$/\1/p' node/src/test/java/io/tenure/fuzz/FuzzTarget.java |
    tr 'A-Z_' 'a-z-'
}

usage() {
  sed -n '2,/^set/s/^# \{0,1\}//p' "$0" >&2
  exit 2
}

java=java
if [ -n "${JAVA_HOME:-}" ] && [ -x "$JAVA_HOME/bin/java" ]; then java="$JAVA_HOME/bin/java"; fi

if [ "${1:-}" = ports ]; then
  shift
  build_if_outdated node end-to-end
  classes=client/end-to-end/target/test-classes:$(cat client/end-to-end/target/test.classpath)
  exec "$java" --enable-native-access=ALL-UNNAMED -cp "$classes" io.tenure.processes.fuzz.FuzzPortsCommand "$@"
fi

target=all
minutes=5
keep=false
while [ $# -gt 0 ]; do
  case "$1" in
    --list) targets; exit 0 ;;
    --keep) keep=true; shift ;;
    --minutes) [ $# -ge 2 ] || usage; minutes=$2; shift 2 ;;
    -*) usage ;;
    *) target=$1; shift ;;
  esac
done
case "$minutes" in *[!0-9.]* | '') usage ;; esac
if [ "$target" != all ] && ! targets | grep -qx -- "$target"; then
  echo "fuzz.sh: no target \"$target\"; there are: $(targets | tr '\n' ' ')" >&2
  exit 2
fi

mvn -B -q -ntp test -Dfast -pl node -am -Dtest='FuzzTest#longRunFindsNothing' -Dsurefire.failIfNoSpecifiedTests=false \
  -Dfuzz.name="$target" -Dfuzz.minutes="$minutes" -Dfuzz.keep="$keep" -Djunit.jupiter.execution.timeout.mode=disabled
