# shellcheck shell=bash disable=SC2154,SC2034
# deploy --restore of deploy/ssh/cluster.sh, which sources this file. It restores the backup on the node with the
# lowest ID, and adds the other nodes as add-node does. It runs on bash 3.2 and later.

restore_cluster() { # [SECURITY_STAGE]
  local first checksum
  [ "$backup_cluster_id" != "$cluster_id" ] \
    || fail "$restore is a backup of cluster $cluster_id. A restore creates a new cluster, so choose another --cluster-id"
  checksum="$(cksum < "$restore")"
  first="$(printf '%s\n' "${ids[@]}" | in_order)"
  first="${first%% *}"
  stage_files
  find_stage
  [ $# -eq 0 ] || stage="$1" secure=no
  if [ "$dry_run" = yes ] || [ "$(data_of "$first")" != "restored $checksum" ]; then
    [ "$dry_run" = yes ] || refuse_used_hosts
    restore_first_node "$first" "$checksum"
  else
    report_consent
  fi
  resume_node "$first"
  adding="$(ids_except "$(printf '%s\n' "${ids[@]}" | in_order)" "$first")"
  on_node_as_root "$(index_of "$first")" kv "$cluster" --timeout "${wait_seconds}s" members > /dev/null
  [ -z "$adding" ] || change_nodes
  grant_read_leases "$first"
  on_any_node status "$cluster" "$wait_seconds"
  on_host "$(index_of "$first")" rm -f "$dir/node$first.restored"
  record_founding
  explain_security
}

data_of() { ask_host "$(index_of "$1")" data_on_host "$dir" "$1" "$runner" | tail -n 1; } # ID

refuse_used_hosts() {
  local id data
  for id in $nodes; do
    data="$(data_of "$id")" || refuse_unreachable "$(index_of "$id")"
    [ "$data" = empty ] \
      || fail "$(host "$(index_of "$id")") has data, so nothing was restored. A restore needs the hosts of a new cluster"
  done
}

restore_first_node() { # ID CHECKSUM
  local i
  i="$(index_of "$1")"
  choose_stage ""
  prepare_certificates "$nodes" ""
  report_consent
  keep_realm
  [ "${#ids[@]}" -gt 1 ] || warn_of_open_ports
  say "$(host "$i"): restoring"
  if [ "$dry_run" = no ]; then
    settings_of "$i" | awk -v own="$1," '!/^  - [{]id: / || $3 == own' > "$staging/node$1.settings"
    jvm_of "$i" > "$staging/jvm_options"
  fi
  push_scripts "$i"
  push "$i" "$staging" "$dir"
  on_node_with_its_key "$i" install "$1" "$runner"
  run "${ssh_words[@]}" "$(quoted bash "$dir/node.sh" restore "$1" "$2")" < "$restore" \
    || fail "$restore was not restored. Correct the cause, and run this command again"
}
