#!/usr/bin/env bash
# Runs a cluster on hosts that you can reach with ssh. Run it with --help for the options. It runs on bash 3.2 and
# later.
set -euo pipefail
here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
root="$(cd "$here/../.." && pwd)"
me="deploy/ssh/cluster.sh"
# shellcheck source=deploy/ssh/common.sh
. "$here/common.sh"
# shellcheck source=deploy/ssh/members.sh
. "$here/members.sh"
# shellcheck source=deploy/ssh/security.sh
. "$here/security.sh"
# shellcheck source=deploy/ssh/kv.sh
. "$here/kv.sh"
# shellcheck source=deploy/ssh/redeploy.sh
. "$here/redeploy.sh"
# shellcheck source=deploy/ssh/restore.sh
. "$here/restore.sh"
# shellcheck source=deploy/ssh/recover.sh
. "$here/recover.sh"
# shellcheck source=deploy/ssh/backups.sh
. "$here/backups.sh"
# shellcheck source=deploy/lib/jvm-options.sh
. "$here/../lib/jvm-options.sh"

usage() {
  cat << 'END'
usage: deploy/ssh/cluster.sh COMMAND --inventory FILE [options]
  deploy   copies the jars and settings, starts the nodes, and waits for a leader. The first deployment founds the cluster,
           with TLS and authentication on all ports. Running nodes restart as in an upgrade.
           To restart them all at once, run stop first. It shows the settings that change, and asks first on a terminal.
  upgrade  copies the jars, and keeps the settings and JVM options that the nodes have. It restarts one node at a time, the
           leader last, and only while all nodes are healthy and have caught up.
  check    prints the status table; exits with 1 if a node does not respond or there is no leader
  start    starts all nodes
  stop     stops all nodes
  remove   stops the nodes and deletes their files on the hosts, including all data; asks for confirmation
  kv       runs kv on one of the hosts, as root, with the arguments after --, as in: kv --inventory FILE -- user list
           kv -- backup FILE saves a backup on this machine.
  renew-certs
           issues new certificates for the nodes, root and monitor, and installs those of the nodes without a restart
  schedule-backups
           installs a systemd timer that saves a backup in /var/lib/tenure-backups on every host each day
  recover  after the majority is lost for good: creates a full cluster with a new --cluster-id from the best survivor's data
           First put new hosts into the lines of the lost ones. It needs the options of the last deploy, asks for
           confirmation, and is safe to repeat.
These commands change the members of a running cluster, and are safe to repeat. A new node needs a line in the inventory, an ID
above all earlier ones, and the options of the last deploy. Delete the line of a removed node afterwards.
  add-node ID...        installs new nodes, waits until they have caught up, and makes them voters
  remove-node ID...     removes members, stops them and deletes their data; asks for confirmation
  replace-node OLD NEW  does both in one step; the old host may be lost

  --inventory FILE   one line per node: id region address [ssh-destination [ssh-port]] [priority=N]; # begins a comment
  --insecure         for the first deploy: use no passwords and no encryption. The cluster stays so, even without this option.
  --secure           for deploy: secure a cluster that has no TLS. A running one needs three such deployments, and each says
                     what to do next.
  --restore FILE     for deploy: start a new cluster, on hosts without data, from this backup; needs a new --cluster-id
  --certs DIR        the directory on this machine for the CA and all certificates (default: FILE.certs, next to the inventory)
  --ssh-config FILE  the ssh configuration (default: the file ssh_config next to the inventory, if it exists)
  --base-port P      node N uses port P+200+N for clients and P+100+N for peers (default: 7000)
  --cluster-id NAME  the name of the cluster (default: tenure)
  --profile NAME     the timing profile: auto, lan, geo or assignment (default: auto, with which the cluster chooses)
  --bind ADDRESS     the address to listen on, if it differs from the one in the inventory; 0.0.0.0 means all interfaces
  --redis            open port P+260+N for Redis clients and P+270+N for Redis Cluster clients
  --http             open port P+280+N for the HTTP API, metrics and health checks
  --etcd             open port P+290+N for etcd's clients
  --early-commit, --no-early-commit
                     always or never let followers confirm writes to nearby clients (default: the cluster chooses)
  --quorum-reads     have a majority confirm reads, for hosts that may be suspended together; see
                     docs/guarantees.md#quorum-reads. Later deployments must repeat it, or give --no-quorum-reads.
  --preallocate-log  pad logs.txt for faster commits; see docs/production-checklist.md#preallocate-the-log
                     A later deployment without it, or with --no-preallocate-log, turns it off.
  --read-lease-prefix PREFIX
                     give every node a read lease for the keys with this prefix; may be repeated
  --settings FILE    additional settings for every node; see deploy/local/node0.yaml
  --jvm OPTIONS      JVM options that replace all of deploy/jvm.options; to set only the heap, append -Xmx to that file
                     (by default, the nodes on a host share a heap of 40% of its memory)
  --runner NAME      auto, systemd or nohup (default: auto, which uses systemd on a host that has it and allows root access)
  --dir DIR          the directory on the hosts (default: tenure, in the user's home directory)
  --wait SECONDS     how long to wait for a healthy cluster at each step (default: 90)
  --without ID       for upgrade, renew-certs and recover: leave out this node, whose host is lost; may be repeated
  --keep N           for schedule-backups: how many backups each host keeps (default: 7); 0 removes the timers
  --node-jar FILE    for upgrade: install this node.jar instead of the one of this build, to roll back to an older version
  --yes              do not ask for confirmation
  --dry-run          print the commands without running them
The hosts need bash, tar and Java 25 or later. To create certificates, this machine needs Java too.
With --insecure, anyone who can connect may do everything, so keep all ports on a private network.
END
}

command="${1:-}"
change=()
kv_arguments=()
case "$command" in
  deploy | upgrade | check | start | stop | remove | kv | renew-certs | schedule-backups | recover | add-node | remove-node | replace-node) shift ;;
  -h | --help)
    usage
    exit 0
    ;;
  *)
    usage >&2
    fail "the command must be deploy, upgrade, check, start, stop, remove, kv, renew-certs, schedule-backups, recover, add-node, remove-node or replace-node, not '$command'"
    ;;
