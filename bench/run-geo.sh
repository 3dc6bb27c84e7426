#!/usr/bin/env bash
# Measures a multi-region cluster from clients in each region, and compares the latency with the network's round trips.
#
#   bench/run-geo.sh --local MATRIX     on this machine, behind an emulated network: gcp3 (us-east1, europe-west1,
#                                       asia-northeast1), gcp3us (us-east1, us-central1, us-west1), gcp5 (all of these),
#                                       or a file like bench/src/main/resources/io/tenure/bench/measure/geo/gcp3.matrix
#     [--with etcd]                     also measures etcd, and installs it with apt-get if that is permitted
#     [--with etcd,etcd-default]        also measures etcd with its default timing, beside the recommended one
#     [--etcd-api]                      gives Tenure the same gRPC clients as etcd, in place of its SDK
#     [--faults bulk,link]              a bulk writer on narrow links, and one cut link; give them --fault-seconds 20
#     [--bulk-mbits N]                  the bandwidth of each link during the fault bulk (default: 20)
#     [--quorum-reads]                  switches quorumReads on, measures the Redis ports too, and injects no faults
#     [--tls]                           Tenure's nodes and clients use TLS
#     [--data DIR] [--jvm-options OPTIONS]   the nodes' data directory and JVM options
#   bench/run-geo.sh --inventory FILE   on ssh hosts, with a node and a load client on each. FILE has one line per host:
#                                       id region address [ssh-destination [ssh-port]] [priority=N]. Afterwards, the
#                                       script stops the nodes and deletes its files
#     [--ssh-config FILE] [--base-port P] [--bind ADDRESS] [--dir DIR] [--jvm OPTIONS] [--runner NAME]
#                                       as in deploy/ssh/cluster.sh (defaults: port 7500, directory tenure-geo, runner
#                                       nohup)
#     [--keep]                          leaves the nodes running
#   bench/run-geo.sh --gcp              on Google Cloud machines that deploy/gcp/cluster.sh creates. They cost money
#                                       until they are deleted, which the script offers at the end
#     [--delete | --keep]               deletes or keeps the machines without asking
#     [--name NAME] [--project ID] [--regions LIST] [--zones LIST] [--machine-type TYPE] [--state DIR] [--user NAME]
#     [--disk-type TYPE] [--disk-size GB] [--base-port P] [--wait SECONDS] [--jvm OPTIONS]
#     [--network NAME] [--subnets LIST] [--image-project ID] [--image-family NAME | --image NAME]
#                                       as in deploy/gcp/cluster.sh (defaults: name tenure-geo, directory
#                                       tenure-geo-gcp)
#     [--dry-run]                       prints the commands that make, deploy and delete, and runs none
#   With --inventory or --gcp:
#     [--settings FILE]                 additional settings for every node, as in deploy/local/node0.yaml, except for
#                                       leader placement
#   In all modes:
#     [--read-leases [all|REGION,...]]  gives read leases to the nodes in these regions (all), also reads through the
#                                       Redis ports, and prints a verdict for each goal of read leases. The faults are
#                                       then holder (kill -9 of the farthest holder) and crash, unless --faults names
#                                       others
#     [--early-commit]                  switches early commit on at any distance, measures SET and INCR through the SDK
#                                       and the Redis ports and the reads that they may delay, and prints a verdict for
#                                       each goal. The fault is then crash
#     [--read-lease-prefix PREFIX]      the same measurements, with read leases for this prefix, such as config/; may be
#                                       repeated
#     [--seconds S] [--warmup S]        the length of each measurement (default: 10) and of its warm-up (default: 2)
#     [--faults A,B,...]                the leader faults: none, or any of crash, silence, stop, transfer and, with
#                                       --local, partition and cuts (default: all)
#     [--times N]                       how often each fault is injected (default: 1)
#     [--fault-seconds S] [--rate R]    the length of each fault (default: 6), and the operations per second in each
#                                       region during it (default: 200)
#     [--leader REGION]                 the leader's region (default: the one with the highest priority in the
#                                       inventory, or else the one that the cluster chooses)
#     [--out DIR]                       the directory for the results (default: bench/target/geo-NAME-DATE)
#
# The faults:
#   crash       the leader is killed with kill -9
#   silence     no packet reaches or leaves the leader's host
#   stop        the leader is stopped with SIGTERM
#   transfer    leadership is transferred to the next region
#   holder      the holder of a read lease that is farthest from the leader is killed with kill -9
#   partition   with --local: the leader's region is cut off, with its clients
#   cuts        with --local: the links that your own matrix marks are cut in one direction
#   link        with --local: the link between the leader's region and the farthest one is cut
#   bulk        with --local: a client beside the leader keeps 64 values of 100 KiB in flight on narrow links
# With read leases or early commit, --tls is unavailable, and partition, cuts and link need --etcd-api. Add --rate 50
# when you compare outages with etcd, or requests that wait for their timeout fill the client's limit of 512 in flight.
#
# The nodes have no settings for regions. The script waits until the cluster has placed its leader, and keeps it there.
# --inventory and --gcp are tested against a local sshd and a mock of gcloud, but not with a real Google Cloud account.
#
# --local takes about six minutes, and needs no root. With more than three regions, its loads are slower, so that the
# machine has the same work in total. Each node uses a loopback address from 127.0.0.2 on, which macOS must be given.
# The relays lose no packets, so they do not show how TCP reacts to loss. They carry no tunnels either, so link and cuts
# show clients that have only direct routes. A busy host wakes idle virtual cores late, which inflates all latencies.
# If the report says that its threads woke more than a millisecond late, keep the cores busy at the lowest priority:
#   for core in 1 2; do chrt --idle 0 timeout 720 sh -c 'while :; do :; done' & done
#
# Writes geo.md, geo.json, geo.png, faults.png and geo.hlog (histograms).
# Exit code 0: the measurement is complete; 1: it failed.
set -euo pipefail
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)"
# shellcheck source=deploy/build.sh
. "$root/deploy/build.sh"
me="run-geo.sh"
# shellcheck source=deploy/ssh/common.sh
. "$root/deploy/ssh/common.sh"
# shellcheck source=bench/etcd.sh
. "$root/bench/etcd.sh"

