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
  renew-certs
           issues new certificates for the nodes, root and monitor, and installs those of the nodes without a restart
These commands change the members of a running cluster, and are safe to repeat. A new node needs an ID above all earlier ones.
  add-node ID...        creates machines in the locations of --zones or --regions, and adds their nodes to the cluster
  remove-node ID...     removes members, and deletes their machines and disks; asks for confirmation
  replace-node OLD NEW  does both in one step, by default in the zone of the old machine, which may be lost

  --secure             for make or deploy: use TLS and authentication on all ports. The cluster then stays secured, even without
                       this option. A cluster that is running without TLS needs three such deployments.
  --name NAME          the prefix of all resource names; each cluster in a project needs its own (default: tenure)
  --project ID         the project (default: the one that gcloud is configured with)
  --regions SET|LIST   gcp3 (us-east1, europe-west1, asia-northeast1; default), gcp3us (us-east1, us-central1, us-west1),
                       gcp5 (all of these), or a comma-separated list of regions; each machine is in zone b
  --zones LIST         instead of --regions: a zone for each machine
  --machine-type TYPE  default: n2d-standard-2; not E2 or the fourth generation (N4, C4, ...); for Arm, T2A
  --disk-type TYPE     the type of the data disks (default: pd-ssd)
  --disk-size GB       the size of the data disks (default: 20)
  --state DIR          the directory for the inventory, the ssh configuration and key, and the certificates (default: ./tenure-gcp)
  --user NAME          the ssh user to create on the machines (default: tenure-admin)
  --base-port P        node N uses port P+200+N for clients and P+100+N for peers (default: 7000)
  --profile NAME       the timing profile: lan, geo or assignment (default: geo)
  --redis              for make and deploy: open port P+260+N for Redis clients and P+270+N for Redis Cluster clients
  --http               for make and deploy: open port P+280+N for the HTTP API, metrics and health checks
                       They stay open until you deploy with --no-redis or --no-http. Without --secure, they have no passwords.
  --early-commit       let followers confirm writes to nearby clients; see docs/regions.md
  --data-format 4      give a new cluster format 4, which is faster for binary values; version 0.2.0 cannot read it
  --read-lease-prefix PREFIX
                       give every node a read lease for the keys with this prefix; needs --data-format 4, and may be repeated
  --settings FILE      additional settings for every node, such as leader placement; see deploy/local/node0.yaml
  --jvm OPTIONS        JVM options that replace those of deploy/jvm.options
  --wait SECONDS       how long to wait for the machines to become ready (default: 600), and for a healthy cluster at
                       each step (default: 90)
  --without ID         for upgrade and renew-certs: leave out this node, whose machine is lost; may be repeated
  --yes                do not ask for confirmation
  --dry-run            print the commands without running them
END
}

command="${1:-}"
case "$command" in
  make | deploy | upgrade | check | start | stop | delete | kv | renew-certs | add-node | remove-node | replace-node) shift ;;
  -h | --help)
    usage
    exit 0
    ;;
  *)
    usage >&2
    fail "the command must be make, deploy, upgrade, check, start, stop, delete, kv, renew-certs, add-node, remove-node or replace-node, not '$command'"
    ;;
esac
read_options "$@"
check_options
case "$command" in
  make | deploy) ;;
  *) if was_given --redis || was_given --http; then fail "only make and deploy open and close the Redis and HTTP ports"; fi ;;
esac
case "$command" in upgrade | renew-certs) ;; *) ! was_given --without || fail "--without is only for upgrade and renew-certs" ;; esac
[[ "$command" != *-node ]] || take_new_zones
state="${state:-tenure-gcp}"
check_path --state "$state"
if [ -e "$state" ] && [ ! -d "$state" ]; then fail "$state is not a directory"; fi
# A comma has a special meaning for gcloud, and a percent sign for ssh.
case "$here$PWD$state" in *[,%=\"]*) fail "the paths of this script and of the --state directory must not contain any of , % = \"" ;; esac
if [ -f "$state/cluster" ]; then
  recall "$state/cluster"
  check_options
fi
certs="$state/certs"
if [[ "$command" = *-node && "$dry_run" = no && ! -d "$certs" ]] && was_given --secure; then # before any machine is created
  fail "$command cannot secure a cluster, and there are no certificates in $certs. Run deploy --secure first."
fi

# ---------------------------------------------------------------------------------------------- gcloud

gc() { # COMMAND...: runs gcloud in this project, without prompts
  run gcloud "$@" "--project=$project" --quiet
}

find_project() {
  [ -z "$project" ] || return 0
  if [ "$dry_run" = yes ]; then
    quoted gcloud config get-value project
    project=PROJECT
    return 0
  fi
  project="$(gcloud config get-value project 2> /dev/null)"
  case "$project" in '' | '(unset)') fail "no project is selected; use --project ID, or run gcloud config set project ID" ;; esac
}