esac

inventory=""
ssh_config=""
base_port=7000
cluster_id=tenure
bind=""
settings=""
jvm=""
runner=auto
dir=tenure
secure=no
insecure=no
certs=""
restore=""
node_jar=""
staging=""
redis=no
http=no
etcd=no
wait_seconds=90
keep=7
without=""
yes=no

add_without() { # ID
  number --without "$1" 0 9999
  without="$without${without:+ }$1"
}
read_arguments "--inventory --ssh-config --base-port --cluster-id --profile --bind --settings --jvm --runner --dir --certs
  --wait=wait_seconds --without --read-lease-prefix --restore --node-jar --keep" \
  "--early-commit --no-early-commit --quorum-reads --no-quorum-reads --preallocate-log --no-preallocate-log --yes --secure --insecure
  --redis --http --etcd --dry-run --" "$@"
read_early_commit
[[ "$command" != *-node ]] || read_change "$command" ${change[@]+"${change[@]}"}
[ "$command" != kv ] || [ "${#kv_arguments[@]}" -gt 0 ] || fail "kv needs its arguments after --, as in: kv -- user list"

[ -n "$inventory" ] || fail "--inventory FILE is missing"
[[ "$insecure" = no || "$command" = deploy ]] || fail "--insecure is only for deploy"
[[ "$insecure" = no || "$secure" = no ]] || fail "--secure and --insecure exclude each other"
number --base-port "$base_port" 1024 55000
number --wait "$wait_seconds" 1 86400
if [ "$command" = upgrade ]; then
  for option in --profile --bind --redis --http --etcd --settings --jvm --runner --early-commit --quorum-reads --preallocate-log; do
    ! was_given "$option" || fail "upgrade keeps the settings that the nodes have; to change $option, use deploy"
  done
elif [[ -n "$without" && "$command" != renew-certs && "$command" != recover ]]; then
  fail "--without is only for upgrade, renew-certs and recover"
