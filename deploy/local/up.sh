#!/usr/bin/env bash
# Starts a cluster on this machine. Run it with --help for the options. It runs on bash 3.2 and later.
set -euo pipefail
here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
root="$(cd "$here/../.." && pwd)"
me="up.sh"
# shellcheck source=deploy/lib/common.sh
. "$here/../lib/common.sh"
# shellcheck source=deploy/local/changes.sh
. "$here/changes.sh"
# shellcheck source=deploy/local/running.sh
. "$here/running.sh"
# shellcheck source=deploy/local/settings.sh
. "$here/settings.sh"
# shellcheck source=deploy/lib/jvm-options.sh
. "$here/../lib/jvm-options.sh"
# shellcheck source=deploy/build.sh
. "$root/deploy/build.sh"

usage() {
  cat << 'END'
usage: up.sh [--nodes N] [--data DIR] [--base-port P] [--profile NAME] [--secure] [--wait SECONDS] [--detach]
             [--no-etcd] [--early-commit] [--quorum-reads] [--preallocate-log] [--read-lease-prefix PREFIX]
       up.sh COMMAND [--data DIR] [--wait SECONDS] [--yes]
Without a command, the script starts the cluster. If some of its nodes are running, it starts the others in the background.
The commands change a running cluster, and are safe to repeat:
  upgrade               restarts the nodes with the current build, one at a time, the leader last, and only while all are healthy
  add-node ID...        starts new nodes and makes them voters; a new ID must be above all earlier ones
  remove-node ID...     removes members, stops them and deletes their data; asks for confirmation
  replace-node OLD NEW  does both in one step

  --nodes N       the number of nodes, from 1 to 9 (default: 3, or as many as the commands above have left)
  --data DIR      the cluster's data directory (default: ./assignment)
  --base-port P   node N uses port P+200+N for clients and P+100+N for peers (default: 7000); if they are free, it also
                  uses P+260+N for Redis, P+270+N for Redis Cluster, P+280+N for HTTP and P+290+N for etcd's clients.
                  With the default, the first node has etcd's usual port 2379 instead.
  --profile NAME  the timing profile: auto, lan, geo or assignment (default: auto)
  --secure        use TLS and authentication on all ports; creates certificates in DIR/certs, and DIR/env.sh, which you source to
                  connect as root. The directory stays secured from then on, even without this option.
  --no-etcd       leave the port for etcd's clients closed
  --etcd          give the first node port 2379 if that is free, with any --base-port, and otherwise its own etcd port
                  With upgrade, these two options close or open the port of a running cluster.
  --early-commit  let followers confirm writes to nearby clients; see docs/regions.md
  --quorum-reads  have a majority confirm reads, so that no clock can make them stale; see docs/guarantees.md#quorum-reads
                  With upgrade, this option and --no-quorum-reads change a running cluster.
  --preallocate-log
                  pad logs.txt for faster commits; see docs/production-checklist.md#preallocate-the-log
                  With upgrade, this option and --no-preallocate-log change a running cluster.
  --read-lease-prefix PREFIX
                  give every node a read lease for the keys with this prefix; may be repeated
  --wait SECONDS  how long to wait for a healthy cluster (default: 300); a start that takes longer stops the nodes
  --detach        leave the nodes running and return; down.sh stops them
  --yes           do not ask for confirmation
The script builds the jars first if one is missing or older than its sources. The heaps of all nodes together use up to a quarter
of the machine's memory (deploy/jvm.options). TENURE_JAVA_OPTS or JAVA_OPTS adds JVM options; for example, -Xmx1g gives each node 1 GiB.
END
}

nodes=3
data=assignment
base=7000
wait_seconds=300
secure=no
etcd=yes
detach=no
yes=no
change=()

command=start
case "${1:-}" in
  upgrade | add-node | remove-node | replace-node)
    command="$1"
    shift
    ;;
esac

read_arguments "--nodes --data --base-port=base --profile --wait=wait_seconds --read-lease-prefix" \
  "--early-commit --quorum-reads --no-quorum-reads --preallocate-log --no-preallocate-log --secure --etcd --no-etcd --detach --yes" "$@"
[[ "$command" != *-node ]] || read_change "$command" ${change[@]+"${change[@]}"}
for option in nodes base wait_seconds; do # leading zeros are allowed
  if [[ "${!option}" =~ ^0+([0-9]+)$ ]]; then printf -v "$option" %s "${BASH_REMATCH[1]}"; fi
