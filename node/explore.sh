#!/usr/bin/env bash
# Model-checks the real Raft core: explores every state that three nodes can reach within a small scope, and checks the
# invariants in each. Prints "exhausted" only if it has covered the whole scope.
#
#   node/explore.sh             2 terms, 1 write, 1 crash, any loss, reordering and duplication; takes a minute or two
#   node/explore.sh --ticks 2   also lets leases expire; does not finish within an hour
#
#   --terms N, --elections N, --commands N, --crashes N   bound the terms, election timeouts, writes and crashes
#   --duplicates N      bounds the duplicated messages (default: unlimited)
#   --ticks N           lets time advance N times
#   --lease-ticks N     sets the lease length in ticks
#   --skew 1            makes clocks as slow or fast as the drift bound allows
#   --pre-votes 1       sends pre-votes as messages, instead of granting them all
#   --slow-disk 1       makes disk writes take time
#   --quorum-reads N    allows N ReadIndex reads
#   --conditions 1      turns those reads into failed conditions of transactions (needs a tick)
#   --follower-reads 1  lets those reads arrive at followers too
#   --by-quorum 1       turns on quorumReads
#   --clock-faults 1    stops the clocks of leaders during each tick, and suspends the invariants about real time
#   --clock-faults 2    lets each tick pass on any subset of the nodes instead
#   --deadlines 1       gives the first write a TTL (needs a tick)
#   --stepped-reads N   interleaves the steps of N lease reads with those of the Raft agent and the applier
#   --strict 1          turns on strictLease
#   --distinct 1        distinguishes states that differ only in node IDs
#   --change 1|2|3      changes the voters once: from one to three, from three to one, or by replacing a node
#   --holder 1          gives node 0 a read lease, which ends after two ticks of 600 ms
#   --holder-leads 1    makes that node the first leader of a settled start
#   --pulses 1          delivers the pulses that a leader sends when replies are late; otherwise they are lost
#   --offers 1          offers each write for early commit; it counts as seen once a follower has committed it
#   --settled 1         starts with node 1 as the leader, its first entry committed, and no message in flight
#   --states N, --seconds N   stop the search early
#
# Exit code 0: nothing found; 1: an invariant was violated, and the trace is printed; 2: bad arguments; 3: out of memory
# (the explorer uses up to two thirds of the machine's).
# TENURE_SIM_CLASSES: a directory of classes that override the product's.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"
cd "$root"
# shellcheck source=deploy/build.sh
. "$root/deploy/build.sh"

jar=node/target/node.jar
build_if_outdated node tests

java=java
if [ -n "${JAVA_HOME:-}" ] && [ -x "$JAVA_HOME/bin/java" ]; then java="$JAVA_HOME/bin/java"; fi

flags=(-XX:+UseSerialGC -XX:MaxRAMPercentage=65)

if [ $# -eq 0 ]; then set -- --ticks 0; fi
classes=node/target/test-classes:node/harness/target/classes:node/target/classes:$jar
if [ -n "${TENURE_SIM_CLASSES:-}" ]; then classes=$TENURE_SIM_CLASSES:$classes; fi
exec "$java" "${flags[@]}" -cp "$classes" io.tenure.explore.Explore "$@"
