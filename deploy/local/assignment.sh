#!/usr/bin/env bash
# Runs the six scenarios of the assignment with five node processes and the assignment's timing (leases of 8 s,
# elections after 5 to 10 s), on free ports and in a temporary directory. It prints PASS or FAIL for each, with the
# evidence from the files.
# Usage: assignment.sh [OPTION...]. To list the options, run: java -jar bench/target/bench.jar scenarios --help
set -euo pipefail
here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
root="$(cd "$here/../.." && pwd)"
me="assignment.sh" # begins each error message
# shellcheck source=deploy/lib/common.sh
. "$here/../lib/common.sh"

java="java"
if [ -n "${JAVA_HOME:-}" ]; then java="$JAVA_HOME/bin/java"; fi
command -v "$java" > /dev/null || fail "Java was not found. Install Java 25 or later, and add it to the PATH or set JAVA_HOME."
jar="$root/bench/target/bench.jar"
[ -f "$jar" ] || fail "$jar is missing; build it with: mvn package -DskipTests"

exec "$java" -jar "$jar" scenarios "$@"