done
number --nodes "$nodes" 1 9
number --base-port "$base" 1024 65000
number --wait "$wait_seconds" 1 86400
check_profile
[ -n "$data" ] || fail "--data must name a directory"
check_path --data "$data"
if [ -e "$data" ] && [ ! -d "$data" ]; then fail "--data $data is a file, not a directory"; fi

pid_of() { read_small_file "$data/node_$1.pid" || true; } # ID

running_ids() {
  local file
  for file in "$data"/node_*.pid; do
    if is_node "$(read_small_file "$file")" "$(id_of "$file")"; then say "$(id_of "$file")"; fi
  done | in_order
}

is_being_changed() {
  local pid
  pid="$(read_small_file "$data/change.pid")" || return 1
  [[ "$pid" =~ ^[0-9]+$ && "$(command_of "$pid")" = *up.sh* ]]
}

recorded_members() {
  local directory directories=()
  for directory in "$data"/logs_node_*; do
    case "${directory##*/logs_node_}" in '' | *[!0-9]*) continue ;; esac # a directory that was renamed
    directories+=("${directory/#-/./-}")
  done
  [ "${#directories[@]}" -eq 0 ] || read_records "$node_jar" "" "${directories[@]}" \
    || fail "could not read the members from $data, so no node was changed"
}

# Prints the members, without those that someone has added by hand and that keep their data elsewhere.
local_members() {
  local id
  for id in $(members_in <<< "$records"); do
    if [ -e "$data/logs_node_$id" ] || [ "$has_changed" = no ]; then say "$id"; fi
  done | in_order
}

[[ "$command" != start || -z "$(running_ids)" ]] || command=resume
if [ "$command" != start ]; then
  [ "$command" = resume ] || ! was_given --nodes \
    || fail "--nodes is not an option of $command; the commands add-node and remove-node change the size"
  read_running_options
  claim_cluster
fi
check_layout_options

java="$(java_command)" || fail "Java was not found. Install Java 25 or later, and add it to the PATH or set JAVA_HOME."
node_jar="$root/node/target/node.jar"
kv_jar="$root/client/target/kv.jar"
build_if_outdated node kv || fail "the build failed"

records="$(recorded_members)" || exit 1
has_changed=no
[ -z "$(newest_change_in <<< "$records")" ] || has_changed=yes
ids=()
if [ "$command" != start ]; then
  [ -n "$(local_members)" ] || fail "the nodes in $data have not formed a cluster yet"
  read -r -a ids <<< "$(local_members) $(ids_except "$adding" "$(local_members)")"
  adopt --nodes nodes "${#ids[@]}"
elif [ "$has_changed" = yes ] && { ! was_given --nodes || [ "$nodes" -eq "$(count_of "$(local_members)")" ]; }; then
  read -r -a ids <<< "$(local_members)"
  [ "${#ids[@]}" -gt 0 ] || fail "no member of the cluster has its data in $data"
else
  for ((id = 0; id < nodes; id++)); do ids+=("$id"); done
  say "$records" | check_members "${ids[*]}" "--nodes $nodes" "--nodes COUNT, or start a new cluster in another directory with --data"
fi
nodes="${#ids[@]}"
read_security

# ---------------------------------------------------------------------------------------------- tools

local_jvm_options "$here/../jvm.options" "${JAVA_OPTS:-} ${TENURE_JAVA_OPTS:-}" "$nodes"
read -r -a node_jvm <<< "$jvm_options"
command_jvm_options "$here/../jvm.options" ""
read -r -a kv_jvm <<< "$jvm_options"
# Only with this flag does Netty access memory through sun.misc.Unsafe, as it does under the launcher.
node_jvm+=(--sun-misc-unsafe-memory-access=allow)
major="$(java_major "$java")"
[ "${major:-25}" -ge 25 ] || fail "$java is Java $major, but Tenure needs Java 25 or later"
said="$("$java" "${node_jvm[@]}" -version 2>&1)" || fail "$java does not start with the options ${node_jvm[*]}
  TENURE_JAVA_OPTS is '${TENURE_JAVA_OPTS:-}', JAVA_OPTS '${JAVA_OPTS:-}', JAVA_TOOL_OPTIONS '${JAVA_TOOL_OPTIONS:-}', JDK_JAVA_OPTIONS '${JDK_JAVA_OPTIONS:-}'
