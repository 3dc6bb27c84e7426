#!/usr/bin/env bash
# Times each feature through each interface on three nodes, and prints the servers' CPU time beside etcd's, worst ratio
# first. It takes about 20 minutes, and needs Linux.
#
#   bench/wide.sh [--only REGEX] [--systems tenure,etcd] [--seconds S] [--node-jar FILE] [--jvm-options OPTIONS]
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"
me="wide.sh"
# shellcheck source=deploy/build.sh
. "$root/deploy/build.sh"
# shellcheck source=bench/etcd.sh
. "$root/bench/etcd.sh"
build_if_outdated node client bench || exit 2
provide_etcd
# This JVM is the client, which should leave the cores to the servers.
exec "${JAVA_HOME:+$JAVA_HOME/bin/}java" -XX:+UseSerialGC -Xmn64m -jar "$root/bench/target/bench.jar" wide "$@"
