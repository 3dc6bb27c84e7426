# shellcheck shell=bash disable=SC2154,SC2034
# The commands add-node, remove-node and replace-node of deploy/ssh/cluster.sh, which sources this file. The procedure
# is in deploy/local/changes.sh. It runs on bash 3.2 and later.

change_nodes() {
  local id
  for id in $adding; do
    has_id "${ids[*]}" "$id" || fail "$inventory has no node $id; add a line for it first"
  done
  [ -n "$(ids_except "${ids[*]}" "$adding")" ] || fail "$inventory must also list the nodes that are members already"
  # kv runs on the first of these hosts that has it. A node is often removed because its host is lost.
  nodes="$(ids_except "${ids[*]}" "$adding $removing") $(ids_except "$removing" "$(ids_except "$removing" "${ids[*]}")") $adding"
  find_stage
  if [ "$dry_run" = yes ]; then
    run_kv members
    members="$(ids_except "${ids[*]}" "$adding") $removing"
    voters="$members"
    next_id=$(($(tr ' ' '\n' <<< "$members" | sort -n | tail -n 1) + 1))
  else
    ask_for_members
  fi
  if [ -n "$(ids_except "$adding" "$members")" ]; then
    stage_files
    refuse_mixed_stages
    [ "$dry_run" = yes ] || refuse_other_options
    prepare_certificates "$adding" ""
    warn_of_open_ports
  fi
  change_members
}

# A forgotten option would give the new node another timing profile or other limits than the rest of the cluster.
refuse_other_options() {
  local id i theirs ours
  for id in $nodes; do
    has_id "$members" "$id" || continue
    i="$(index_of "$id")"
    # A login script may print other lines first.
    theirs="$(on_host "$i" cat "$dir/node$id.settings" | sed -n '/^nodeId: /,$p' | without_members)" || continue
    ours="$(settings_of "$i" | without_members)"
    [ "$theirs" != "$ours" ] || return 0
    fail "these options give other settings than node $id has, so nothing was changed. Use the options of the last deploy.
$(grep -vxF -e "$ours" <<< "$theirs" | sed "s/^/  node $id has: /")
$(grep -vxF -e "$theirs" <<< "$ours" | sed 's/^/  these options give: /')"
  done
}

# Other versions of this script write the lines in another order.
without_members() { sed -e '/^  - {id: /d' -e '/^[[:space:]]*#/d' -e '/^[[:space:]]*$/d' | LC_ALL=C sort; }

members_of_inventory() { # in the form that update_members takes
  local i
  for ((i = 0; i < ${#ids[@]}; i++)); do
    say "${ids[i]} ${addresses[i]}:$(peer_port "${ids[i]}" "$base_port") ${addresses[i]}:$(client_port "${ids[i]}" "$base_port")" \
      "${regions[i]} ${priorities[i]}"
  done
}

run_kv() { on_any_node kv "$cluster" "$@"; }

join_node() { # ID MORE_ARGUMENTS
  local i
  i="$(index_of "$1")"
  push_scripts "$i" || fail "$(host "$i") is unreachable; run this command again when it is up"
  [ "$dry_run" = yes ] || say "join --cluster $(cluster_addresses "$base_port" "$adding")$2" > "$staging/node$1.join"
  restart_node "$1"
  [ "$dry_run" = yes ] || rm "$staging/node$1.join"
}

resume_node() { on_node "$(index_of "$1")" start "$1"; } # ID

delete_node() { # ID
  local i code=0
  i="$(index_of "$1")"
  if [ -z "$i" ]; then
    say "$inventory has no node $1, so no host was cleaned up. If that node still runs, stop it."
    return 0
  fi
  remove_from_host "$i" || code=$?
  case "$code" in
    0) ;;
    255) say "$(host "$i") is unreachable, so its files remain. It cannot disturb the cluster if it comes back." ;;
    *) fail "node $1 is no longer a member, but its files were not deleted; run this command again" ;;
  esac
  # deploy/gcp/cluster.sh updates its inventory itself.
  head -n 1 "$inventory" | grep -q '^# Written by deploy/gcp/' || say "Now delete the line of node $1 from $inventory."
}