$(printf '%s\n' "$said" | sed 's/^/  java: /')"
kv=("$java" "${kv_jvm[@]}" -jar "$kv_jar")

# ---------------------------------------------------------------------------------------------- addresses

mkdir -p "$data"
addresses_of() { # IDS: in the form that kv --cluster accepts
  local id list=""
  for id in $1; do list="$list${list:+,}127.0.0.1:$(client_port "$id" "$base")"; done
  printf '%s' "$list"
}
cluster="$(addresses_of "${ids[*]}")"

# The default cluster runs from the sample settings.
conf_folder="$data"
if [ "${ids[*]} $base $data $secure$(layout_settings)" = "0 1 2 7000 assignment no" ] && ! was_given --etcd \
  && [[ "$command" = start || "$running_folder" = "$here" ]]; then
  conf_folder="$here"
fi

# ---------------------------------------------------------------------------------------------- nodes

taken() { (exec 3<> "/dev/tcp/127.0.0.1/$1") 2> /dev/null; }

refuse_taken_ports() { # ID
  local port
  for port in $(ports_of "$1" "$base" no no); do
    if taken "$port"; then
      fail "port $port is in use by another program. Stop that program, or choose other ports with --base-port."
    fi
  done
}

# The nodes run from a copy, because the next build would overwrite the jar while they load classes from it.
install_jar() {
  cp "$node_jar" "$data/node.jar.new"
  mv -f "$data/node.jar.new" "$data/node.jar"
}

pids=() # of the nodes that this script has launched, by ID
launch() { # ID
  # shellcheck disable=SC2046 # one word per argument
  launch_node "$data" "$1" "$java" "${node_jvm[@]}" -jar "$data/node.jar" $(join_arguments "$data" "$1") --conf "$conf_folder/node$1.yaml"
  pids[$1]="$!"
}

last_lines() { # ID
  printf 'The last lines of %s:\n' "$data/node_$1.out"
  tail -n 10 "$data/node_$1.out" | sed 's/^/  /'
}

check_alive() { # ID...
  local id
  for id in "$@"; do
    is_alive "${pids[id]}" || fail "node $id exited during startup.
$(last_lines "$id")"
  done
}

await_port() { # ID DEADLINE
  until ! is_joining "$data" "$1" "$data" && taken "$(client_port "$1" "$base")"; do
    check_alive "$1"
    [ "$SECONDS" -lt "$2" ] || return 1
    sleep 0.1
  done
}

# This reads the nodes' logs instead of trying ports. An open port may belong to another program, and the user may have
# changed the settings.
listeners() { # SETTING: prints HOST:PORT of each node that has this listener
  for id in "${ids[@]}"; do
    sed -n "s/.* listens on \([^ ]*\) ($1).*/\1/p" "$data/node_$id.out"
  done
}
listener() { listeners "$1" | sed -n 1p; } # SETTING

print_hints() {
  local id address host redis_cli=redis-cli curl="curl " scheme=http etcdctl_options=""
  for id in "${ids[@]}"; do
    sed -n "s/^[^ ]* WARN .*Listeners: /$me: warning: node $id: /p" "$data/node_$id.out" >&2
  done
  if [ "$secure" = yes ]; then
    scheme=https
    etcdctl_options=" $certificate_options"
    redis_cli="redis-cli --tls $certificate_options"
    curl="curl $certificate_options https://"
    say "The cluster is secured. Set the credentials of root in each shell that runs a client."
    say "Set the credentials: . $(quoted "$(absolute "$data")/env.sh")"
    say "With kv:             $(quoted "$root/deploy/bin/kv" --cluster "$cluster" status)"
  fi
  address="$(listener redis.port)"
  if [ -n "$address" ]; then
    host="-h ${address%:*} "
    say "With Redis clients:  $redis_cli ${host#-h 127.0.0.1 }-p ${address##*:} set name1 Sam"
  fi
  address="$(listener http.port)"
  if [ -n "$address" ]; then
    say "Over HTTP:           $curl$address/keys/name1"
    say "In a browser:        $scheme://$address/ui/"
  fi
  address="$(listeners etcd.port | paste -s -d , -)"
  [ -z "$address" ] || say "With etcd's clients: etcdctl --endpoints $address$etcdctl_options put name1 Sam"
  if [[ "$address" = *":$usual_etcd_port,"* ]]; then
    say "                     One node has etcd's usual port $usual_etcd_port in place of its own, so --endpoints is optional."
  fi
}