# Lists this cluster's resources, one per line. Network resources have no labels and are matched by their network; the others by
# their label. The script filters the list itself, because a misread gcloud filter could list, and so delete, other people's resources.
list() { # KIND FIELD...: prints the comma-separated fields of resources whose second field is this cluster's name
  local fields lines=""
  fields="$(IFS=, && printf '%s' "${*:2}")"
  local kind
  read -r -a kind <<< "$1"
  if [ "$dry_run" = yes ]; then
    gc compute "${kind[@]}" list "--format=csv[no-heading]($fields)" >&3
    return 0
  fi
  lines="$(gc compute "${kind[@]}" list "--format=csv[no-heading]($fields)")" || fail "gcloud could not list $1"
  printf '%s\n' "$lines" | awk -F, -v of="$name" 'NF && $2 == of'
}
exec 3>&1

find_all() {
  networks="$(list networks name name)"
  subnets="$(list "networks subnets" name 'network.basename()' 'region.basename()')"
  firewalls="$(list firewall-rules name 'network.basename()')"
  routers="$(list routers name 'network.basename()' 'region.basename()' 'nats[0].name')"
  disks="$(list disks name labels.tenure 'zone.basename()')"
  find_instances
}

find_instances() {
  instances="$(list instances name labels.tenure 'zone.basename()' status 'networkInterfaces[0].networkIP')"
}

has() { # LINES NAME
  case "
$1" in *"
$2,"*) return 0 ;; esac
  return 1
}

field() { # LINES NAME NUMBER
  printf '%s\n' "$1" | awk -F, -v name="$2" -v number="$3" '$1 == name { print $number }'
}

# ---------------------------------------------------------------------------------------------- make