fi
case "$cluster_id" in '' | *[!A-Za-z0-9._-]*) fail "--cluster-id may contain only letters, digits, dots, dashes and underscores, not '$cluster_id'" ;; esac
check_profile
case "$bind" in *[!A-Za-z0-9._-]*) fail "--bind must be a host name or an IPv4 address, not '$bind'" ;; esac
check_layout_options
check_disaster_options
! was_given --restore || check_backup_file "$restore"
! was_given --node-jar || check_node_jar "$node_jar"
check_path --settings "$settings"
[ -z "$settings" ] || check_input_file file "$settings"
case "$jvm" in *[!A-Za-z0-9._:=,@%+/\ -]*) fail "--jvm must be options without quotes or special characters, not '$jvm'" ;; esac
case "$runner" in auto | systemd | nohup) ;; *) fail "--runner must be auto, systemd or nohup, not '$runner'" ;; esac
case "$dir" in '' | / | -* | *..* | *[!A-Za-z0-9._/+-]*) fail "--dir must be a directory path without spaces or special characters, not '$dir'" ;; esac
read_inventory "$inventory"
for ((i = 0; i < ${#ids[@]}; i++)); do say "${ids[i]} ${addresses[i]}"; done | check_ports "$base_port" "$redis" "$http" "$etcd"
for id in $without; do
  has_id "${ids[*]}" "$id" || fail "--without $id: $inventory has no node $id"
done
# The nodes whose hosts this command works on.
nodes="$(ids_except "${ids[*]}" "$without")"
[ -n "$nodes" ] || fail "--without leaves no node for $command"
if [ "$command" = recover ]; then # the new cluster will not know these nodes at all
  read_inventory "$inventory" "$without"
  without=""
fi
further=""
if [ -n "$settings" ]; then further="$(text_of "$settings")" || exit 1; fi
for option in redis http etcd; do
  if [ "${!option}" = yes ] && grep -q "^$option:" <<< "$further"; then
    fail "--$option conflicts with the setting '$option' in $settings; leave out the option, and set the port and bindAddress in that file"
  fi
done
for option in $(layout_settings | cut -d: -f1); do
  ! grep -q "^$option:" <<< "$further" || fail "$option is set both by an option and in $settings; leave one of them out"
done
if was_given --quorum-reads && grep -q '^quorumReads:' <<< "$further"; then
  fail "quorumReads is set both by an option and in $settings; leave one of them out"
fi
read_security_options
set_up_ssh "$inventory" "$ssh_config"
cluster="$(cluster_addresses "$base_port")"

index_of() { # ID: its position in the inventory
  local i
  for ((i = 0; i < ${#ids[@]}; i++)); do
    if [ "${ids[i]}" = "$1" ]; then printf '%s' "$i"; fi
  done
}

on_node() { # INDEX ARGUMENTS...: runs node.sh on that host
  local index="$1"
  shift
  on_host "$index" bash "$dir/node.sh" "$@"
}

host() { printf 'node %s (%s, %s)' "${ids[$1]}" "${regions[$1]}" "${destinations[$1]}"; } # INDEX

on_any_node() { # ARGUMENTS...: runs a command of node.sh that calls kv, on the first reachable host that has it
  local id code
  for id in $nodes; do
    code=0
    on_node_as_root "$(index_of "$id")" "$@" || code=$?
    # ssh exits with 255 if it cannot connect, and bash with 127 if the script is missing.
    [ "$code" -eq 255 ] || [ "$code" -eq 127 ] || return "$code"
  done
  fail "none of the hosts is reachable with ssh and has a node in the directory $dir"
}

refuse_unreachable() { # INDEX
  local advice=""
  [ "$command" = deploy ] || advice=". If the host is lost, use replace-node, or add --without ${ids[$1]}"
  [ "$command" != recover ] || advice=". If the host is lost, replace it in the inventory, or add --without ${ids[$1]}"
  fail "$(host "$1") is unreachable; no node was changed$advice"
}

# Runs before anything is copied, so it sends the script to the host's bash on standard input.
ask_host() { # INDEX FUNCTION ARGUMENT...: the function is one of deploy/lib/common.sh
  ssh_to "$1"
  if [ "$dry_run" = yes ]; then
    say "(cat deploy/lib/common.sh; echo $(quoted "$(quoted "${@:2}")")) | $(quoted "${ssh_words[@]}" "bash -s")"
  else
    (cat "$root/deploy/lib/common.sh" && quoted "${@:2}") | "${ssh_words[@]}" "bash -s"
  fi
}

# A host with an older Java keeps its scripts, so that they can still start its node.
push_scripts() { # INDEX: fails if the host is unreachable
  local code=0
  ask_host "$1" find_java || code=$?
  [ "$code" -ne 1 ] || fail "$(host "$1") needs Java 25 or later as the default java, and was left unchanged"
  [ "$code" -eq 0 ] && push "$1" "$scripts" "$dir"
}

# Gives a host a jar of this build before its node is upgraded, because its own jars may lack an option.
send_jar() { # INDEX JAR NAME_ON_HOST
  local line bytes=0
  if [ -f "$root/$2" ]; then bytes=$(($(wc -c < "$root/$2"))); fi
  # To cat, a broken connection looks like the end of the file.
  line="mkdir -p $dir && cat > $dir/jar.part && wc -c < $dir/jar.part | grep -qw $bytes && mv -f $dir/jar.part $dir/$3"
  ssh_to "$1"
  if [ "$dry_run" = yes ]; then
    say "$(quoted "${ssh_words[@]}" "$line") < $2"
  else
    "${ssh_words[@]}" "$line" < "$root/$2" > /dev/null
  fi
}

recorded_members() {
  local id i seen code
  for id in $(ids_except "$nodes" "$adding $removing"); do
    i="$(index_of "$id")"
    code=0
    seen="$(ask_host "$i" quietly members_on_host "$dir" "$id" "$runner")" || code=$?
    if [ "$code" -eq 3 ] && send_jar "$i" node/target/node.jar node.jar.new; then
      code=0
      seen="$(ask_host "$i" members_on_host "$dir" "$id" "$runner")" || code=$?
    fi
    if [ "$dry_run" = yes ]; then
      say "$seen" # the command
      continue
    fi
    case "$command:$code" in
      *:0) ;;
      deploy:3 | upgrade:3) fail "could not read the members from the data of $(host "$i"); no node was changed" ;;
      deploy:* | upgrade:*) refuse_unreachable "$i" ;;
      *:3) say "$me: warning: could not read the members from the data of $(host "$i")" >&2 ;;
    esac
    printf '%s\n' "$seen" | awk -F '\t' -v host="${destinations[i]}" 'NF == 3 { print $1 "\t" $2 "\t" host ":" $3 }'
  done
}

check_inventory() { # sets $records
  records="$(recorded_members)" || exit 1
  if [ "$dry_run" = yes ]; then
    say "$records" # the commands
  else
    check_members "$(printf '%s\n' "${ids[@]}" | in_order)" "$inventory" "an inventory with the members LIST, at any addresses" <<< "$records"
  fi
}

# Nodes of one host share its memory.
jvm_of() { # INDEX
  local address count=0
  for address in "${addresses[@]}"; do
    [ "$address" != "${addresses[$1]}" ] || count=$((count + 1))
  done
  jvm_options="$jvm"
  # A collector in the environment of this machine says nothing about the hosts.
  was_given --jvm || JAVA_TOOL_OPTIONS="" JDK_JAVA_OPTIONS="" _JAVA_OPTIONS="" server_jvm_options "$root/deploy/jvm.options" "" "$count"
  printf '%s\n' "$jvm_options"
}

# These two functions collect the files for the hosts in the directories $scripts and $staging.
stage_scripts() {
  [ -z "$staging" ] || return 0
  staging="the-files-of-each-host"
  scripts="the-scripts"
  [ "$dry_run" = no ] || return 0
  staging="$(mktemp -d)"
  scripts="$(mktemp -d)"
  trap 'rm -rf "$staging" "$scripts"' EXIT
  cp "$here/node.sh" "$root"/deploy/{lib/common.sh,lib/jvm-options.sh,jvm.options} "$scripts"
}

stage_files() {
  local built_jar="$root/node/target/node.jar" kv_jar="$root/client/target/kv.jar" jar
  stage_scripts
  [[ "$dry_run" = no && ! -f "$staging/node.jar.new" ]] || return 0
  for jar in "$built_jar" "$kv_jar"; do
    [ -f "$jar" ] || fail "$jar is missing; build it with: mvn package -DskipTests"
  done
  cp "$built_jar" "$staging/node.jar.new"
  [ -z "$node_jar" ] || cat < "$node_jar" > "$staging/node.jar.older"
  cp "$kv_jar" "$staging/kv.jar.new"
  cp "$root"/deploy/{systemd/tenure@.service,bin/tenure,lib/{launcher,class-archive,create-class-archive}.sh} "$staging"
}

settings_of() { # INDEX
  node_settings "$1" "$cluster_id" "$base_port" "$bind"
  listener_settings "$1" "$base_port" "$bind" "$redis" "$http" "$etcd"
  security_settings "${ids[$1]}"
  layout_settings
  printf '%s\n' "$further" # its last line may lack a line break
}

# Unlike other forgotten options, this one would go unnoticed until a read is stale.
refuse_forgotten_quorum_reads() { # INDEX
  local code=0
  [[ "$command" = deploy && "$dry_run" = no ]] || return 0
  if was_given --quorum-reads || grep -q '^quorumReads:' <<< "$further"; then return 0; fi
  on_host "$1" grep -qs '^quorumReads: *true' "$dir/node${ids[$1]}.yaml" || code=$?
  case "$code" in
    0) fail "$(host "$1") has quorum reads; no node was changed. Add --quorum-reads to keep them, or --no-quorum-reads" ;;
    255) refuse_unreachable "$1" ;;
  esac
}

