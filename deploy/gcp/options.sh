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
profile=geo
settings=""
jvm=""
wait_seconds=600
secure=no
redis=no
http=no
without=()
change=()
kv_arguments=()
new_zones=()
# The IDs of the machines, the lowest ID that was never used, and the regions that have a subnet.
machine_ids=""
next_machine_id=0
subnet_regions=""
yes=no

add_without() { without+=(--without "$1"); }

read_options() { # ARGUMENT...
  read_arguments "--name --project --regions --zones --machine-type --disk-type --disk-size --state --user --base-port --profile
    --settings --jvm --wait=wait_seconds --without --data-format --read-lease-prefix" \
    "--early-commit --redis --http --no-redis --no-http --secure --yes --dry-run --" "$@"
  [[ "$command" != *-node ]] || read_change "$command" ${change[@]+"${change[@]}"}
}

matches() { printf '%s\n' "$1" | LC_ALL=C grep -Eqx "$2"; } # VALUE REGEX; of one line only

check_options() {
  # Names of machines and subnets begin with it and must not be longer than 63 characters.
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
  case "$profile" in lan | geo | assignment) ;; *) fail "--profile must be lan, geo or assignment, not '$profile'" ;; esac
  check_layout_options
  if [ "$command" = make ] && [ -n "$(layout_settings)" ]; then fail "give --early-commit and --data-format to deploy, not to make"; fi
  if was_given --regions && was_given --zones; then fail "use --regions or --zones, not both"; fi
  set_zones
}

# Runs before anything is created, because Google would refuse such a machine only after its disk exists.
check_machine_type() {
  case "$machine_type" in
    e2-*)
      fail "machine type $machine_type: E2 machines cannot be stopped for maintenance of their host, only migrated, which stops" \
        "the clock that leases depend on; choose another with --machine-type, such as n2d-standard-2"
      ;;
    [a-z]4-* | [a-z]4[a-z]-*) # the fourth generation, which includes the Arm series C4A, N4A and A4X
      fail "machine type $machine_type does not support persistent disks, on which the data is stored; choose another with --machine-type, such as n2d-standard-2"
      ;;
  esac
}

# T2A is the only Arm series that accepts persistent disks.
image_family() {
  case "$machine_type" in
    t2a-*) printf debian-12-arm64 ;;
    *) printf debian-12 ;;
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
  [ -n "$adding" ] || fail "--zones and --regions are not options of $command"
  new_zones=("${zone_list[@]}")
  given="${given// --zones/}"
  given="${given// --regions/}"
}

# The options of `make` are saved for the other commands.
remembered="name project zones user base_port profile jvm machine_type disk_type disk_size secure redis http machine_ids next_machine_id subnet_regions"
changeable=" profile jvm machine_type disk_type disk_size secure redis http " # a new value applies to what is created or started later

remember() { # FILE
  local key
  zones="$(IFS=, && printf '%s' "${zone_list[*]}")"
  machine_ids="$(IFS=, && printf '%s' "${id_list[*]}")"
  subnet_regions="$(IFS=, && printf '%s' "${region_list[*]}")"
  for key in $remembered; do printf '%s %s\n' "$key" "${!key}"; done > "$1.new"
  mv "$1.new" "$1"
}

recall() { # FILE: an option of the command line must not contradict it
  local key value option file_zones=""
  check_input_file file "$1"
  while read -r key value; do
    case " $remembered " in *" $key "*) ;; *) fail "$1: '$key' is unknown" ;; esac
    option="--$(printf '%s' "$key" | tr _ -)"
    if [ "$key" != zones ] && was_given "$option" && [ "${!key}" != "$value" ] && [[ "$changeable" != *" $key "* ]]; then
      fail "$option is $value in $1, not ${!key}; for another cluster, choose another directory with --state"
    fi
    if [ "$key" = zones ]; then file_zones="$value"; fi
    if ! was_given "$option" && [ "$key" != zones ]; then printf -v "$key" '%s' "$value"; fi
  done < "$1"
  if was_given --regions || was_given --zones; then
    set_zones
    zones="$(IFS=, && printf '%s' "${zone_list[*]}")"
    [ "$zones" = "$file_zones" ] || fail "the machines of $1 are in $file_zones, not in $zones. To change them, use add-node," \
      "remove-node or replace-node. For another cluster, choose another directory with --state"
  fi
  zones="$file_zones"
}
