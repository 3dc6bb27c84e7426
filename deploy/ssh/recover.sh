# shellcheck shell=bash disable=SC2154,SC2034
# The command recover of deploy/ssh/cluster.sh, which sources this file. It saves the best survivor's data as a backup,
# retires the old nodes, and restores that backup. It runs on bash 3.2 and later.
#
# The best survivor is retired last. A repeated run therefore either finds it, and begins again with all checks, or
# finds the complete backup. The file BACKUP.unfinished has the old security stage until the new cluster is complete.

recover_cluster() {
  local old_nodes="" new_nodes="" old_cluster_id="" best="" best_term best_index findings="" id other
  restore="$(dirname "$inventory")/before-$cluster_id.backup"
  stage_files
  find_stage
  survey_hosts
  [[ -z "$old_nodes" || -z "$new_nodes" ]] || fail "the nodes $new_nodes already belong to $cluster_id, but the nodes" \
    "$old_nodes to $old_cluster_id. Nothing was changed. Take the latter out of $inventory"
  if [ -n "$best" ]; then
    choose_data
  elif [[ -n "$new_nodes" && -f "$restore" ]] && has_finished_restore; then
    rm -f "$restore.unfinished"
    on_any_node status "$cluster" 0 || fail "the recovery into $cluster_id is over. Another one needs a new --cluster-id"
    say "The recovery into $cluster_id was already complete."
    return 0
  elif [ ! -f "$restore.unfinished" ]; then
    [ -z "$new_nodes" ] || fail "the hosts already belong to cluster $cluster_id. A recovery needs a new --cluster-id"
    for other in "${restore%/*}"/before-*.backup.unfinished; do
      [ ! -e "$other" ] || fail "$other shows an interrupted recovery. Repeat the command with that --cluster-id"
    done
    fail "no host has data that passes the checks, so nothing was changed:$findings
These directories may still hold the last copy of your data. Copy them to another machine first, because remove and delete destroy them.
Then correct the cause and repeat this command, or run tenure recover by hand, which can read a rejoining node and some
corrupt ones; see docs/backup.md#recover-from-a-survivor. Restore an older backup only if that fails too."
  fi
  check_backup_file "$restore"
  for id in $(ids_except "$old_nodes" "$best") $best; do
    on_node "$(index_of "$id")" retire "$id" "before-$cluster_id" || fail "node $id was not retired; run this command again"
  done
  restore_cluster "$(cat "$restore.unfinished")"
  rm "$restore.unfinished"
  say "The cluster is recovered as $cluster_id. Restart all clients, and make sure that no lost host starts its node again."
}

# The survivor whose data an interrupted run has saved may have been lost since.
choose_data() {
  local other
  for other in "${restore%/*}"/before-*.backup; do
    if [ "$other" != "$restore" ] && is_ahead_of_survivors "$other"; then
      fail "an interrupted recovery saved $other, which is newer than the data of every host. Repeat the command with that --cluster-id"
    fi
  done
  if is_ahead_of_survivors "$restore"; then
    confirm_recovery "$restore, which the interrupted run saved, and which is newer than that of every host"
  else
    confirm_recovery "node $best"
    save_survivor
  fi
}

is_ahead_of_survivors() { # BACKUP
  local origin its_cluster index term
  [[ -f "$1" && -f "$1.unfinished" ]] || return 1
  origin="$(origin_of "$1")" || fail "cannot read $1, which may have the newest data; no node was changed"
  read -r its_cluster index term <<< "$origin"
  [ "$its_cluster" = "$old_cluster_id" ] || return 1
  [ "$term" -gt "$best_term" ] || { [ "$term" -eq "$best_term" ] && [ "$index" -gt "$best_index" ]; }
}

has_finished_restore() {
  [[ ! -f "$restore.unfinished" || "$(data_of "$(printf '%s\n' "${ids[@]}" | sort -n | sed -n 1p)")" = used ]]
}

# Sets $old_nodes, $new_nodes, $old_cluster_id, $findings, $best, $best_term and $best_index. As in an election, the
# best log is the one whose last entry has the highest term, and then the highest index.
survey_hosts() {
  local id i reply its_cluster term index problem ranking=""
  for id in $nodes; do
    i="$(index_of "$id")"
    { push_scripts "$i" && send_jar "$i" node/target/node.jar node.jar.new; } || refuse_unreachable "$i"
    reply="$(on_node "$i" survey "$id" | tail -n 1)" || fail "$(host "$i") cannot be used; no node was changed"
    read -r its_cluster term index problem <<< "$reply"
    if [ "$its_cluster" = "$cluster_id" ]; then
      new_nodes="$new_nodes${new_nodes:+ }$id"
    elif [ -z "$term" ]; then
      findings+=$'\n'"  $(host "$i"): a new host"
    else
      [ "${old_cluster_id:=$its_cluster}" = "$its_cluster" ] \
        || fail "the hosts belong to two clusters, $old_cluster_id and $its_cluster; no node was changed"
      old_nodes="$old_nodes${old_nodes:+ }$id"
      findings+=$'\n'"  $(host "$i"): term $term, index $index${problem:+; skipping $problem}"
      [ -n "$problem" ] || ranking+="$term $index $id"$'\n'
    fi
  done
  read -r best_term best_index best <<< "$(printf %s "$ranking" | sort -k 1,1nr -k 2,2nr -k 3,3n)"
}

# The options and the certificates are checked while the old nodes are untouched.
confirm_recovery() { # SOURCE
  local answer=""
  if on_node_as_root "$(index_of "$best")" kv "$cluster" health > /dev/null 2>&1 \
    || names_leader "$(on_node_as_root "$(index_of "$best")" kv "$cluster" status 2> /dev/null)"; then
    fail "cluster $old_cluster_id has a leader, so it needs no recovery. To replace a lost host, use replace-node"
  fi
  (cluster_id="$old_cluster_id" members="$best" stage="${stage_of[best]}" && refuse_other_options) || exit 1
  prepare_certificates "$nodes" "$best"
  say "Cluster $old_cluster_id has no leader. These hosts will form cluster $cluster_id:$findings"
  say "It gets the data of $1. All writes after its index are lost, even acknowledged ones."
  say "Users and tokens that were removed after that index come back."
  say "The old nodes are stopped for good, and their data directories are renamed."
  [ "$yes" = no ] || return 0
  printf 'Continue only if the other members will never come back. Type "yes" to continue: '
  read -r answer || true
  [ "$answer" = yes ] || fail "no node was changed"
}

save_survivor() {
  local partial="$restore.part"
  ssh_to "$(index_of "$best")"
  rm -f -- "$partial"
  (umask 077 && : > "$partial") || fail "cannot write $partial; no node was changed"
  "${ssh_words[@]}" "echo $output_mark && $(quoted bash "$dir/node.sh" salvage "$best")" < /dev/null \
    | after_output_mark > "$partial" || {
    rm -f -- "$partial"
    fail "the data of node $best was not saved, and no data was changed. Correct the cause, and run this command again"
  }
  commit_backup "$partial" "$restore"
  say "$stage" > "$restore.unfinished"
}