usage() { # prints the comment at the top of this file
  sed -n '2,/^set /p' "${BASH_SOURCE[0]}" | sed -n 's/^# \{0,1\}//p'
}

build() { build_if_outdated node kv bench || fail "the build failed"; }

find_java() {
  java=java
  if [ -n "${JAVA_HOME:-}" ] && [ -x "$JAVA_HOME/bin/java" ]; then java="$JAVA_HOME/bin/java"; fi
  command -v "$java" > /dev/null || fail "no java found; a JDK of version 25 or newer is needed"
}

wants_etcd() { # ARGUMENTS...
  while [ $# -gt 0 ]; do
    case "$1 ${2:-}" in "--with etcd"* | "--with=etcd"*) return 0 ;; esac
    shift
  done
  return 1
}

bench() { "$java" -jar "$root/bench/target/bench.jar" "$@"; }

# ---------------------------------------------------------------------------------------------- options

mode="${1:-}"
case "$mode" in
  --local | --inventory | --gcp) ;;
  -h | --help)
    usage
    exit 0
    ;;
  *)
    usage >&2
    fail "say where: --local MATRIX, --inventory FILE or --gcp, not '$mode'"
    ;;
esac
for argument in "$@"; do
  if [ "$argument" = --help ] || [ "$argument" = -h ]; then
    usage
    exit 0
  fi
done

if [ "$mode" = --local ]; then
  build
  find_java
  if wants_etcd "$@"; then provide_etcd; fi
  exec "$java" -jar "$root/bench/target/bench.jar" geo "$@"
fi

