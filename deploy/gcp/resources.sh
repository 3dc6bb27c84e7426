# shellcheck shell=bash disable=SC2154,SC2034
# Calls gcloud, and finds out which resources belong to the cluster. deploy/gcp/cluster.sh sources this file. It runs on
# bash 3.2 and later.
#
# Each resource is marked with a random ID from the state directory, $mark: machines and disks in a label, and the
# others in their description.

# Otherwise, a list that has failed prints a warning, and looks like an empty one.
export CLOUDSDK_COMPUTE_ALLOW_PARTIAL_ERROR=false
exec 3>&1

gc() { # COMMAND...: runs gcloud in this project, without prompts
  local said code=0
  { said="$(run gcloud "$@" "--project=$project" --quiet 2>&1 >&4)" || code=$?; } 4>&1
  [ -z "$said" ] || say "$said" >&2
  [ "$code" -eq 0 ] || advice_for "$said" >&2
  return "$code"
}

advice_for() { # ERROR
  case "$1" in
    *SERVICE_DISABLED* | *"has not been used in project"* | *"not enabled on project"*)
      say "$me: an API is disabled. Run: gcloud services enable compute.googleapis.com iap.googleapis.com" \
        "--project=$project"
      ;;
    *ZONE_RESOURCE_POOL_EXHAUSTED* | *"does not have enough resources"*)
      say "$me: the zone has no spare machine. Run this command again with other --zones or another --machine-type."
      ;;
    *compute.requireOsLogin*)
      say "$me: the organization policy constraints/compute.requireOsLogin forbids the ssh key that this script uses." \
        "Have project $project exempted, or create the machines yourself and use deploy/ssh/cluster.sh."
      ;;
    *compute.trustedImageProjects*)
      say "$me: a policy forbids the image. Choose another with --image-project, and --image-family or --image."
      ;;
    *"'compute.networks.create'"*) say "$me: you may not create a network. Name an existing one with --network." ;;
    *machineTypes/*"was not found"*)
      say "$me: this zone has no machine type $machine_type. Choose --zones from:" \
        "gcloud compute machine-types list --filter=name=$machine_type"
      ;;
  esac
}

find_project() {
  [ -z "$project" ] || return 0
  if [ "$dry_run" = yes ]; then
    quoted gcloud config get-value project
    project=PROJECT
    return 0
  fi
  project="$(gcloud config get-value project 2> /dev/null)" || fail "gcloud did not name its project; use --project ID"
  case "$project" in '' | '(unset)') fail "no project is selected; use --project ID, or run gcloud config set project ID" ;; esac
}

# Prints a line for each resource in the project. The script filters the lists itself, because a misread gcloud filter
# could list, and so delete, other people's resources.
list() { # KIND SCOPE FIELDS: SCOPE is an option that names zones or regions, or is empty
  local kind
  read -r -a kind <<< "$1"
  if [ "$dry_run" = yes ]; then
    gc compute "${kind[@]}" list ${2:+"$2"} "--format=csv[no-heading]($3)" >&3
  else
    gc compute "${kind[@]}" list ${2:+"$2"} "--format=csv[no-heading]($3)" || fail "gcloud could not list $1"
  fi
}

# Lists all resources, and selects those of the cluster. With zones, an outage anywhere else does not matter.
find_all() { # [ZONE...]
  local scope=""
  [ $# -eq 0 ] || scope="--regions=$(distinct "${@%-*}")"
  all_networks="$(list networks "" name,description)"
  all_subnets="$(list "networks subnets" "$scope" 'name,network.basename(),region.basename(),ipCidrRange,description')"
  all_routers="$(list routers "$scope" 'name,network.basename(),region.basename(),nats[0].name,description')"
  find_firewalls
  find_disks "$@"
  find_instances "$@"
  select_own
}

distinct() { printf '%s\n' "$@" | sort -u | paste -sd, -; } # WORD...: joins them with commas

find_firewalls() {
  all_firewalls="$(list firewall-rules "" 'name,network.basename(),targetTags[0],description')"
  select_firewalls
}

find_disks() { # [ZONE...]
  all_disks="$(list disks "${1:+--zones=$(distinct "$@")}" \
    'name,labels.tenure,zone.basename(),type.basename(),sizeGb,labels.tenure_id')" \
    || return 1
  disks="$(labeled "$all_disks" -data)"
}

find_instances() { # [ZONE...]
  local fields='name,labels.tenure,zone.basename(),status,networkInterfaces[0].networkIP,machineType.basename()'
  fields+=,scheduling.onHostMaintenance
  all_instances="$(list instances "${1:+--zones=$(distinct "$@")}" "$fields,labels.tenure_id")" \
    || return 1
  instances="$(labeled "$all_instances" "")"
}

# The name counts too, because a machine or disk that someone has cloned has the labels of the original.
labeled() { # LINES SUFFIX
  awk -F, -v name="$name" -v suffix="$2" -v mark="$mark" \
    '$2 == name && $1 ~ "^" name "-[0-9]+" suffix "$" && $NF "" == mark ""' <<< "$1"
}

# A copy of a resource has the description of the original, so the name counts here too.
described() { # LINES NAMED: a condition in awk for the name
  awk -F, -v name="$name" -v mark="tenure_id=$mark" '('"$2"') && $NF == mark' <<< "$1"
}
subnets=""

# shellcheck disable=SC2016 # these are fields of awk
select_firewalls() {
  firewalls="$(described "$all_firewalls" '$1 == name "-cluster" || $1 == name "-ssh"')"
}

# Also sets $foreign to the names of other people's resources in the network that has the cluster's name.
# shellcheck disable=SC2016 # these are fields of awk
select_own() {
  subnets="$(described "$all_subnets" '$1 == name "-" $3')"
  routers="$(described "$all_routers" '$1 == name "-" $3')"
  foreign="$(printf '%s\n' "$subnets" "$firewalls" "$routers" = "$all_subnets" "$all_firewalls" "$all_routers" \
    | awk -F, -v name="$name" '$0 == "=" { all = 1 } !all { own[$0] = 1 } $2 == name && !own[$0] { printf " %s", $1 }')"
  networks="$(described "$all_networks" '$1 == name')"
}

has() { [[ $'\n'"$1" = *$'\n'"$2,"* ]]; } # LINES FIRST_FIELDS

row() { # LINES FIRST_FIELDS
  has "$1" "$2" || return 0
  local rest=$'\n'"$1"
  rest="${rest#*$'\n'"$2,"}"
  say "$2,${rest%%$'\n'*}"
}

field() { # LINES FIRST_FIELDS NUMBER
  local fields
  IFS=, read -r -a fields <<< "$(row "$1" "$2")"
  say "${fields[$3 - 1]:-}"
}

# Prints the marks of all clusters with this name.
marks_in_project() {
  {
    printf '%s\n' "$all_networks" "$all_firewalls" "$all_subnets" \
      | sed -nE "s/^($name|$name-cluster,.*|$name-ssh,.*|[^,]*,$name,.*,10[.]70[.].*),tenure_id=([0-9a-f]+)\$/\2/p"
    printf '%s\n' "$all_instances" "$all_disks" \
      | awk -F, -v name="$name" '$2 == name && $1 ~ "^" name "-[0-9]+(-data)?$" && $NF != "" { print $NF }'
  } | sort -u
}

refuse_other_cluster() {
  local other
  for other in $(marks_in_project); do
    [ "$other" = "$mark" ] \
      || fail "project $project has a cluster $name that was not created from $state, so nothing was changed." \
        "Name its directory with --state, or choose another --name. If its directory is lost, add --adopt, with a new --state."
  done
}
