# shellcheck shell=bash disable=SC2154,SC2034
# The commands add-node, remove-node and replace-node of deploy/gcp/cluster.sh, which sources this file. They create and
# delete the machines, and deploy/ssh/cluster.sh changes the members in between. It runs on bash 3.2 and later.

change_machines() {
  local id
  if [ ! -f "$state/inventory" ] || [ ! -f "$state/cluster" ]; then fail "there is no cluster in $state; run $me make and deploy first"; fi
  plan_new_machines "$removing"
  [ -n "$(ids_except "${id_list[*]}" "$removing")" ] || fail "the cluster must keep at least one machine; to delete it, use delete"
  confirm_removal "$(ids_except "${id_list[*]}" "$removing")" "their machines and disks"
  if [ "$dry_run" = yes ]; then copy_state; fi
  [ -z "$adding" ] || make_new_machines
  # shellcheck disable=SC2086 # one word per ID
  over_ssh "$command" $removing $adding --yes
  remember_only profile jvm
  [ -z "$removing" ] || delete_old_machines
}

zone_of() { # ID: prints nothing if there is no such machine
  local i
  for ((i = 0; i < ${#id_list[@]}; i++)); do
    if [ "${id_list[i]}" = "$1" ]; then printf '%s' "${zone_list[i]}"; fi
  done
}

# Adds the new machines to the lists, unless an interrupted command has done so. The zones are in the order of the IDs
# as typed.
plan_new_machines() { # LEAVING_IDS
  local id zone known i=0 typed="${change[*]-}"
  [ -n "$adding" ] || return 0
  [ "$command" = add-node ] || typed="$adding"
  [ "${#new_zones[@]}" -eq 0 ] || [ "${#new_zones[@]}" -eq "$(count_of "$typed")" ] \
    || fail "--zones or --regions must name one location for each new node: $typed"
  for id in $typed; do
    known="$(zone_of "$id")"
    zone="${new_zones[i]:-$known}"
    i=$((i + 1))
    if [ -n "$known" ]; then
      [ "$zone" != "$known" ] || continue
      has_id "$blank_ids" "$id" || fail "$name-$id already exists in $known, not in $zone"
      abandoned="$abandoned $id:$known"
      remove_from_lists "$id"
      add_to_lists "$id" "$zone"
      continue
    fi
    refuse_used_id "$id" "$next_machine_id"
    if [ -n "$removing" ]; then
      [ -n "$(zone_of "$removing")" ] || fail "there is no node $removing to replace; the nodes are ${id_list[*]}"
      zone="${zone:-$(zone_of "$removing")}"
    fi
    [ -n "$zone" ] || fail "add-node needs a location for each new machine, as in: add-node $id --zones us-west1-b"
    add_to_lists "$id" "$zone"
    blank_ids="$blank_ids${blank_ids:+ }$id"
  done
  [ "$(count_of "$(ids_except "${id_list[*]}" "$1")")" -le 9 ] || fail "a cluster can have at most 9 machines"
  for id in $adding; do
    [ "$id" -lt "$next_machine_id" ] || next_machine_id=$((id + 1))
  done
}

# A dry run works on a copy, which gets example addresses for the new machines.
copy_state() {
  local copy
  copy="$(mktemp -d)"
  cp "$state/inventory" "$copy"
  state="$copy"
  trap 'rm -rf "$state"' EXIT
}

make_new_machines() {
  local id zone address targets=()
  check_machine_type
  for id in $adding; do targets+=("$(zone_of "$id")"); done
  check_zones "${targets[@]}"
  find_all "${targets[@]}"
  refuse_other_cluster
  check_network "${targets[@]}"
  delete_abandoned
  remember
  if [ "$dry_run" = yes ]; then firewalls="$name-cluster,$name"; else trap tell_what_is_billed EXIT; fi
  make_regions "${targets[@]}"
  open_ports
  for id in $adding; do make_machine "$id" "$(zone_of "$id")"; done
  find_instances "${targets[@]}"
  blank_ids="$(ids_except "$blank_ids" "$adding")"
  remember
  [ "$dry_run" = yes ] || trap - EXIT
  for id in $adding; do
    zone="$(zone_of "$id")"
    address="$(field "$instances" "$name-$id,$name,$zone" 5)"
    [ "$dry_run" = no ] || address=10.70.0.100
    [ -n "$address" ] || fail "$name-$id has no address"
    set_inventory_line "$id" "$id ${zone%-*} $address $name-$id"
  done
  write_ssh_config
}

# The other lines stay as they are, because a lost machine has no address that gcloud could list.
set_inventory_line() { # ID LINE: an empty line removes the node
  awk -v id="$1" -v line="$2" '$1 != id; END { if (line != "") print line }' "$state/inventory" > "$state/inventory.new"
  mv "$state/inventory.new" "$state/inventory"
}

remove_from_lists() { # ID
  local i all_ids=("${id_list[@]}") all_zones=("${zone_list[@]}")
  id_list=()
  zone_list=()
  for ((i = 0; i < ${#all_ids[@]}; i++)); do
    [ "${all_ids[i]}" = "$1" ] || add_to_lists "${all_ids[i]}" "${all_zones[i]}"
  done
}

# The machines leave the state first, so that make cannot create them again, and the cluster is usable without them.
delete_old_machines() {
  local id machine old="" left=""
  for id in $removing; do
    old="$old $id:$(zone_of "$id")"
    remove_from_lists "$id"
    set_inventory_line "$id" ""
  done
  remember
  write_ssh_config
  find_firewalls
  [ "$dry_run" = no ] || firewalls="$name-cluster,$name"
  open_ports
  for machine in $old; do delete_machine "$machine" || left="$left $name-${machine%:*}"; done
  [ -z "$left" ] || fail "the change of members is complete, but these machines or their disks may still be billed:$left." \
    "To delete them, run this command again when their zone responds."
}

# A machine often moves because its zone is down, so a failure does not stop the command.
delete_abandoned() {
  local machine
  for machine in $abandoned; do
    delete_machine "$machine" || say "$me: warning: $name-${machine%:*} or its blank disk may remain in ${machine#*:}," \
      "and is billed until you delete it or the cluster" >&2
  done
}

# This must not run in a subshell, which would continue to delete after the script has been killed.
delete_machine() { # ID:ZONE: without a zone, it looks in all zones
  local own="$name-${1%:*}" zone="${1#*:}" all_instances instances all_disks disks failed=""
  find_instances ${zone:+"$zone"} && find_disks ${zone:+"$zone"} || return 1
  if [ "$dry_run" = yes ]; then
    instances="$own,$name,${zone:-ZONE}"
    disks="$own-data,$name,${zone:-ZONE}"
  fi
  each "$(grep "^$own," <<< "$instances")" delete_instance
  each "$(grep "^$own-data," <<< "$disks")" delete_disk
  [ -z "$failed" ]
}