shift
inventory=""
if [ "$mode" = --inventory ]; then
  [ $# -ge 1 ] || fail "--inventory needs a file"
  inventory="$1"
  shift
fi
seconds=10
warmup=2
faults=default
read_leases=""
fault_seconds=6
times=1
rate=200
leader=""
out=""
base_port=7500
dir=tenure-geo
node_dir="" # the directory of deploy/ssh on the hosts; it equals $dir except on Google Cloud
runner="nohup"
keep=no
delete=no
settings=""
jvm=""
state=tenure-geo-gcp
name=tenure-geo
ssh_options=()
gcp_options=()
deploy_options=(--insecure) # the load generators use no TLS
while [ $# -gt 0 ]; do
  case "$1" in --*=*) set -- "${1%%=*}" "${1#*=}" "${@:2}" ;; esac
  case "$mode $1" in
    *" --keep")
      keep=yes
      shift
      continue
      ;;
    *" --read-leases") case "${2:---}" in --*) set -- "$1" all "${@:2}" ;; esac ;;
    *" --tls" | *" --quorum-reads" | *" --bulk-mbits") fail "$1 needs --local" ;;
    *" --early-commit")
      early_commit=yes
      shift
      continue
      ;;
    "--gcp --dry-run")
      dry_run=yes
      shift
      continue
      ;;
    "--gcp --delete")
      delete=yes
      shift
      continue
      ;;
  esac
  [ $# -ge 2 ] || fail "unknown argument, or its value is missing: $1"
  case "$mode $1" in
    *" --seconds") seconds="$2" ;;
    *" --warmup") warmup="$2" ;;
    *" --faults") faults="$2" ;;
    *" --fault-seconds") fault_seconds="$2" ;;
    *" --times") times="$2" ;;
    *" --rate") rate="$2" ;;
    *" --leader") leader="$2" ;;
    *" --read-leases") read_leases="$2" ;;
    *" --read-lease-prefix") prefix_options+=("$1=$2") ;;
    *" --out") out="$2" ;;
    *" --base-port") base_port="$2" ;;
    *" --settings") settings="$2" ;;
    *" --jvm")
      jvm="$2"
      deploy_options+=("$1" "$2")
      ;;
    "--inventory --dir") dir="$2" ;;
    "--inventory --runner") runner="$2" ;;
    "--inventory --ssh-config" | "--inventory --bind") ssh_options+=("$1" "$2") ;;
    "--gcp --state") state="$2" ;;
    "--gcp --name") name="$2" ;;
    "--gcp --project" | "--gcp --regions" | "--gcp --zones" | "--gcp --machine-type" | "--gcp --user" | "--gcp --wait" \
      | "--gcp --disk-type" | "--gcp --disk-size" | "--gcp --network" | "--gcp --subnets" | "--gcp --image" \
      | "--gcp --image-family" | "--gcp --image-project")
      gcp_options+=("$1" "$2")
      ;;
    *)
      usage >&2
      fail "unknown argument: $1"
      ;;
  esac
  shift 2
done
for value in "$seconds" "$warmup" "$rate"; do
  case "$value" in '' | *[!0-9.]* | *.*.* | .) fail "--seconds, --warmup and --rate take a number, not '$value'" ;; esac
done
number --fault-seconds "$fault_seconds" 1 600
number --times "$times" 1 100
layout=(${prefix_options[@]+"${prefix_options[@]}"}) # for the load clients and the report
if [ "${#prefix_options[@]}" -gt 0 ]; then
  [ "${#prefix_options[@]}" -le 8 ] || fail "--read-lease-prefix may be given at most 8 times"
  read_leases="${read_leases:-all}"
fi
if [ "$early_commit" = yes ]; then
  layout+=(--early-commit)
  deploy_options+=(--early-commit)
fi
case "$faults:${#layout[@]}:$read_leases" in
  none:*) faults="" ;;
  default:0:) faults=crash,silence,stop,transfer ;;
  default:0:*) faults=holder,crash ;;
  default:*) faults=crash ;;
esac
[ -z "$read_leases" ] || layout+=("--read-leases=$read_leases")
[ "${#layout[@]}" -eq 0 ] || deploy_options+=(--redis)
rate="$(awk -v rate="$rate" 'BEGIN { print rate + 0 }')"
[ "$rate" != 0 ] || fail "--rate must be greater than 0"
[ -z "$(tr , '\n' <<< "$faults" | sort | uniq -d)" ] || fail "--faults names one twice"
for value in ${faults//,/ }; do
  case "$value" in
    crash | silence | stop | transfer) ;;
    holder) [ -n "$read_leases" ] || fail "the fault holder needs --read-leases" ;;
    *) fail "--faults knows crash, silence, stop, transfer and holder on hosts, not '$value'" ;;
  esac
