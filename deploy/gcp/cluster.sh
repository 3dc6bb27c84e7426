#!/usr/bin/env bash
# Runs a cluster across regions of Google Cloud. See --help and README.md. It runs on bash 3.2 and later.
set -euo pipefail
here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
me="deploy/gcp/cluster.sh"
# shellcheck source=deploy/ssh/common.sh
. "$here/../ssh/common.sh"
# shellcheck source=deploy/gcp/options.sh
. "$here/options.sh"
# shellcheck source=deploy/gcp/members.sh
. "$here/members.sh"
# shellcheck source=deploy/gcp/resources.sh
. "$here/resources.sh"
# shellcheck source=deploy/gcp/adopt.sh
. "$here/adopt.sh"
# shellcheck source=deploy/gcp/layout.sh
. "$here/layout.sh"
# shellcheck source=deploy/gcp/migration.sh
. "$here/migration.sh"
# shellcheck source=deploy/gcp/recover.sh
. "$here/recover.sh"

usage() {
  cat << 'END'
usage: deploy/gcp/cluster.sh COMMAND [options]
  make     creates the network, firewall rules, disks and machines that do not exist yet, and writes the inventory
  deploy   waits for the machines, copies the jars and settings, starts the nodes, and prints the status table
  upgrade  copies the jars and keeps the settings; restarts one node at a time, the leader last, and only while all are healthy
  check    prints the status table; exits with 1 if a node does not respond or there is no leader
  start    starts the nodes
  stop     stops the nodes; the machines and disks remain, and are still billed
  delete   deletes everything that make created, including all data; asks for confirmation, and is safe to repeat
  kv       runs kv on one of the machines, as root, with the arguments after --, as in: kv -- user list
           kv -- backup FILE saves a backup on this machine.
  renew-certs
           issues new certificates for the nodes, root and monitor, and installs those of the nodes without a restart
  schedule-backups
           installs a systemd timer that saves a backup in /var/lib/tenure-backups on every host each day
  recover  after the majority is lost for good: creates a full cluster with a new --cluster-id from the best survivor's data
           It replaces each machine that --without names, by default in its zone, asks for confirmation, and is safe to repeat.
These commands change the members of a running cluster, and are safe to repeat. A new node needs an ID above all earlier ones.
  add-node ID...        creates machines in the locations of --zones or --regions, and adds their nodes to the cluster
  remove-node ID...     removes members, and deletes their machines and disks; asks for confirmation
  replace-node OLD NEW  does both in one step, by default in the zone of the old machine, which may be lost

  --insecure           for make or the first deploy: use no passwords and no encryption. By default, a new cluster has TLS and
                       authentication on all ports. Later deployments keep the mode.
  --secure             for deploy: secure a cluster that has no TLS. A running one needs three such deployments.
  --restore FILE       for the first deploy: start the cluster from this backup
  --adopt              for make and delete: take over the cluster with this --name, whose state directory is lost
  --name NAME          the prefix of all resource names; each cluster in a project needs its own (default: tenure)
  --project ID         the project (default: the one that gcloud is configured with)
  --regions SET|LIST   gcp3 (us-east1, europe-west1, asia-northeast1; default), gcp3us (us-east1, us-central1, us-west1),
                       gcp5 (all of these), or a comma-separated list of regions; each machine is in zone b
  --zones LIST         instead of --regions: a zone for each machine
  --machine-type TYPE  default: n2d-standard-2; not the fourth generation (N4, C4, ...); for Arm, T2A; E2 needs --quorum-reads
  --disk-type TYPE     the type of the data disks (default: pd-ssd)
  --disk-size GB       the size of the data disks (default: 20)
  --network NAME       use this existing network of the project and its subnets, and add only two firewall rules to it
  --subnets LIST       the subnets to use, if that network has several in a region
  --image-project ID   the project of the machines' image (default: debian-cloud)
  --image-family NAME  its family (default: debian-13); the image needs systemd, and Java 25 or its Debian package
  --image NAME         a single image instead of a family
  --cluster-id ID      the nodes' clusterId (default: the name, with a suffix after a restore)
  --state DIR          the directory for the inventory, the ssh configuration and key, and the certificates (default: ./tenure-gcp)
  --user NAME          the ssh user to create on the machines (default: tenure-admin)
  --base-port P        node N uses port P+200+N for clients and P+100+N for peers (default: 7000)
  --profile NAME       the timing profile: auto, lan, geo or assignment (default: auto, with which the cluster chooses)
  --redis              for make and deploy: open port P+260+N for Redis clients and P+270+N for Redis Cluster clients
  --http               for make and deploy: open port P+280+N for the HTTP API, metrics and health checks
  --etcd               for make and deploy: open port P+290+N for etcd's clients
                       These ports stay open until you deploy with --no-redis, --no-http or --no-etcd. With --insecure,
                       they have no passwords.
  --early-commit, --no-early-commit
                       always or never let followers confirm writes to nearby clients (default: the cluster chooses)
                       Later deployments remember the choice.
  --quorum-reads, --no-quorum-reads
                       for make and deploy: have a majority confirm reads, and let Google live-migrate new machines
                       (default: off). Later commands remember the choice. See docs/guarantees.md#quorum-reads.
  --preallocate-log, --no-preallocate-log
                       pad logs.txt for faster commits (default: off). Later deployments remember the choice.
  --read-lease-prefix PREFIX
                       for deploy, add-node and replace-node: give the nodes a read lease for the keys with this prefix;
                       may be repeated
  --settings FILE      additional settings for every node, such as leader placement; see deploy/local/node0.yaml
  --jvm OPTIONS        JVM options that replace all of deploy/jvm.options; to set only the heap, append -Xmx to that file
  --wait SECONDS       how long to wait for the machines to become ready (default: 600), and for a healthy cluster at
                       each step (default: 90)
  --without ID         for upgrade, renew-certs and recover: leave out this node, whose machine is lost; may be repeated
  --keep N             for schedule-backups: how many backups each host keeps (default: 7); 0 removes the timers
  --node-jar FILE      for upgrade: install this node.jar instead of the one of this build, to roll back to an older version
  --yes                do not ask for confirmation
  --dry-run            print the commands without running them; the commands that change members need an existing cluster
END
}

