# shellcheck shell=bash disable=SC2154,SC2034
# The command recover of deploy/gcp/cluster.sh, which sources this file. It creates a machine for each lost one, and
# deploy/ssh/cluster.sh does the rest. It deletes no machine, because a lost disk may have the only copy of some writes.
# It runs on bash 3.2 and later.

recover_machines() {
  local id lost old_cluster_id
  if [ ! -f "$state/inventory" ] || [ ! -f "$state/cluster" ]; then fail "there is no cluster in $state"; fi
  old_cluster_id="$(sed -n 's/^cluster_id //p' "$state/cluster")"
  lost="$(ids_except "${without[*]-}" --without)"
  for id in $lost; do number --without "$id" 0 9999; done
  if [ "$cluster_id" != "${old_cluster_id:-$name}" ]; then
    plan_replacements
    [ -z "$adding" ] || make_new_machines
    trap 'explain_unfinished_recovery >&2' EXIT
    over_ssh recover
    trap - EXIT
    remember_only cluster_id profile jvm early_commit preallocate_log
  elif [ ! -f "$state/replacements" ] || ! grep -qxF "$cluster_id" "$state/replacements"; then
    fail "the cluster already has the ID $cluster_id. A recovery needs a new --cluster-id"
  fi
  for id in $lost; do
    remove_from_lists "$id"
    set_inventory_line "$id" ""
  done
  remember
  write_ssh_config
  rm "$state/replacements"
  [ -z "$lost" ] || say "The lost machines may still be billed, and must not start again. To delete them and their disks," \
    "run: $me remove-node $lost --state $(quoted "$state")"
}

explain_unfinished_recovery() {
  local cancel
  say "$me: the recovery is not complete${adding:+, and the new machines $adding are billed}. To continue, run this command again."
  [ ! -f "$state/before-$cluster_id.backup.unfinished" ] || return 0 # The old nodes may be retired already.
  cancel="$(quoted rm "$state/replacements")"
  [ -z "$adding" ] || cancel="$me remove-node $adding --state $(quoted "$state") && $cancel"
  say "To cancel it, ${adding:+bring back a majority of the old nodes, and }run: $cancel"
}

# Sets $adding. The file "replacements" has the new cluster ID, and a line "LOST,NEW" for each machine, so that a
# repeated command creates no further ones.
plan_replacements() {
  local id new planned i=0 targets=() next="$next_machine_id" plan="$cluster_id"
  for id in $lost; do
    [ -n "$(zone_of "$id")" ] || fail "--without $id: there is no such node; the nodes are ${id_list[*]}"
  done
  [ "$(count_of "$lost")" -eq "$(count_of "$(tr ' ' '\n' <<< "$lost" | in_order)")" ] || fail "--without names a node twice"
  [ -n "$(ids_except "${id_list[*]}" "$lost")" ] || fail "--without leaves no survivor; restore a backup instead"
  [[ "${#new_zones[@]}" -eq 0 || "${#new_zones[@]}" -eq "$(count_of "$lost")" ]] \
    || fail "--zones or --regions must name one location for each --without"
  planned="$(read_small_file "$state/replacements")" || refuse_healthy_cluster
  for id in $lost; do
    new="$(field "$planned" "$id" 2)"
    [ -n "$(zone_of "$new")" ] || new=$((next++))
    plan+=$'\n'"$id,$new"
    if ! has_id "$lost" "$new"; then
      adding="$adding${adding:+ }$new"
      [ -n "$(zone_of "$new")" ] || new="$id"
      targets+=("${new_zones[i]:-$(zone_of "$new")}")
    fi
    i=$((i + 1))
  done
  new_zones=(${targets[@]+"${targets[@]}"})
  plan_new_machines "$lost"
  say "$plan" > "$state/replacements"
}

# The thorough checks come later, but this one needs no new machine.
refuse_healthy_cluster() {
  if (without=() kv_arguments=(health) && over_ssh kv) > /dev/null 2>&1 \
    || names_leader "$(without=() kv_arguments=(status) && over_ssh kv 2> /dev/null)"; then
    fail "the cluster has a leader, so it needs no recovery. To replace a lost machine, use replace-node"
  fi
}