prepare_etcd

if [ "$command" != start ]; then
  set_credentials
  # A node that comes back runs the same version as the others.
  [[ "$command" = resume && -f "$data/node.jar" ]] || install_jar
  case "$command" in
    resume) start_missing ;;
    upgrade) upgrade ;;
    *) change_nodes ;;
  esac
  exit 0
fi

# ---------------------------------------------------------------------------------------------- start

id="$(running_ids)" # another up.sh may have started them during the build
[ -z "$id" ] || fail "node ${id%% *} has been started in $data meanwhile. Run this command again."
rm -f "$data"/node_*.pid
for id in "${ids[@]}"; do refuse_taken_ports "$id"; done
[ "$secure" = no ] || create_certificates
set_credentials
install_jar

launched=no
settled=no # whether the nodes are to outlive this script

stop_all() {
  local pid signal=TERM tenths=0
  # This uses the shell's job list and repeats the signal, because a process that has just been forked does not look
  # like a node yet, and can lose a signal.
  for pid in $(jobs -p); do
    while is_alive "$pid"; do
      [ "$tenths" -lt "$end_tenths_max" ] || signal=KILL
      # shellcheck disable=SC2046 # one word per process
      kill -"$signal" "$pid" $(jobs -pr) 2> /dev/null
      kill -CONT "$pid" 2> /dev/null # a paused process cannot exit
      sleep 0.1
      tenths=$((tenths + 1))
    done
  done
  # Another up.sh may have restarted nodes meanwhile.
  for id in $(running_ids); do end_node "$(pid_of "$id")" "$id"; done
  rm -f "$data"/node_*.pid
}

# However this script exits, it leaves no node running that it has not reported to the user.
leave() { # EXIT_CODE
  trap '' INT TERM HUP
  trap - EXIT
  set +e # the nodes must stop even if printing fails, for example on a full disk
  if [ "$settled" = no ] && [ "$launched" = yes ]; then
    [ "$1" -eq 0 ] || printf '%s: stopping the nodes\n' "$me" >&2
    stop_all
  fi
  exit "$1"
}
trap 'leave $?' EXIT
trap 'say ""; say "Stopping ..."; leave 1' INT TERM HUP

for id in "${ids[@]}"; do
  write_conf "$id"
  launched=yes
  launch "$id"
done

# ---------------------------------------------------------------------------------------------- wait for a leader

is_up() { # TABLE
  check_alive "${ids[@]}"
  shows_healthy "$1"
}

# Each status request starts a JVM, so wait for the ports first.
deadline=$((SECONDS + wait_seconds))
for id in "${ids[@]}"; do await_port "$id" "$deadline" || break; done
if ! await_status "$deadline" is_up "${kv[@]}" --cluster "$cluster"; then
  {
    printf '%s: no healthy cluster after %s s. On a busy machine, or with much data, allow more with --wait.\n' "$me" "$wait_seconds"
    say "$table"
    for id in "${ids[@]}"; do last_lines "$id"; done
  } >&2
  exit 1
fi
say "$table"
if [ "$has_changed" = yes ]; then update_members "$(generated_addresses)"; fi
grant_read_leases "${ids[*]}"
await_etcd_ports "${ids[*]}"
print_hints

if [ "$detach" = yes ]; then
  settled=yes
  say "Running in the background. To stop the cluster, run: deploy/local/down.sh --data $(printf %q "$data")"
  exit 0
fi

# ---------------------------------------------------------------------------------------------- stay

say "The cluster is running. Press Ctrl-C to stop it."
trap 'say ""; say "Stopping ..."; leave 0' INT TERM HUP
while [ "${#pids[@]}" -gt 0 ] || is_being_changed || [ -n "$(running_ids)" ]; do
  # An interrupted wait runs the trap at once; an interrupted sleep would not.
  sleep 1 &
  wait $! || true
  for id in ${pids[@]+"${!pids[@]}"}; do
    ! is_alive "${pids[id]}" || continue
    code=0
    wait "${pids[id]}" || code=$?
    if [ "$(pid_of "$id")" = "${pids[id]}" ] && ! is_being_changed; then
      say "Node $id exited with code $code."
      last_lines "$id"
      rm -f "$data/node_$id.pid"
    fi
    unset "pids[id]"
  done
done
fail "all nodes have exited"
