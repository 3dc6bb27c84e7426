#!/usr/bin/env bash
# Starts a cluster, and runs Redis' own tests of strings, counters, expiry, transactions, scans, pub/sub and scripts
# through a follower. Prints the number of passed tests, each failure with its reason, and the number of tests skipped
# for each unsupported command.
#
#   bench/clients/redis-suite.sh [--verbose]      names each test, also those that passed or were left out
#                                [--units A,B]    any of type/incr, expire, multi, scan, type/string, keyspace,
#                                                 pubsub and scripting (default: all)
#                                [--source DIR]   Redis' unpacked source, of version 7.0 (default: Debian's)
#                                [--jar FILE]     the node; by default node/target/node.jar, built if outdated
#
# The script downloads the source package from this machine's Debian mirror, without root and without changing apt's
# settings or lists. It needs tclsh. bench/clients/redis/suite.tcl lists the unsupported commands, and the known
# differences with their reasons. Some tests of expiry allow only 100 ms, and may fail on a machine that is overloaded.
# Exit code 0: only known differences; 1: another test failed, and the data is kept; 2: the script could not run.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
me="redis-suite.sh"
# shellcheck source=bench/clients/redis/cluster.sh
. "$root/bench/clients/redis/cluster.sh"

jar=""
redis_source=""
verbose=0
files=(type/incr expire multi scan type/string keyspace pubsub scripting)
while [ $# -gt 0 ]; do
  case "$1" in
    --help | -h) usage; exit 0 ;;
    --verbose) verbose=1 ;;
    --units) [ -n "${2:-}" ] || give_up "$1 needs names"; IFS=, read -r -a files <<< "$2"; shift ;;
    --source) [ $# -gt 1 ] || give_up "$1 needs a directory"; redis_source="$2"; shift ;;
    --jar) [ $# -gt 1 ] || give_up "$1 needs a file"; jar="$2"; shift ;;
    *) give_up "what is $1? See --help" ;;
  esac
  shift
done

fetch_source() {
  require apt-get
  local apt="$work/apt"
  mkdir -p "$apt/lists/partial" "$apt/cache" "$apt/none" "$work/redis"
  # shellcheck disable=SC2016 # apt fills these in
  apt-get indextargets --format 'deb-src $(REPO_URI) $(RELEASE) main' "Identifier: Packages" "Origin: Debian" \
    | sort -u > "$apt/sources.list"
  [ -s "$apt/sources.list" ] || give_up "apt knows no packages of Debian; run apt-get update, or name a directory with --source"
  local options=(-q -o "Dir::Etc::SourceList=$apt/sources.list" -o "Dir::Etc::SourceParts=$apt/none"
    -o "Dir::State::Lists=$apt/lists" -o "Dir::Cache=$apt/cache")
  # One of several repositories may fail: only the download has to succeed.
  timeout 300 apt-get "${options[@]}" update > "$apt/log" 2>&1 || true
  (cd "$apt" && timeout 300 apt-get "${options[@]}" source --download-only redis >> "$apt/log" 2>&1) \
    || give_up "Debian's source package of redis can't be had; name a directory with --source. $(tail -n 5 "$apt/log")"
  tar -xf "$apt"/redis_*.orig.tar.?z -C "$work/redis" --strip-components 1
  redis_source="$work/redis"
}

require "$java" tclsh curl perl timeout
provide_jar
make_work_folder
if [ -z "$redis_source" ]; then fetch_source; fi
[ -f "$redis_source/tests/test_helper.tcl" ] || give_up "$redis_source is not Redis' source: it has no tests/test_helper.tcl"
# The timeouts are long, so that a busy machine causes no election and no error. One test stores 4 MB.
start_cluster geo 10000 "limits: {valueBytesMax: 8 MiB}"
echo "tests of Redis $(sed -n 's/.*REDIS_VERSION "\(.*\)"/\1/p' "$redis_source/src/version.h")"
timeout 1800 tclsh "$root/bench/clients/redis/suite.tcl" "$redis_source" "${plain_ports[follower]}" "$verbose" "${files[@]/#/unit/}" &
code=0
wait $! || code=$?
case "$code" in
  0) ;;
  1) keeps_work=1; exit 1 ;;
  *) give_up "the tests did not come to their end (exit code $code)" ;;
esac
