#!/usr/bin/env bash
# Sends generated calls through all interfaces of real nodes, and compares the results with the model.
#
#   client/end-to-end/generate.sh --seeds N [--from SEED]   runs many seeds, and stops at the first failure
#   client/end-to-end/generate.sh --seed SEED               runs one seed
#
# --steps N sets the calls of a seed (default 400). --only REGEX chooses calls by name, beside a few that write keys.
# --shrink-seconds N limits the search for a shorter failure (default 60). --keep-going 1 reports every seed that fails.
# --threads N sets how many seeds run at once (default 3).
# --complete 1 runs up to 20 more seeds, and fails unless each call of the product has had a successful result.
#
# Exit code 0: all seeds have passed; 1: one has failed, and its commands are printed; 2: bad arguments.
# TENURE_GENERATE_JVM: a -javaagent option for the JVM that runs the nodes.
set -euo pipefail
if [ "${1:-}" = --help ] || [ "${1:-}" = -h ]; then
  sed -n '2,/^set /s/^# \{0,1\}//p' "${BASH_SOURCE[0]}"
  exit 0
fi
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
cd "$root"
# shellcheck source=deploy/build.sh
. "$root/deploy/build.sh"

java=java
if [ -n "${JAVA_HOME:-}" ] && [ -x "$JAVA_HOME/bin/java" ]; then java="$JAVA_HOME/bin/java"; fi

build_if_outdated node end-to-end
classes=client/end-to-end/target/test-classes:$(cat client/end-to-end/target/test.classpath)
exec "$java" ${TENURE_GENERATE_JVM:+"$TENURE_GENERATE_JVM"} -cp "$classes" io.tenure.generated.Generate "$@"
