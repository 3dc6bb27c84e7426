#!/usr/bin/env bash
# Compares Tenure with etcd, SOFAJRaft, Aeron Cluster, Apache Ratis and ZooKeeper. Each runs three nodes on this
# machine, with the same loads and with fsync, in interleaved rounds. The report is written as Markdown, JSON and PNG.
#
#   bench/compare.sh [--rounds N] [--seconds S] [--systems A,B,...] [--workloads A,B,...] [--before FILE] [--out DIR]
#                    [--settle S] [--warmup S] [--kills N] [--no-floors]
#                    [--preload N] [--data DIR] [--node-disks DIR,DIR,DIR]
#   bench/compare.sh --curve load       plots latency against the offered load; --curve warmup plots a cold start
#   bench/compare.sh --etcd-api         compares Tenure's etcd port with etcd instead, through one client;
#                                       --rows A,B,... selects loads, and --jfr profiles the nodes
#   bench/compare.sh [MODE] --help      lists all options, also of --etcd-api, once bench.jar is built
#
# A missing etcd is fetched with apt-get if possible. Maven downloads the other systems. A system that cannot
# run is skipped, and the report says why.
# Exit codes: 0 on success; 1 for bad arguments, or if nothing could be measured; 2 if the build or the start failed.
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
comparison=compare-etcd
for argument in "$@"; do
  shift
  case "$argument" in
    --etcd-api) comparison=compare-etcd ;;
    *) set -- "$@" "$argument" ;;
  esac
done
help=""
case " $* " in *" --help "* | *" -h "*) help=1 ;; esac
if [ -n "$help" ] && [ ! -f "$bench" ]; then
  sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p;}' "$0"
  exit 0
fi
if [ -z "$help" ] && [ "$comparison" = compare ] && ! build_if_outdated node bench peers; then
  echo "compare.sh: the other systems could not be built; building Tenure alone" >&2
  rm -f "$peers"
fi
[ -n "$help" ] || build_if_outdated node bench || exit 2
if wants_etcd "$@"; then provide_etcd; fi
if [ -z "$help" ] && [ "$comparison" = compare-etcd ]; then provide etcdctl etcd-client; fi

java=java
if [ -n "${JAVA_HOME:-}" ] && [ -x "$JAVA_HOME/bin/java" ]; then java="$JAVA_HOME/bin/java"; fi
command -v "$java" > /dev/null || { echo "compare.sh: no java found; a JDK of version 25 or newer is needed" >&2; exit 2; }
set -- -jar "$bench" "$comparison" "$@"
# This JVM is then the client, which should leave the cores to the servers.
if [ "$comparison" = compare-etcd ]; then set -- -XX:+UseSerialGC -Xmn64m "$@"; fi
exec "$java" "$@"
