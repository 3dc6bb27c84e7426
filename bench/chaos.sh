#!/usr/bin/env bash
# Injects one fault after the other into a cluster of processes of its own, under load, and judges what clients and logs
# tell of it. The load is SET and GET, a counter, a lock, transactions, deletes and compare-and-set; with --plain the first two.
#
#   bench/chaos.sh --minutes M [--nodes N] [--seed S]   10 minutes, 3 nodes and a random seed unless told otherwise
#   bench/chaos.sh --read-leases                        all members hold read leases and are read from, and are switched
#                                                       off and on as one more fault; fails if holders served no read
#   bench/chaos.sh --regions gcp3 --profile geo         nodes and clients are in regions, with delays between them
#     [--early-commit]                                  fails unless a quarter of the writes is confirmed early
#     [--prefix-leases] [--binary-values]               read leases for changing prefixes, also on a learner; Base64 in the log
#     [--old-build DIR]                                 one node and one client are those of this built checkout
#   bench/chaos.sh --help                               everything else: which faults, clients, pace, keys
#
# Exit code 0: nothing found; 1: a violation, and the data stays; 2: it could not run. It needs no root.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"
# shellcheck source=deploy/build.sh
. "$root/deploy/build.sh"

build_if_outdated node bench || exit 2

java=java
if [ -n "${JAVA_HOME:-}" ] && [ -x "$JAVA_HOME/bin/java" ]; then java="$JAVA_HOME/bin/java"; fi
command -v "$java" > /dev/null || { echo "chaos.sh: no java found; a JDK of version 17 or newer is needed" >&2; exit 2; }
exec "$java" -jar "$root/bench/target/bench.jar" chaos "$@"