# This file exists on the first host from the first installation until the cluster is founded, so that an interrupted
# deployment can be repeated. No later deployment founds a cluster, because empty nodes have then lost their disks.
founding_mark() { say "$dir/node${ids[0]}.founding"; }

# The settings lie on the same disk as the data, so only this machine can tell new hosts from hosts without their disks.
record_founding() {
  [ "$dry_run" = yes ] || say "$cluster_id" > "$inventory.founded" || say "warning: cannot record that the cluster is founded" >&2
}

refuse_second_founding() {
  [ "$dry_run" = no ] && grep -qsxF -e "$cluster_id" "$inventory.founded" || return 0
  fail "cluster $cluster_id was founded before, but no host has it in $dir; no node was changed. Mount the disks, check --dir," \
    "or deploy with --restore. To start again without any data, delete $inventory.founded"
}

found_cluster() {
  local code=0 single=""
  [ "${#ids[@]}" -gt 1 ] || single=--single-member
  on_host 0 test -f "$(founding_mark)" || code=$?
  [ "$code" -ne 1 ] || return 0
  [ "$code" -eq 0 ] || fail "$(host 0) is unreachable; run deploy again"
  run_kv init ${single:+"$single"} --timeout "${wait_seconds}s" || fail "the cluster is not founded yet; correct the cause, and run deploy again"
  on_host 0 rm -f "$(founding_mark)"
}

