# shellcheck shell=bash disable=SC2034,SC2154
# Reads and validates the options of deploy/gcp/cluster.sh, which sources this file. It runs on bash 3.2 and later.

name=tenure
project=""
regions=gcp3
zones=""
machine_type=n2d-standard-2
disk_type=pd-ssd
disk_size=20
state=""
user=tenure-admin
base_port=7000
settings=""
jvm=""
wait_seconds=600
keep=7
secure=no
insecure=no
redis=no
http=no
etcd=no
without=()
change=()
kv_arguments=()
new_zones=()
# The IDs of the machines, the lowest ID that was never used, and the regions that have a subnet.
machine_ids=""
next_machine_id=0
subnet_regions=""
# The machines that have never been in the inventory. Their disks are blank, so they may still move to another zone.
blank_ids=""
abandoned="" # ID:ZONE of those that this command moves
network=""
recalled_network=""
recalled_quorum_reads=no
subnet_names=""
image=""
image_family=""
image_project=debian-cloud
cluster_id=""
restore=""
node_jar=""
adopt=no
yes=no
mark=""
deployed=yes # begin_state changes it for a new cluster

add_without() { without+=(--without "$1"); }

read_options() { # ARGUMENT...
  read_arguments "--name --project --regions --zones --machine-type --disk-type --disk-size --state --user --base-port --profile
    --settings --jvm --wait=wait_seconds --without --read-lease-prefix --restore --cluster-id
    --network --subnets=subnet_names --image --image-family --image-project --node-jar --keep" \
    "--early-commit --no-early-commit --quorum-reads --no-quorum-reads --preallocate-log --no-preallocate-log --adopt --redis --http
    --etcd --no-redis --no-http --no-etcd --secure --insecure --yes --dry-run --" "$@"
  read_early_commit
  [[ "$command" != *-node ]] || read_change "$command" ${change[@]+"${change[@]}"}
}

matches() { # VALUE REGEX
  local LC_ALL=C whole="^($2)\$"
  [[ "$1" =~ $whole ]]
}

check_options() {
  # The names of machines and subnets begin with the cluster's name, and are limited to 63 characters.
  matches "$name" '[a-z]([a-z0-9-]{0,18}[a-z0-9])?' || fail "--name must be up to 20 lowercase letters, digits and dashes, not '$name'"
  [ -z "$project" ] || matches "$project" '([a-z0-9.-]+:)?[a-z][a-z0-9-]{4,28}[a-z0-9]' || fail "'$project' is not a valid project ID"
  matches "$machine_type" '[a-z0-9]+(-[a-z0-9]+)+' || fail "'$machine_type' is not a machine type such as n2d-standard-2"
  case "$disk_type" in
    pd-standard | pd-balanced | pd-ssd) ;;
    *) fail "--disk-type must be pd-standard, pd-balanced or pd-ssd, not '$disk_type'" ;;
  esac
  number --disk-size "$disk_size" 10 65536
  number --base-port "$base_port" 1024 55000
  number --wait "$wait_seconds" 1 7200
  matches "$user" '[a-z_][a-z0-9_-]{0,31}' || fail "'$user' is not a valid user name"
  check_profile
  matches "$cluster_id" '[A-Za-z0-9._-]*' || fail "--cluster-id may contain only letters, digits, dots, dashes and underscores"
  local resource='[a-z]([a-z0-9-]{0,61}[a-z0-9])?'
  matches "$network" "($resource)?" || fail "--network must be the name of a network in the project, not '$network'"
  matches "$subnet_names" '[a-z0-9,-]*' || fail "--subnets must be names with commas between them, not '$subnet_names'"
  matches "$image$image_family" '[a-z0-9-]*' || fail "'$image$image_family' is not the name of an image or image family"
  matches "$image_project" '[a-z0-9][a-z0-9.:-]*' || fail "--image-project must be a project ID, not '$image_project'"
  if was_given --image && was_given --image-family; then fail "use --image or --image-family, not both"; fi
  ! was_given --image-family || image=""
  if was_given --regions && was_given --zones; then fail "use --regions or --zones, not both"; fi
  set_zones
}

