# shellcheck shell=bash disable=SC2154,SC2034
# The option --adopt of deploy/gcp/cluster.sh, which sources this file. It rebuilds a lost state directory from the
# resources in the project. It runs on bash 3.2 and later.

adopt_resources() {
  local marks
  was_given --network || network="" # an outdated state directory may name another one
  find_all
  marks="$(marks_in_project | paste -sd ' ' -)"
  [[ -n "$marks" || "$command" = delete || "$dry_run" = yes ]] || fail "project $project has no cluster $name to adopt"
  [ "$(count_of "$marks")" -le 1 ] || fail "the resources of $name belong to several clusters, with tenure_id $marks"
  mark="${marks:-$mark}"
  disks="$(labeled "$all_disks" -data)"
  instances="$(labeled "$all_instances" "")"
  select_firewalls
  select_own
  if [[ -z "$networks$subnets" && -n "$firewalls" ]]; then IFS=, read -r _ network _ <<< "$firewalls"; fi
}

adopt_options() {
  local id zone own type size
  # A region's position in the list is the third number of its subnet's addresses.
  subnet_regions="$(awk -F, 'NF { split($4, part, "."); at[part[3]] = $3; if (part[3] >= count) count = part[3] + 1 }
    END { for (i = 0; i < count; i++) printf "%s%s", (i ? "," : ""), ((i in at) ? at[i] : "unused") }' <<< "$subnets")"
  set_zones
  [ -n "$disks" ] || return 0
  IFS=, read -r -a region_list <<< "$subnet_regions"
  id_list=() zone_list=()
  while IFS=, read -r id _ zone type size _; do
    id="${id%-data}"
    # A disk may have stayed behind in a zone that was down.
    if has "$instances" "$name-$id" && ! has "$instances" "$name-$id,$name,$zone"; then continue; fi
    add_to_lists "$id" "$zone"
    next_machine_id=$((id + 1))
    was_given --disk-type || disk_type="$type"
    was_given --disk-size || disk_size="$size"
  done <<< "$(cut -c "$((${#name} + 2))-" <<< "$disks" | sort -n)"
  if has "$firewalls" "$name-cluster"; then adopt_ports; fi
  [ -n "$instances" ] || return 0
  IFS=, read -r own _ zone _ _ type _ <<< "$instances"
  was_given --machine-type || machine_type="$type"
  if [ -n "$(migrating_machines)" ] && ! was_given --quorum-reads; then quorum_reads=yes; fi
  [ "$quorum_reads" = yes ] || refuse_migrating_machines
  was_given --user || adopt_user "$own" "$zone"
}

# With other ports, make would close the firewall between the running nodes.
adopt_ports() {
  local ports
  ports="$(gc compute firewall-rules describe "$name-cluster" '--format=value(allowed[].map().firewall_rule().list())' \
    | tr , '\n' | sed -n 's/^tcp:\([0-9]*\).*/\1/p' | in_order)"
  was_given --base-port || base_port=$((${ports%% *} - 100 - id_list[0]))
  number "--base-port, which the firewall rule $name-cluster implies," "$base_port" 1024 55000
  if ! was_given --redis && has_id "$ports" "$(redis_port "${id_list[0]}" "$base_port")"; then redis=yes; fi
  if ! was_given --http && has_id "$ports" "$(http_port "${id_list[0]}" "$base_port")"; then http=yes; fi
  if ! was_given --etcd && has_id "$ports" "$(etcd_port "${id_list[0]}" "$base_port")"; then etcd=yes; fi
}

# The nodes' files are in this user's home directory.
adopt_user() { # MACHINE ZONE
  local items key="[^a-z0-9_-]([a-z_][a-z0-9_-]*):ssh-ed25519 [^ ]+ ${name}[^a-z0-9@-]"
  items="$(gc compute instances describe "$1" "--zone=$2" '--format=value(metadata.items)')"
  [[ " ${items//\\n/ } " =~ $key ]] || fail "$1 has no ssh key of this script; name the cluster's ssh user with --user"
  user="${BASH_REMATCH[1]}"
}