# Runs both deploy and upgrade.
deploy() {
  local id i code stopped="" running="" installed=""
  stage_files
  check_inventory
  find_stage
  for id in $nodes; do
    i="$(index_of "$id")"
    push_scripts "$i" || refuse_unreachable "$i"
    code=0
    [ "$dry_run" = yes ] || on_node "$i" running "$id" || code=$?
    case "$command:$dry_run:$code" in
      deploy:yes:* | deploy:no:4 | *:3) stopped="$stopped${stopped:+ }$id" ;;
      *:0) running="$running${running:+ }$id" ;;
      *:4) fail "$(host "$i") is not installed in $dir; no node was changed. Check --dir, or use deploy" ;;
      *) fail "$(host "$i") did not report whether it is running; no node was changed" ;;
    esac
    [ "$code" -ne 4 ] || continue
    installed="$installed $id"
    refuse_forgotten_quorum_reads "$i"
  done
  [ -n "$installed" ] || refuse_second_founding
  [ "$command" = upgrade ] || choose_stage "$running"
  confirm_changed_settings "$installed"
  confirm_last_stage
  prepare_certificates "$nodes" "$running"
  report_consent
  warn_of_open_ports
  for id in $running; do send_jar "$(index_of "$id")" client/target/kv.jar kv.jar; done
  [ -n "$installed" ] || on_host 0 touch "$(founding_mark)"
  rolling_restart "$stopped" ""
  [ "$command" = upgrade ] || found_cluster
  record_founding
  rolling_restart "" "$running"
  if [ -z "$running" ]; then on_any_node status "$cluster" "$wait_seconds"; else run_kv status; fi
  if [ "$command" = deploy ] && [ -n "$(newest_change_in <<< "$records")" ]; then update_members "$(members_of_inventory)"; fi
  grant_read_leases "$nodes"
  [ "$command" = upgrade ] || explain_security
}