make() {
  check_machine_type
  find_project
  check_zones "${zone_list[@]}"
  if [ "$dry_run" = no ]; then
    mkdir -p "$state"
    chmod 700 "$state"
    remember "$state/cluster"
  fi
  new_key=no
  if [ ! -f "$state/id" ]; then
    new_key=yes
    run ssh-keygen -q -t ed25519 -N '' -C "$name" -f "$state/id"
  fi
  if [ "$dry_run" = no ]; then printf '%s:%s\n' "$user" "$(cat "$state/id.pub")" > "$state/ssh-keys"; fi
  find_all
  local i
  has "$networks" "$name" || gc compute networks create "$name" --subnet-mode=custom
  make_regions
  open_ports
  # The range of Identity-Aware Proxy, which asks for a Google account before it lets ssh through.
  has "$firewalls" "$name-ssh" || gc compute firewall-rules create "$name-ssh" "--network=$name" --direction=INGRESS \
    --action=ALLOW --rules=tcp:22 --source-ranges=35.235.240.0/20 "--target-tags=$name"
  for ((i = 0; i < ${#zone_list[@]}; i++)); do make_machine "${id_list[i]}" "${zone_list[i]}"; done
  write_inventory
}

# A custom network refuses all incoming traffic that no rule allows. This rule admits only machines that have the cluster's tag.
open_ports() {
  local port rules="" sorted
  sorted="$(printf '%s\n' "${id_list[@]}" | in_order)"
  for port in $(ports_of 0 "$base_port" "$redis" "$http"); do
    rules="$rules${rules:+,}tcp:$((port + ${sorted%% *}))-$((port + ${sorted##* }))"
  done
  if has "$firewalls" "$name-cluster"; then
    gc compute firewall-rules update "$name-cluster" "--allow=$rules"
  else
    gc compute firewall-rules create "$name-cluster" "--network=$name" --direction=INGRESS \
      --action=ALLOW "--rules=$rules" "--source-tags=$name" "--target-tags=$name"
  fi
}

# Before anything is created: not every zone offers every machine type, and few offer Arm.
check_zones() { # ZONE...
  local zone memory_mib
  for zone in "$@"; do
    memory_mib="$(gc compute machine-types describe "$machine_type" "--zone=$zone" '--format=value(memoryMb)')" \
      || fail "gcloud did not find machine type $machine_type in $zone; choose --zones from:" \
        "gcloud compute machine-types list --filter=name=$machine_type"
    if [ "$dry_run" = yes ]; then
      say "$memory_mib" # the command
    elif [ "$memory_mib" -lt 1024 ]; then
      fail "machine type $machine_type has $memory_mib MiB of memory; a node and its operating system need at least 1024 MiB"
    fi
  done
}

make_regions() {
  local i
  for ((i = 0; i < ${#region_list[@]}; i++)); do make_region "${region_list[i]}" "$i"; done
}

make_region() { # REGION NUMBER
  local own="$name-$1"
  has "$subnets" "$own" \
    || gc compute networks subnets create "$own" "--network=$name" "--region=$1" "--range=10.70.$2.0/24"
  # Machines without a public address reach the package mirrors through it.
  has "$routers" "$own" || gc compute routers create "$own" "--network=$name" "--region=$1"
  [ "$(field "$routers" "$own" 4)" = "$own" ] || gc compute routers nats create "$own" "--router=$own" "--region=$1" \
    --auto-allocate-nat-external-ips "--nat-custom-subnet-ip-ranges=$own"
}

make_machine() { # ID ZONE
  local own="$name-$1"
  if has "$disks" "$own-data"; then
    [ "$(field "$disks" "$own-data" 3)" = "$2" ] || fail "disk $own-data is not in zone $2; delete the cluster first"
  else
    gc compute disks create "$own-data" "--zone=$2" "--type=$disk_type" "--size=${disk_size}GB" "--labels=tenure=$name"
  fi
  if has "$instances" "$own"; then
    [ "$(field "$instances" "$own" 3)" = "$2" ] || fail "$own is not in zone $2; delete the cluster first"
    if [ "$new_key" = yes ]; then
      gc compute instances add-metadata "$own" "--zone=$2" "--metadata-from-file=ssh-keys=$state/ssh-keys"
    fi
    if [ "$(field "$instances" "$own" 4)" = TERMINATED ]; then gc compute instances start "$own" "--zone=$2"; fi
    return 0
  fi
  # TERMINATE: a live migration would stop the monotonic clock while other nodes keep running, which leases do not allow.
  gc compute instances create "$own" "--zone=$2" "--machine-type=$machine_type" "--subnet=$name-${2%-*}" --no-address \
    "--image-family=$(image_family)" --image-project=debian-cloud --boot-disk-size=10GB --boot-disk-type=pd-balanced \
    "--disk=name=$own-data,device-name=tenure-data,mode=rw,boot=no,auto-delete=no" "--tags=$name" "--labels=tenure=$name" \
    --metadata=enable-oslogin=FALSE,block-project-ssh-keys=TRUE \
    "--metadata-from-file=startup-script=$here/startup.sh,ssh-keys=$state/ssh-keys" \
    --maintenance-policy=TERMINATE --restart-on-failure --no-service-account --no-scopes
  # A deleted machine with this name had another host key.
  if [ "$dry_run" = no ] && [ -f "$state/known_hosts" ]; then ssh-keygen -q -R "$own" -f "$state/known_hosts" > /dev/null 2>&1 || true; fi
}

write_inventory() {
  local i own address
  find_instances
  if [ "$dry_run" = yes ]; then
    say "# writes $state/inventory and $state/ssh_config"
    return 0
  fi
  {
    printf '# Written by %s make: id region address ssh-destination. See deploy/ssh/common.sh.\n' "$me"
    for ((i = 0; i < ${#zone_list[@]}; i++)); do
      own="$name-${id_list[i]}"
      address="$(field "$instances" "$own" 5)"
      [ -n "$address" ] || fail "$own has no address"
      printf '%s %s %s %s\n' "${id_list[i]}" "${zone_list[i]%-*}" "$address" "$own"
    done
  } > "$state/inventory.new"
  mv "$state/inventory.new" "$state/inventory"
  write_ssh_config
  cat "$state/inventory"
  if [ "$state" = tenure-gcp ]; then say "next: $me deploy --secure"; else say "next: $(quoted "$me" deploy --secure --state "$state")"; fi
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

# ---------------------------------------------------------------------------------------------- deploy, check, start, stop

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
      case "$code:$answer" in
        0:ready*) break ;;
        0:failed*) fail "${destinations[i]} is not ready: $answer; for details, run sudo journalctl -u google-startup-scripts on that machine" ;;
      esac
      [ "$SECONDS" -lt "$deadline" ] || fail "${destinations[i]} is not ready after $wait_seconds s: $answer$(cat "$said")"
      sleep 2
    done
  done
  rm -f "$said"
}

change_ports() {
  find_project
  firewalls="$(list firewall-rules name 'network.basename()')"
  [ "$dry_run" = no ] || firewalls="$name-cluster,$name"
  open_ports
  [ "$dry_run" = yes ] || remember "$state/cluster"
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
  local option arguments=("$@" --inventory "$state/inventory" --base-port "$base_port" --cluster-id "$name" ${without[@]+"${without[@]}"})
  # An upgrade keeps the nodes' settings, so it gets these options only to refuse them.
  for option in profile settings jvm; do
    if [ -n "${!option}" ] && { [ "$1" != upgrade ] || was_given "--$option"; }; then arguments+=("--$option" "${!option}"); fi
  done
  for option in redis http; do
    if [ "${!option}" = yes ] && [ "$1" != upgrade ]; then arguments+=("--$option"); fi
  done
  [ "$early_commit" = no ] || arguments+=(--early-commit)
  [ -z "$data_format" ] || arguments+=(--data-format "$data_format")
  for option in ${prefix_options[@]+"${prefix_options[@]}"}; do arguments+=(--read-lease-prefix "${option#*=}"); done
  arguments+=(--certs "$certs")
  # The option of make applies only to the first deployment, because each further one would move a running cluster to the next stage.
  if was_given --secure || [[ "$1" = deploy && "$secure" = yes && ! -d "$certs" ]]; then arguments+=(--secure); fi
  [ "$1" != deploy ] || [ "$yes" = no ] || arguments+=(--yes)
  ! was_given --wait || arguments+=(--wait "$wait_seconds")
  [ "$dry_run" = no ] || arguments+=(--dry-run)
  if was_given --redis || was_given --http; then change_ports; fi
  if [ "$1" = deploy ] || [ -n "$adding" ]; then
    read_inventory "$state/inventory"
    set_up_ssh "$state/inventory" ""
    ready "${adding:-${ids[*]}}"
  fi
  [ "$1" != kv ] || arguments+=(-- ${kv_arguments[@]+"${kv_arguments[@]}"})
  "$here/../ssh/cluster.sh" "${arguments[@]}"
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
  find_all
  if [ "$dry_run" = yes ]; then assume_all; fi
  local all="$instances$disks$firewalls$routers$subnets$networks" kind answer=""
  if [ -n "$all" ] && [ "$dry_run" = no ]; then
    say "In project $project, of cluster $name:"
    for kind in instances disks firewalls routers subnets networks; do
      printf '%s\n' "${!kind}" | awk -F, -v kind="$kind" 'NF { printf "  %-10s %s\n", kind, $1 }'
    done
    if [ "$yes" = no ]; then
      printf 'Delete these resources, including all data? Type "yes" to continue: '
      read -r answer || true
      [ "$answer" = yes ] || fail "nothing was deleted"
    fi
  fi
  each "$instances" delete_instance
  each "$disks" delete_disk
  each "$firewalls" delete_firewall
  each "$routers" delete_router
  each "$subnets" delete_subnet
  each "$networks" delete_network
  [ -z "$failed" ] || fail "some resources still exist; run delete again. These commands failed:$failed"
  [ -n "$all" ] || say "project $project has no resources of cluster $name"
  forget_state
}

assume_all() { # for a dry run: lists what make would have created
  local i region own
  networks="$name,$name"
  firewalls="$name-cluster,$name
$name-ssh,$name"
  for region in "${region_list[@]}"; do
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
  [ -d "$state" ] || return 0
  rm -f "$state"/{cluster,cluster.new,inventory,inventory.new,ssh_config,ssh-keys,ssh.err,id,id.pub,known_hosts,known_hosts.old}
  # The directory is the user's own if it lacks this file.
  if is_env_file "$certs/env.sh"; then rm -rf "$certs"; fi
  rmdir "$state" 2> /dev/null || true # the directory stays if it has other files
}

if [ "$dry_run" = no ]; then
  command -v gcloud > /dev/null || fail "gcloud was not found; install the Google Cloud CLI, and then run: gcloud auth login"
fi
case "$command" in
  make) make ;;
  delete) delete ;;
  *-node) change_machines ;;
  *) over_ssh "$command" ;;
esac