only_for() { # COMMANDS OPTION...
  local option
  for option in "${@:2}"; do
    ! was_given "$option" || has_id "$1" "$command" || fail "$option is only for ${1// /, }"
  done
}

# Runs before anything is created, because Google would refuse such a machine only after its disk exists.
check_machine_type() {
  case "$machine_type" in
    e2-*)
      [ "$quorum_reads" = no ] || return 0
      fail "machine type $machine_type: E2 machines cannot be stopped for maintenance of their host, only migrated, which stops" \
        "the clock that leases depend on; use --quorum-reads, or choose another with --machine-type, such as n2d-standard-2"
      ;;
    [a-z]4-* | [a-z]4[a-z]-*) # the fourth generation, which includes the Arm series C4A, N4A and A4X
      fail "machine type $machine_type does not support persistent disks, on which the data is stored; choose another with --machine-type, such as n2d-standard-2"
      ;;
  esac
}

# T2A is the only Arm series that accepts persistent disks.
image_option() {
  case "$image:$image_family:$machine_type" in
    ::t2a-*) say --image-family=debian-13-arm64 ;;
    ::*) say --image-family=debian-13 ;;
    :*) say "--image-family=$image_family" ;;
    *) say "--image=$image" ;;
  esac
}

# One machine in each zone, in this order. Their IDs count from 0, unless the members have changed.
set_zones() {
  case "$regions" in
    gcp3) list="us-east1,europe-west1,asia-northeast1" ;;
    gcp3us) list="us-east1,us-central1,us-west1" ;;
    gcp5) list="us-east1,us-central1,us-west1,europe-west1,asia-northeast1" ;;
    *) list="$regions" ;;
  esac
  if [ -n "$zones" ]; then list="$zones"; fi
  IFS=, read -r -a places <<< "$list"
  [ "${#places[@]}" -gt 0 ] || fail "--regions or --zones must name at least one location"
  [ "${#places[@]}" -le 9 ] || [ -n "$machine_ids" ] || fail "${#places[@]} machines were requested, but the limit is 9"
  local recalled_ids
  IFS=, read -r -a recalled_ids <<< "$machine_ids"
  IFS=, read -r -a region_list <<< "$subnet_regions"
  id_list=()
  zone_list=()
  for place in "${places[@]}"; do
    if [ -n "$zones" ]; then
      matches "$place" '[a-z]+-[a-z]+[0-9]+-[a-z]' || fail "'$place' is not a zone such as us-east1-b"
    else
      matches "$place" '[a-z]+-[a-z]+[0-9]+' || fail "'$place' is neither a region such as us-east1 nor one of gcp3, gcp3us, gcp5"
      place="$place-b" # each of the regions above has a zone b
    fi
    add_to_lists "${recalled_ids[${#id_list[@]}]:-${#id_list[@]}}" "$place"
  done
  [ -n "$machine_ids" ] || next_machine_id="${#id_list[@]}"
}

# A region keeps its position in the list, which determines the addresses of its subnet.
add_to_lists() { # ID ZONE
  id_list+=("$1")
  zone_list+=("$2")
  case " ${region_list[*]-} " in *" ${2%-*} "*) ;; *) region_list+=("${2%-*}") ;; esac
}

# For the commands that add nodes, --zones and --regions describe only the new machines.
take_new_zones() {
  was_given --zones || was_given --regions || return 0
  [[ -n "$adding" || "$command" = recover ]] || fail "--zones and --regions are not options of $command"
  new_zones=("${zone_list[@]}")
  given="${given// --zones/}"
  given="${given// --regions/}"
}

# The options of `make` are saved for the other commands.
remembered="name project zones user base_port profile jvm machine_type disk_type disk_size secure insecure redis http etcd machine_ids next_machine_id subnet_regions"
remembered+=" mark deployed blank_ids cluster_id early_commit quorum_reads preallocate_log"
remembered+=" network subnet_names image image_family image_project"
# A new value of any other option applies to what is created or started later.
fixed="name project user base_port"

