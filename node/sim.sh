#!/usr/bin/env bash
# Simulates whole clusters under random faults, and checks every invariant after every step.
#
#   node/sim.sh --seeds N [--from SEED] [--nodes N]   runs many seeds on all cores, and stops at the first failure
#   node/sim.sh --seeds N --keep-going 1              lists every seed that fails
#   node/sim.sh --seeds N --beyond-bound 1            lets clocks exceed the drift bound, which must break a lease
#   node/sim.sh --seeds N --copies 1                  adds clones of members and old copies of data directories
#   node/sim.sh --seeds N --geo-writes 1              uses early commit and read leases for prefixes in every seed
#   node/sim.sh --seeds N --etcd 1                    has clients of the etcd port in every seed
#   node/sim.sh --seeds N --lasting 1                 makes faults permanent, and checks that the cluster serves
#   node/sim.sh --seeds N --clock-faults 1            lets clocks stop and jump, which must cause a stale read
#   node/sim.sh --seeds N --pauses 1                  pauses machines with one or both clocks, and sets wall clocks
#   node/sim.sh --seeds N --quorum-reads 1            has the clocks of --clock-faults, and quorumReads on all nodes
#   node/sim.sh --seeds N --mixed-reads 1             switches quorumReads on and off at restarts, with good clocks
#   node/sim.sh --script NAME                         runs a hand-written schedule, such as figure-8
#   node/sim.sh --seed S [--nodes N] [--lines N] [--messages 1]   replays one seed, and prints its trace
#
# Exit code 0: nothing found; 1: an invariant was violated or a node failed; 2: bad arguments.
# TENURE_SIM_CLASSES: a directory of classes that override the product's.
# TENURE_SIM_JVM: one more option for the JVM. TENURE_SIM_MAIN: another class to run.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"
cd "$root"
# shellcheck source=deploy/build.sh
. "$root/deploy/build.sh"

jar=node/target/node.jar
build_if_outdated node tests

java=java
if [ -n "${JAVA_HOME:-}" ] && [ -x "$JAVA_HOME/bin/java" ]; then java="$JAVA_HOME/bin/java"; fi

# Runs create much short-lived garbage, so the young generation is large. The fuzzers look for buffer leaks.
flags=(-XX:+UseParallelGC -Xmx2g -Xmn1500m -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages -Dio.netty.leakDetection.level=disabled)
# Agrona uses internals of the JDK.
read -ra opens <<< "$(sed -n '/<test.opens>/,/<\/test.opens>/s/^ *--/--/p' pom.xml | tr '\r\n' '  ')"
flags+=("${opens[@]}")

classes=node/target/test-classes:node/harness/target/classes:node/target/classes:client/target/classes:$jar:$(cat node/target/test.classpath)
if [ -n "${TENURE_SIM_CLASSES:-}" ]; then classes=$TENURE_SIM_CLASSES:$classes; fi
if [ -n "${TENURE_SIM_JVM:-}" ]; then flags+=("$TENURE_SIM_JVM"); fi
exec "$java" "${flags[@]}" -cp "$classes" "${TENURE_SIM_MAIN:-io.tenure.sim.Simulate}" "$@"
