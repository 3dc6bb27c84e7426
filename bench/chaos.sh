#!/usr/bin/env bash
# Starts a cluster, injects one fault after another under load, and verifies the clients' history and the nodes' logs.
# The load has SET, GET, a counter, a lock, transactions, deletes and compare-and-set. With --plain, it has only SET and
# GET.
#
#   bench/chaos.sh --minutes M [--nodes N] [--seed S]   the defaults are 10 minutes, 3 nodes and a random seed
#   bench/chaos.sh --read-leases                        all members hold read leases, which one more fault switches off
#                                                       and on; fails if the holders served no read
#   bench/chaos.sh --quorum-reads                       all nodes have the setting quorumReads
#   bench/chaos.sh --preallocate-log                    all nodes have the setting preallocateLog
#   bench/chaos.sh --tls                                all nodes and clients use TLS. The relays between the nodes
#                                                       decrypt it, so link faults affect no TLS record of theirs
#   bench/chaos.sh --etcd                               clients of the etcd port also read, write, watch and lock
#   bench/chaos.sh --regions gcp3 --profile geo         nodes and clients are in regions, with delays between them
#     [--early-commit]                                  fails unless a quarter of the writes is confirmed early
#     [--prefix-leases] [--binary-values]               read leases for changing prefixes, also on a learner; Base64 in
#                                                       the log
#     [--old-build DIR]                                 one node and one client are those of this built checkout of
#                                                       the previous version, which also founds the cluster
#   bench/chaos.sh --help                               lists the options for faults, clients, rates and keys
#
# The script does not need root.
# Exit code 0: no violation; 1: a violation, and the data is kept; 2: the script could not run.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"
# shellcheck source=deploy/build.sh
. "$root/deploy/build.sh"

build_if_outdated node bench || exit 2

java=java
if [ -n "${JAVA_HOME:-}" ] && [ -x "$JAVA_HOME/bin/java" ]; then java="$JAVA_HOME/bin/java"; fi
command -v "$java" > /dev/null || { echo "chaos.sh: no java found; a JDK of version 25 or newer is needed" >&2; exit 2; }
exec "$java" -jar "$root/bench/target/bench.jar" chaos "$@"