await_leader() {
  local reply
  reply="$(on_any_node leader "$cluster" "$wait_seconds" "$without")" || return 1
  leader="$(tail -n 1 <<< "$reply")" # a login script may print other lines first
  if [ "$dry_run" = yes ]; then
    say "$reply" # the command
    leader=""
  fi
}

restart_node() { # ID
  local i
  i="$(index_of "$1")"
  say "$(host "$i"): copying"
  if [ "$command" = upgrade ]; then
    push "$i" "$staging" "$dir"
    if [ -n "$node_jar" ]; then
      on_node_with_its_key "$i" rollback "$1"
    else
      on_node_with_its_key "$i" upgrade "$1"
    fi
    return
  fi
  if [ "$dry_run" = no ]; then
    rm -f "$staging"/*.settings
    settings_of "$i" > "$staging/node$1.settings"
    jvm_of "$i" > "$staging/jvm_options"
  fi
  push "$i" "$staging" "$dir"
  on_node_with_its_key "$i" deploy "$1" "$runner"
}

on_all() { # COMMAND: runs it with node.sh on every host, even if one fails
  local i failed=""
  for ((i = 0; i < ${#ids[@]}; i++)); do
    on_node "$i" "$1" "${ids[i]}" || failed="$failed${failed:+, }$(host "$i")"
  done
  [ -z "$failed" ] || fail "$1 failed on: $failed"
}

remove_from_host() { # INDEX
  on_host "$1" bash -c "if [ -f '$dir/node.sh' ]; then bash '$dir/node.sh' remove ${ids[$1]}; fi"
}

remove() {
  local i failed="" answer=""
  if [ "$yes" = no ] && [ "$dry_run" = no ]; then
    say "This deletes the nodes and all their data on: ${destinations[*]}"
    printf 'Type "yes" to continue: '
    read -r answer || true
    [ "$answer" = yes ] || fail "nothing was removed"
  fi
  for ((i = 0; i < ${#ids[@]}; i++)); do
    remove_from_host "$i" || failed="$failed${failed:+, }$(host "$i")"
  done
  [ -z "$failed" ] || fail "remove failed on: $failed"
  [ "$dry_run" = yes ] || rm -f "$inventory.founded"
}

case "$command" in
  deploy | upgrade) if [ -n "$restore" ]; then restore_cluster; else deploy; fi ;;
  check)
    find_stage
    on_any_node status "$cluster" 0
    ;;
  kv) kv_command ;;
  renew-certs) renew_certificates ;;
  start)
    check_inventory
    find_stage
    on_all start
    on_any_node status "$cluster" "$wait_seconds"
    ;;
  stop) on_all stop ;;
  remove) remove ;;
  schedule-backups) schedule_backups ;;
  recover) recover_cluster ;;
  *-node) change_nodes ;;
esac
case "$command" in deploy | upgrade | recover | *-node) update_backup_timers ;; esac