changes_ports() { was_given --redis || was_given --http || was_given --etcd; }

command="${1:-}"
case "$command" in
  make | deploy | upgrade | check | start | stop | delete | kv | renew-certs | schedule-backups | recover | add-node | remove-node | replace-node) shift ;;
  -h | --help)
    usage
    exit 0
    ;;
  *)
    usage >&2
    fail "the command must be make, deploy, upgrade, check, start, stop, delete, kv, renew-certs, schedule-backups, recover, add-node, remove-node or replace-node, not '$command'"
    ;;
esac
read_options "$@"
check_options
case "$command" in
  make | deploy) ;;
  *) if changes_ports; then fail "only make and deploy open and close the Redis, HTTP and etcd ports"; fi ;;
esac
case "$command" in upgrade | renew-certs | recover) ;; *) ! was_given --without || fail "--without is only for upgrade, renew-certs and recover" ;; esac
only_for "make delete" --adopt
only_for "make deploy" --insecure
if was_given --secure && was_given --insecure; then fail "--secure and --insecure exclude each other"; fi
case "$command" in make | upgrade) only_for "deploy add-node replace-node" --read-lease-prefix ;; esac
if [ "$command" = upgrade ]; then only_for "make deploy" --early-commit --preallocate-log; fi
check_disaster_options
! was_given --restore || check_backup_file "$restore"
! was_given --node-jar || check_node_jar "$node_jar"
[[ "$command" != *-node && "$command" != recover ]] || take_new_zones
state="${state:-tenure-gcp}"
check_path --state "$state"
if [ -e "$state" ] && [ ! -d "$state" ]; then fail "$state is not a directory"; fi
# A comma has a special meaning for gcloud, and a percent sign for ssh.
case "$here$PWD$state" in *[,%=\"]*) fail "the paths of this script and of the --state directory must not contain any of , % = \"" ;; esac
if [ -f "$state/cluster" ]; then
  recall "$state/cluster"
  check_options
  [ "$command" = delete ] || adopt=no # this is the repeat of an interrupted make
else
  begin_state
fi
if was_given --secure; then insecure=no; elif was_given --insecure; then secure=no; fi
[ -n "$mark" ] || mark="$(od -An -N6 -tx1 /dev/urandom | tr -d ' \n')"
[[ "$network" = "$recalled_network" || "$dry_run" = yes ]] || only_for "make delete" --network
[[ -z "$subnet_names" || -n "$network" || "$adopt" = yes ]] || fail "--subnets needs --network"
certs="$state/certs"
if [[ "$command" = *-node && "$dry_run" = no && ! -d "$certs" ]] && was_given --secure; then # before any machine is created
  fail "$command cannot secure a cluster, and there are no certificates in $certs. Run deploy --secure first."
fi

# ---------------------------------------------------------------------------------------------- make

make() {
  local i
  check_machine_type
  find_project
  if [ "$adopt" = yes ]; then
    adopt_resources
    adopt_options
  fi
  check_zones "${zone_list[@]}"
  find_all "${zone_list[@]}"
  refuse_other_cluster
  check_network "${zone_list[@]}"
  delete_abandoned
  remember
  make_key
  trap tell_what_is_billed EXIT
  [ -n "$network" ] || has "$all_networks" "$name" \
    || gc compute networks create "$name" --subnet-mode=custom "--description=tenure_id=$mark"
  make_regions "${zone_list[@]}"
  open_ports
  # The range of Identity-Aware Proxy, which asks for a Google account before it lets ssh through.
  has "$firewalls" "$name-ssh" || make_firewall "$name-ssh" --rules=tcp:22 --source-ranges=35.235.240.0/20
  for ((i = 0; i < ${#zone_list[@]}; i++)); do make_machine "${id_list[i]}" "${zone_list[i]}"; done
  write_inventory
  trap - EXIT
}

# The file id.unsent remains until every machine has the new key.
make_key() {
  if [ ! -f "$state/id" ] || [ ! -s "$state/id.pub" ]; then
    [ "$dry_run" = yes ] || { touch "$state/id.unsent" && rm -f "$state/id"; }
    run ssh-keygen -q -t ed25519 -N '' -C "$name" -f "$state/id"
  fi
  if [ "$dry_run" = no ]; then printf '%s:%s\n' "$user" "$(cat "$state/id.pub")" > "$state/ssh-keys"; fi
}

show() { # KIND...: the names of lists
  local kind
  for kind in "$@"; do awk -F, -v kind="$kind" 'NF { printf "  %-10s %s\n", kind, $1 }' <<< "${!kind}"; done
}

tell_what_is_billed() {
  say "$me: $command is incomplete. To continue, run it again."
  [ -z "$instances$disks$routers" ] || say "At least these resources exist, and are billed:"
  show instances disks routers
  if [ "$command" = make ]; then
    [ "$deployed" = yes ] || say "To give up, run: $(quoted "$me" delete --state "$state")"
  else
    say "To give up, run: $me remove-node $adding --state $(quoted "$state")"
  fi
} >&2

check_network() { # ZONE...
  local zone rule
  [ "$dry_run" = no ] || return 0
  if [[ "$network" != "$recalled_network" && "$adopt" = no && -n "$networks$firewalls" ]]; then
    fail "the cluster is in the network ${recalled_network:-$name}; to use another one, delete the cluster first"
  fi
  if [ -n "$network" ]; then
    has "$all_networks" "$network" || fail "project $project has no network $network"
    for zone in "$@"; do subnet_in "${zone%-*}" > /dev/null; done
  elif has "$all_networks" "$name" && [ -z "$networks$subnets$firewalls" ]; then
    fail "project $project has a network $name that this script did not create, so nothing was changed." \
      "Choose another --name, or use that network with --network $name."
  fi
  for rule in "$name-cluster" "$name-ssh"; do
    ! has "$all_firewalls" "$rule" || has "$firewalls" "$rule" \
      || fail "project $project has a firewall rule $rule that this script did not create; choose another --name"
  done
}

subnet_in() { # REGION
  local found="$name-$1" named
  if [[ -n "$network" && "$dry_run" = yes ]]; then
    found=SUBNET
  elif [ -n "$network" ]; then
    found="$(awk -F, -v at="$network,$1" '$2 "," $3 == at { print $1 }' <<< "$all_subnets" | paste -sd ' ' -)"
    [ -n "$found" ] || fail "the network $network has no subnet in $1"
    named="$found"
    [ -z "$subnet_names" ] || named="$(ids_except "$found" "$(ids_except "$found" "${subnet_names//,/ }")")"
    [ "$(count_of "$named")" -eq 1 ] || fail "--subnets must name one of the subnets of $network in $1: $found"
    found="$named"
  fi
  say "$found"
}

# In an existing network, other people's machines may have the cluster's name as a tag.
network_tag() { say "$name${network:+-$mark}"; }

make_firewall() { # NAME OPTION...
  gc compute firewall-rules create "$1" "--network=${network:-$name}" --direction=INGRESS --action=ALLOW "${@:2}" \
    "--target-tags=$(network_tag)" "--description=tenure_id=$mark"
}

# A custom network refuses all incoming traffic that no rule allows. This rule admits only machines that have the
# cluster's tag.
open_ports() {
  local port rules="" sorted
  sorted="$(printf '%s\n' "${id_list[@]}" | in_order)"
  for port in $(ports_of 0 "$base_port" "$redis" "$http" "$etcd"); do
    rules="$rules${rules:+,}tcp:$((port + ${sorted%% *}))-$((port + ${sorted##* }))"
  done
  if has "$firewalls" "$name-cluster"; then
    gc compute firewall-rules update "$name-cluster" "--allow=$rules"
  else
    make_firewall "$name-cluster" "--rules=$rules" "--source-tags=$(network_tag)"
  fi
}

# Before anything is created: not every zone offers every machine type, and few offer Arm.
check_zones() { # ZONE...
  local zone memory_mib
  for zone in "$@"; do
    memory_mib="$(gc compute machine-types describe "$machine_type" "--zone=$zone" '--format=value(memoryMb)')" \
      || fail "gcloud could not look up machine type $machine_type in $zone. If that zone is down, use other --zones"
    if [ "$dry_run" = yes ]; then
      say "$memory_mib" # the command
    elif [ "$memory_mib" -lt 1024 ]; then
      fail "machine type $machine_type has $memory_mib MiB of memory; a node and its operating system need at least 1024 MiB"
    fi
  done
}

make_regions() { # ZONE...
  local i
  [ -z "$network" ] || return 0
  for ((i = 0; i < ${#region_list[@]}; i++)); do
    if has_id "${*%-*}" "${region_list[i]}"; then make_region "${region_list[i]}" "$i"; fi
  done
}

make_region() { # REGION NUMBER
  local own="$name-$1" options=("--network=$name" "--region=$1" "--description=tenure_id=$mark")
  has "$subnets" "$own" || gc compute networks subnets create "$own" "${options[@]}" "--range=10.70.$2.0/24"
  # Machines without a public address reach the package mirrors through the NAT gateway.
  if ! has "$routers" "$own"; then
    gc compute routers create "$own" "${options[@]}"
    routers+=$'\n'"$own,"
  fi
  [ "$(field "$routers" "$own" 4)" = "$own" ] || gc compute routers nats create "$own" "--router=$own" "--region=$1" \
    --auto-allocate-nat-external-ips "--nat-custom-subnet-ip-ranges=$own"
}

make_machine() { # ID ZONE
  local own="$name-$1" labels="--labels=tenure=$name,tenure_id=$mark" is_new=no
  if has_id "$blank_ids" "$1"; then is_new=yes; fi
  if ! has "$disks" "$own-data,$name,$2"; then
    gc compute disks create "$own-data" "--zone=$2" "--type=$disk_type" "--size=${disk_size}GB" "$labels"
    disks+=$'\n'"$own-data,"
    is_new=yes
  fi
  if has "$instances" "$own,$name,$2"; then
    if [ -f "$state/id.unsent" ]; then
      gc compute instances add-metadata "$own" "--zone=$2" "--metadata-from-file=ssh-keys=$state/ssh-keys"
    fi
    [ "$(field "$instances" "$own,$name,$2" 4)" != TERMINATED ] || gc compute instances start "$own" "--zone=$2"
    return 0
  fi
  if [ "$dry_run" = no ]; then
    sed "s/^disk_is_new=no/disk_is_new=$is_new/" "$here/startup.sh" > "$state/startup-script"
    # A deleted machine with this name had another host key.
    [ ! -f "$state/known_hosts" ] || ssh-keygen -q -R "$own" -f "$state/known_hosts" > /dev/null 2>&1 || true
  fi
  gc compute instances create "$own" "--zone=$2" "--machine-type=$machine_type" "--subnet=$(subnet_in "${2%-*}")" \
    --no-address "$(image_option)" "--image-project=$image_project" --boot-disk-type=pd-balanced \
    "--disk=name=$own-data,device-name=tenure-data,mode=rw,boot=no,auto-delete=no" "--tags=$(network_tag)" "$labels" \
    --metadata=enable-oslogin=FALSE,block-project-ssh-keys=TRUE \
    "--metadata-from-file=startup-script=$state/startup-script,ssh-keys=$state/ssh-keys" \
    "--maintenance-policy=$(maintenance_policy)" --restart-on-failure --no-service-account --no-scopes
  instances+=$'\n'"$own,"
}

write_inventory() {
  local i own address
  find_instances "${zone_list[@]}"
  if [ "$dry_run" = yes ]; then
    say "# writes $state/inventory and $state/ssh_config"
    return 0
  fi
  rm -f "$state/id.unsent"
  blank_ids=""
  remember
  {
    printf '# Written by %s make: id region address ssh-destination. See deploy/ssh/common.sh.\n' "$me"
    for ((i = 0; i < ${#zone_list[@]}; i++)); do
      own="$name-${id_list[i]}"
      address="$(field "$instances" "$own,$name,${zone_list[i]}" 5)"
      [ -n "$address" ] || fail "$own has no address"
      printf '%s %s %s %s\n' "${id_list[i]}" "${zone_list[i]%-*}" "$address" "$own"
    done
  } > "$state/inventory.new"
  mv "$state/inventory.new" "$state/inventory"
  write_ssh_config
  cat "$state/inventory"
  say "The firewall admits clients on machines that have the network tag $(network_tag)."
  if [ "$adopt" = yes ]; then
    say "The cluster is adopted. Before you deploy, see deploy/gcp/README.md#if-the-state-directory-is-lost"
    return 0
  fi
  if [ "$state" = tenure-gcp ]; then say "next: $me deploy"; else say "next: $(quoted "$me" deploy --state "$state")"; fi
}

write_ssh_config() {
  local i directory
  directory="$(cd "$state" && pwd)"
  {
    printf '# Written by %s make.\n' "$me"
    for ((i = 0; i < ${#zone_list[@]}; i++)); do
      printf 'Host %s\n  ProxyCommand gcloud compute start-iap-tunnel %s 22 --listen-on-stdin --project=%s --zone=%s --verbosity=error\n' \
        "$name-${id_list[i]}" "$name-${id_list[i]}" "$project" "${zone_list[i]}"
    done
    printf 'Host *\n  User %s\n  IdentityFile "%s"\n  IdentitiesOnly yes\n' "$user" "$directory/id"
    printf '  UserKnownHostsFile "%s"\n  StrictHostKeyChecking accept-new\n' "$directory/known_hosts"
  } > "$state/ssh_config"
}

# ---------------------------------------------------------------------------------------------- deploy, check, start,
# stop

ready() { # IDS: waits until each of these machines has mounted its disk and installed a JDK
  local i answer code deadline=$((SECONDS + wait_seconds)) said="$state/ssh.err"
  # shellcheck disable=SC2016 # the remote shell expands this variable, which tests set
  local ask='cat "$TENURE_PREFIX/run/tenure/state"'
  for ((i = 0; i < ${#ids[@]}; i++)); do
    has_id "$1" "${ids[i]}" || continue
    if [ "$dry_run" = yes ]; then
      on_host "$i" sh -c "$ask"
      continue
    fi
    say "waiting for ${destinations[i]}"
    while :; do
      code=0
      # ssh and the tunnel write to standard error even when they succeed.
      answer="$(on_host "$i" sh -c "$ask" 2> "$said")" || code=$?
      case "$code:$(grep -E '^(ready|failed)' <<< "$answer")" in # a login script may print other lines first
        0:ready*) break ;;
        0:failed*)
          fail "${destinations[i]} is not ready: $answer. On that machine, sudo journalctl -u google-startup-scripts" \
            "shows the details, and sudo reboot tries again"
          ;;
      esac
      [ "$SECONDS" -lt "$deadline" ] || fail "${destinations[i]} is not ready after $wait_seconds s: $answer$(cat "$said")"
      sleep 2
    done
  done
  rm -f "$said"
}

consent_file=""

# The ssh script asks the questions, so nothing is changed or saved before it has run. If it fails after them, some
# nodes may already have the new ports.
finish_deployment() { # EXIT_CODE
  local consent
  consent="$(cat "$consent_file")"
  rm -f "$consent_file"
  [[ "$1" -eq 0 || "$consent" = yes ]] || return 0
  remember_layout "$1"
  changes_ports || return 0
  remember
  open_ports || fail "the options are saved, but the firewall was not changed. To change it, run: $(quoted "$me" make --state "$state")"
}

over_ssh() { # COMMAND [ARGUMENT...]
  if [ ! -f "$state/inventory" ]; then
    [ "$dry_run" = yes ] || fail "there is no $state/inventory; run $me make first"
    # A dry run needs example addresses to show the commands.
    state="$(mktemp -d)"
    trap 'rm -rf "$state"' EXIT
    local i
    for ((i = 0; i < ${#zone_list[@]}; i++)); do
      printf '%s %s 10.70.%s.2 %s\n' "${id_list[i]}" "${zone_list[i]%-*}" "$i" "$name-${id_list[i]}" >> "$state/inventory"
    done
  fi
  # A restored cluster needs another ID than that of its backup.
  if [[ -n "$restore" && "$deployed" = no ]]; then cluster_id="${cluster_id:-$name-$mark}"; fi
  if [[ -n "$restore" && "${cluster_id:-$name}" = "$backup_cluster_id" ]]; then
    fail "a restore needs a new cluster. Create one with make, after delete or with another --name and --state"
  fi
  local option layout=() arguments=("$@" --inventory "$state/inventory" --base-port "$base_port")
  arguments+=(--cluster-id "${cluster_id:-$name}" ${without[@]+"${without[@]}"} ${restore:+--restore "$restore"})
  # An upgrade keeps the nodes' settings, so it gets these options only to refuse them.
  for option in profile settings jvm; do
    if [ -n "${!option}" ] && { [ "$1" != upgrade ] || was_given "--$option"; }; then arguments+=("--$option" "${!option}"); fi
  done
  for option in redis http etcd; do
    if [ "${!option}" = yes ] && [ "$1" != upgrade ]; then arguments+=("--$option"); fi
  done
  case "$1" in deploy | recover | *-node) choose_layout ;; esac
  arguments+=(${layout[@]+"${layout[@]}"} --certs "$certs")
  # The option of make applies only to the first deployment, because each further one would move a running cluster to
  # the next stage.
  if was_given --secure || [[ "$1" = deploy && "$secure" = yes && ! -d "$certs" ]]; then arguments+=(--secure); fi
  if was_given --insecure || [[ "$1" = deploy && "$insecure" = yes && ! -d "$certs" ]]; then arguments+=(--insecure); fi
  if [[ "$yes" = yes && ("$1" = deploy || "$1" = recover) ]]; then arguments+=(--yes); fi
  [ -z "$node_jar" ] || arguments+=(--node-jar "$node_jar")
  ! was_given --keep || arguments+=(--keep "$keep")
  ! was_given --wait || arguments+=(--wait "$wait_seconds")
  [ "$dry_run" = no ] || arguments+=(--dry-run)
  if [[ "$1" = deploy && "$dry_run" = no ]]; then # options that are refused must not be remembered
    option="$("$here/../ssh/cluster.sh" "${arguments[@]}" --dry-run 2>&1 > /dev/null)" || fail "${option##*cluster.sh: }"
  fi
  if changes_ports; then
    find_project
    find_firewalls
  fi
  if [ "$1" = deploy ] || [ -n "$adding" ]; then
    read_inventory "$state/inventory"
    set_up_ssh "$state/inventory" ""
    ready "${adding:-${ids[*]}}"
  fi
  if [[ "$1" = deploy && "$dry_run" = no ]]; then
    consent_file="$(mktemp)"
    trap 'finish_deployment $?' EXIT
    trap 'exit 130' HUP INT TERM # otherwise, the other trap could see the exit code 0
  fi
  [ "$1" != kv ] || arguments+=(-- ${kv_arguments[@]+"${kv_arguments[@]}"})
  TENURE_CONSENT_FILE="$consent_file" "$here/../ssh/cluster.sh" "${arguments[@]}" || return
  if [ "$dry_run" = yes ] && changes_ports; then
    firewalls="$name-cluster,$name"
    open_ports
  fi
}

# ---------------------------------------------------------------------------------------------- delete

failed=""
try() { # continues after a failure, to delete as much as possible
  gc "$@" || failed="$failed
  $(quoted gcloud "$@")"
}

each() { # LINES FUNCTION: calls it with the fields of each line
  local line fields
  while IFS= read -r line; do
    [ -n "$line" ] || continue
    IFS=, read -r -a fields <<< "$line"
    "$2" "${fields[@]}" < /dev/null
  done <<< "$1"
}
delete_instance() { try compute instances delete "$1" "--zone=$3"; }
delete_disk() { try compute disks delete "$1" "--zone=$3"; }
delete_firewall() { try compute firewall-rules delete "$1"; }
delete_router() { try compute routers delete "$1" "--region=$3"; } # with its NAT
delete_subnet() { try compute networks subnets delete "$1" "--region=$3"; }
delete_network() { try compute networks delete "$1"; }

delete() {
  find_project
  if [ "$adopt" = yes ]; then adopt_resources; else find_all; fi
  if [ "$dry_run" = yes ]; then assume_all; fi
  local all="$instances$disks$firewalls$routers$subnets$networks" answer=""
  [[ -n "$all" || -f "$state/cluster" ]] || refuse_other_cluster
  if [ -n "$all" ] && [ "$dry_run" = no ]; then
    say "In project $project, of cluster $name:"
    show instances disks firewalls routers subnets networks
    if [ "$yes" = no ]; then
      printf 'Delete these resources, including all data and the backups on the machines? Type "yes" to continue: '
      read -r answer || true
      [ "$answer" = yes ] || fail "nothing was deleted"
    fi
  fi
  each "$instances" delete_instance
  each "$disks" delete_disk
  each "$firewalls" delete_firewall
  each "$routers" delete_router
  [ -n "$failed" ] || each "$subnets" delete_subnet
  [ -n "$failed$foreign" ] || each "$networks" delete_network
  [ -z "$failed" ] || fail "some resources still exist; run delete again. These commands failed:$failed"
  if [[ -n "$foreign" && -n "$networks" ]]; then
    fail "the network $name remains, because this script did not create:$foreign. Delete those, and run delete again"
  elif [[ -n "$foreign" && -n "$all" && -z "$network" ]]; then
    say "The network $name remains, because this script did not create:$foreign"
  fi
  [ -n "$all" ] || say "project $project has no resources of cluster $name that were created from $state"
  [[ -n "$all" || -z "$(marks_in_project)" ]] \
    || say "$me: warning: another cluster $name remains in the project. To delete that one, add --adopt." >&2
  forget_state
}

assume_all() { # for a dry run: lists what make would have created
  local i region own
  [ -n "$network" ] || networks="$name,$name"
  firewalls="$name-cluster,$name
$name-ssh,$name"
  for region in "${region_list[@]}"; do
    [ -z "$network" ] || break
    own="$name-$region,$name,$region"
    subnets="$subnets${subnets:+
}$own"
    routers="$routers${routers:+
}$own"
  done
  for ((i = 0; i < ${#zone_list[@]}; i++)); do
    instances="$instances${instances:+
}$name-${id_list[i]},$name,${zone_list[i]}"
    disks="$disks${disks:+
}$name-${id_list[i]}-data,$name,${zone_list[i]}"
  done
}

forget_state() {
  if [ "$dry_run" = yes ]; then
    quoted rm -f "$state"/{cluster,inventory,ssh_config,ssh-keys,id,id.pub,known_hosts}
    quoted rm -rf "$certs"
    return 0
  fi
  [ -f "$state/cluster" ] || return 0
  rm -f "$state"/{cluster.new,inventory{,.new,.founded},ssh_config,ssh-keys,ssh.err,startup-script,id{,.pub,.unsent}}
  rm -f "$state"/{known_hosts{,.old},inventory.backups,replacements,before-*.backup.unfinished}
  # The directory is the user's own if it lacks this file.
  if is_env_file "$certs/env.sh"; then rm -rf "$certs"; fi
  rm "$state/cluster"
  rmdir "$state" 2> /dev/null || true # the directory stays if it has other files
}

if [ "$dry_run" = no ]; then
  command -v gcloud > /dev/null || fail "gcloud was not found; install the Google Cloud CLI, and then run: gcloud auth login"
fi
check_quorum_reads
case "$command" in
  make) make ;;
  delete) delete ;;
  *-node) change_machines ;;
  recover) recover_machines ;;
  *) over_ssh "$command" ;;
esac
