#!/usr/bin/env bash
# Measures Tenure, etcd, SOFAJRaft, Aeron Cluster, Apache Ratis and ZooKeeper side by side: three processes of each on this
# machine, the same loads, synced to disk, interleaved over rounds. Prints a table and writes it, as Markdown, JSON and PNG.
#
#   bench/compare.sh [--rounds N] [--seconds S] [--warmup S]   3 rounds, windows of 10 s after 5 s of warm-up
#                    [--steady-seconds S]     windows at a steady rate; three times --seconds
#                    [--settle S]             writes before all windows, in which compilers do most of their work; 90
#                    [--systems A,B,...]      of tenure, tenure-plain, tenure-tls, aeron, jraft, etcd, ratis, ratis-eager, zookeeper; jraft-quorum, tenure-dedicated
#                    [--before FILE]          node.jar of an earlier build, measured beside this one as tenure-before
#                    [--workloads A,B,...]    of COLD, COLD1024, W1, W64, W1024, M64, O2000, O12000, O50000, R1, R64, C64, C1024, FAILOVER.
#                                             M: many clients; O: a steady rate; C: compare-and-set, of tenure, etcd and zookeeper
#                                             Large values: W_ (SET) or R_ (GET) before LETTERS4K, JSON4K, NONLATIN4K, RANDOM4K,
#                                             JSON100K or RANDOM100K. The other systems run only JSON
#                    [--no-floors]            leaves out the echo servers
#                    [--kills N]              leaders to kill per round, 2
#                    [--out DIR]              results; bench/target/results
#                    [--data DIR]             disk for the files of all nodes; bench/target. Not a tmpfs
#                    [--jvm-options OPTIONS]  of every JVM, nodes and clients, except the nodes of tenure-plain. Without it,
#                                             Tenure's nodes have the options of bin/tenure
#   bench/compare.sh --redis                  instead: Tenure's Redis port beside Redis, in four minutes; redis.md and redis.json.
#                                             3 rounds, windows of 3 s after 0.3 s, --settle 90 once; no --systems, --workloads, --kills,
#                                             --steady-seconds
#   bench/compare.sh [--redis] --help         everything else
#
# etcd and Redis are the programs of this machine's distribution: each is installed if apt-get and the right to use it are there,
# and left out by name otherwise. The other systems come from the registry that Maven uses. A system that can't be run is named
# with the reason. Exit code 0: measured; 1: bad arguments, or nothing could be measured; 2: it could not be built or started.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"
# shellcheck source=deploy/build.sh
. "$root/deploy/build.sh"
me="compare.sh"
# shellcheck source=bench/etcd.sh
. "$root/bench/etcd.sh"

wants_etcd() { # ARGUMENTS...
  while [ $# -gt 0 ]; do
    case "$1" in
      --help | -h) return 1 ;;
      --systems) case ",${2:-}," in *,etcd,*) return 0 ;; *) return 1 ;; esac ;;
      --systems=*) case ",${1#--systems=}," in *,etcd,*) return 0 ;; *) return 1 ;; esac ;;
    esac
    shift
  done
}

bench="$root/bench/target/bench.jar"
peers="$root/bench/peers/target/peers.jar"
redis=""
for argument in "$@"; do
  shift
  if [ "$argument" = --redis ]; then redis=1; else set -- "$@" "$argument"; fi
done
help=""
case " $* " in *" --help "* | *" -h "*) help=1 ;; esac
if [ -n "$help" ] && [ ! -f "$bench" ]; then
  sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p;}' "$0"
  exit 0
fi
if [ -z "$help$redis" ] && ! build_if_outdated node bench peers; then
  echo "compare.sh: the other systems could not be built; building Tenure alone" >&2
  rm -f "$peers"
fi
[ -n "$help" ] || build_if_outdated node bench || exit 2
comparison=compare
if [ -n "$redis" ]; then
  comparison=compare-redis
  if [ -z "$help" ]; then provide_redis; fi
elif wants_etcd "$@"; then
  provide_etcd
fi

java=java
if [ -n "${JAVA_HOME:-}" ] && [ -x "$JAVA_HOME/bin/java" ]; then java="$JAVA_HOME/bin/java"; fi
command -v "$java" > /dev/null || { echo "compare.sh: no java found; a JDK of version 17 or newer is needed" >&2; exit 2; }
exec "$java" -jar "$bench" "$comparison" "$@"