begin_state() {
  [[ "$adopt" = no && ! -f "$state/inventory" ]] || return 0
  deployed=no
  blank_ids="${id_list[*]}"
}

remember_only() { # KEY...
  local key
  [[ "$dry_run" = no && -f "$state/cluster" ]] || return 0
  {
    awk -v keys=" $* " '!index(keys, " " $1 " ")' "$state/cluster"
    for key in "$@"; do printf '%s %s\n' "$key" "${!key}"; done
  } > "$state/cluster.new"
  mv "$state/cluster.new" "$state/cluster"
}

# The nodes may yet refuse some options, so those keep their saved values.
remember() {
  local key kept="cluster_id early_commit quorum_reads preallocate_log"
  case "$command" in make | delete) kept="" ;; *-node | recover) kept+=" profile jvm" ;; esac
  [ -f "$state/cluster" ] || kept=""
  [ "$dry_run" = no ] || return 0
  mkdir -p "$state"
  chmod 700 "$state"
  zones="$(IFS=, && printf '%s' "${zone_list[*]}")"
  machine_ids="$(IFS=, && printf '%s' "${id_list[*]}")"
  subnet_regions="$(IFS=, && printf '%s' "${region_list[*]}")"
  for key in $remembered; do
    if has_id "$kept" "$key"; then sed -n "/^$key /p" "$state/cluster"; else printf '%s %s\n' "$key" "${!key}"; fi
  done > "$state/cluster.new"
  mv "$state/cluster.new" "$state/cluster"
}

recall() { # FILE: an option of the command line must not contradict it
  local key value option file_zones=""
  check_input_file file "$1"
  if ! grep -q '^mark .' "$1" || grep -qx 'unmarked yes' "$1"; then
    fail "the cluster of $1 has resources without a tenure_id, which only the script of version 0.10.0 recognizes." \
      "Use that script to take a backup and to delete the cluster, and then restore the backup into a new one."
  fi
  while read -r key value; do
    case "$key:$value" in data_format:* | deleting:* | unmarked:no) continue ;; esac # older versions saved these too
    case " $remembered " in *" $key "*) ;; *) fail "$1: '$key' is unknown" ;; esac
    option="--${key//_/-}"
    [ "$key" != subnet_names ] || option=--subnets
    [ "$key" != network ] || recalled_network="$value"
    [ "$key" != quorum_reads ] || recalled_quorum_reads="$value"
    if has_id "$fixed" "$key" && was_given "$option" && [ "${!key}" != "$value" ]; then
      fail "$option is $value in $1, not ${!key}; for another cluster, choose another directory with --state"
    fi
    if [ "$key" = zones ]; then file_zones="$value"; fi
    if ! was_given "$option" && [ "$key" != zones ]; then printf -v "$key" '%s' "$value"; fi
  done < "$1"
  # Version 0.11.0 saved "default", and gave such a cluster the setting earlyCommit at its first deployment.
  [ "$early_commit" != default ] || early_commit="$deployed"
  if was_given --regions || was_given --zones; then
    set_zones
    zones="$(IFS=, && printf '%s' "${zone_list[*]}")"
    case "$command:$dry_run" in
      make:* | delete:* | deploy:yes) if moves_only_blank_machines "$file_zones"; then return 0; fi ;;
    esac
    [ "$zones" = "$file_zones" ] || fail "the machines of $1 are in $file_zones, not in $zones. To change them, use add-node," \
      "remove-node or replace-node. For another cluster, choose another directory with --state"
  fi
  zones="$file_zones"
}

moves_only_blank_machines() { # OLD_ZONES: sets $abandoned
  local i old
  IFS=, read -r -a old <<< "$1"
  [ "${#old[@]}" -eq "${#zone_list[@]}" ] || return 1
  for ((i = 0; i < ${#old[@]}; i++)); do
    [ "${old[i]}" != "${zone_list[i]}" ] || continue
    has_id "$blank_ids" "${id_list[i]}" || return 1
    abandoned="$abandoned ${id_list[i]}:${old[i]}"
  done
}