done
number --base-port "$base_port" 1024 55000
if [ -n "$settings" ]; then
  check_input_file file "$settings"
  deploy_options+=(--settings "$settings")
fi
[ "$keep$delete" != yesyes ] || fail "--keep and --delete exclude each other"

# shellcheck source=bench/geo-hosts.sh
. "$root/bench/geo-hosts.sh"

# ---------------------------------------------------------------------------------------------- on given hosts

ssh_cluster() { # COMMAND [OPTION...]
  local command="$1"
  shift
  "$root/deploy/ssh/cluster.sh" "$command" --inventory "$inventory" --base-port "$base_port" --cluster-id "$name" \
    --dir "$dir" --runner "$runner" ${ssh_options[@]+"${ssh_options[@]}"} "$@"
}

stop_hosts() {
  [ "$keep" = yes ] || gone="" # all nodes are removed, so none needs a restart
  tidy_up
  remove_bench
  if [ "$keep" = yes ]; then
    say "the nodes run on; this ends them: $(quoted deploy/ssh/cluster.sh remove --inventory "$inventory" --dir "$dir" \
      ${ssh_options[@]+"${ssh_options[@]}"})"
    return 0
  fi
  ssh_cluster remove --yes || say "some of it is left on the hosts, in the directory $dir"
}

on_given_hosts() {
  read_hosts
  build
  find_java
  check_plan
  results="$(mktemp -d)"
  trap stop_hosts EXIT
  ssh_cluster deploy --yes ${deploy_options[@]+"${deploy_options[@]}"}
  copy_bench
  measure
}

# ---------------------------------------------------------------------------------------------- on machines that are
# made

gcp_cluster() { # COMMAND [OPTION...]
  "$root/deploy/gcp/cluster.sh" "$@" --state "$state" --name "$name" --base-port "$base_port" \
    ${gcp_options[@]+"${gcp_options[@]}"}
}

# Deletes the machines only with the user's consent, and otherwise warns that they still cost money.
offer_to_delete() {
  tidy_up
  local by_hand
  by_hand="$(quoted deploy/gcp/cluster.sh delete --state "$state" --name "$name" ${gcp_options[@]+"${gcp_options[@]}"})"
  if [ "$delete" = yes ]; then
    gcp_cluster delete --yes || say "NOT ALL IS DELETED, and the rest costs money; again: $by_hand"
  elif [ "$keep" = no ] && [ -t 0 ]; then
    gcp_cluster delete || say "the machines are still there, and cost money; this deletes them: $by_hand"
  else
    say "the machines are still there, and cost money; this deletes them: $by_hand"
  fi
}

on_google_cloud() {
  local planned
  results="$(mktemp -d)"
  trap tidy_up EXIT
  # A dry run refuses bad options before anything is rented, and names the regions.
  planned="$(gcp_cluster deploy --dry-run ${deploy_options[@]+"${deploy_options[@]}"})"
  if [ "$dry_run" = yes ]; then
    gcp_cluster make --dry-run
    say "$planned"
    gcp_cluster delete --dry-run
    return 0
  fi
  build
  find_java
  inventory="$state/inventory"
  read -r -a regions <<< "$(sed -n 's/^node [0-9]* (\([^,]*\), .*): copying$/\1/p' <<< "$planned" | tr '\n' ' ')"
  check_plan
  regions=()
  trap offer_to_delete EXIT
  gcp_cluster make
  read_hosts
  gcp_cluster deploy --yes ${deploy_options[@]+"${deploy_options[@]}"}
  copy_bench
  measure
  remove_bench
  gcp_cluster stop
}

if [ "$mode" = --inventory ]; then
  node_dir="$dir"
  on_given_hosts
else
  node_dir=tenure
  on_google_cloud
fi
