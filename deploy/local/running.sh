# shellcheck shell=bash disable=SC2154,SC2034
# The commands of up.sh for a cluster that is already running. up.sh sources this file. It runs on bash 3.2 and later.

# Sets $base, $profile, $early_commit, $quorum_reads, $preallocate_log and $etcd as the running nodes have them,
# unless they were given as options. Sets $running_folder to the directory of their settings.
read_running_options() {
  local id file text port has_quorum_reads=no
  id="$(running_ids)"
  id="${id%% *}"
  [ -n "$id" ] || fail "no node is running in $data. Start the cluster first, by running up.sh without '$command'."
  running_folder="$data"
  case "$(command_of "$(pid_of "$id")")" in *"/deploy/local/node$id.yaml"*) running_folder="$here" ;; esac
  file="$running_folder/node$id.yaml"
  text="$(read_small_file "$file" || true)"
  port="$(printf '%s\n' "$text" | sed -n "s/^  - {id: $id, .*client: \"127.0.0.1:\([0-9]*\)\".*/\1/p")"
  if [ -n "$port" ] && ! was_given --base-port; then base=$((port - 200 - id)); fi
  if grep -qx 'earlyCommit: true' <<< "$text"; then early_commit=yes; fi
  if grep -qx 'quorumReads: true' <<< "$text"; then has_quorum_reads=yes; fi
  was_given --quorum-reads || quorum_reads="$has_quorum_reads"
  [[ "$quorum_reads" = "$has_quorum_reads" || "$command" = upgrade ]] \
    || fail "$command cannot turn quorum reads on or off. Give the option to upgrade, which restarts all nodes."
  if grep -qx 'preallocateLog: true' <<< "$text" && ! was_given --preallocate-log; then preallocate_log=yes; fi
  was_given --etcd || grep -q '^etcd:' <<< "$text" || etcd=no
  text="$(printf '%s\n' "$text" | sed -n 's/^profile: \([a-z]*\)$/\1/p')"
  if [ -n "$text" ] && ! was_given --profile; then profile="$text"; fi
}

# Two commands at once could each stop a node. An up.sh in the foreground also reads this file.
claim_cluster() {
  ! is_being_changed || fail "another up.sh (pid $(read_small_file "$data/change.pid")) is changing this cluster; wait until it has finished"
  printf '%s\n' "$$" > "$data/change.pid"
  trap 'rm -f "$data/change.pid"' EXIT
}

await_leader() { leader="$(await_caught_up "$wait_seconds" "" run_kv)"; }

restart_node() { # ID
  write_conf "$1"
  "$java" "${kv_jvm[@]}" -jar "$data/node.jar" --conf "$conf_folder/node$1.yaml" --check > /dev/null \
    || fail "node $1 was left as it is, because this version refuses its settings"
  if is_node "$(pid_of "$1")" "$1"; then
    end_node "$(pid_of "$1")" "$1"
    say "node $1 stopped"
  fi
  refuse_taken_ports "$1"
  launch "$1"
  await_port "$1" $((SECONDS + wait_seconds)) || fail "node $1 does not listen $wait_seconds s after its start. $(last_lines "$1")"
  say "node $1 started"
}

upgrade() {
  local stopped
  stopped="$(ids_except "${ids[*]}" "$(running_ids)")"
  rolling_restart "$stopped" "$(ids_except "${ids[*]}" "$stopped")"
  run_kv status
  await_etcd_ports
}

run_kv() { "${kv[@]}" --cluster "$cluster" "$@"; }

join_node() { # ID MORE_ARGUMENTS
  say "join --cluster $(addresses_of "$(ids_except "${ids[*]}" "$adding")")$2" > "$data/node$1.join"
  restart_node "$1"
}

resume_node() { is_node "$(pid_of "$1")" "$1" || restart_node "$1"; } # ID

delete_node() { # ID
  end_node "$(pid_of "$1")" "$1"
  rm -rf "$data/logs_node_$1" "$data/joining_node_$1.txt" "$data/node_$1".{pid,out} "$data/node$1.join"
  if is_generated "$data/node$1.yaml"; then rm "$data/node$1.yaml"; fi
  say "node $1 is stopped, and its data is deleted"
}

change_nodes() {
  local id
  for id in "${ids[@]}"; do say "$id 127.0.0.1"; done | check_ports "$base" yes yes "$etcd"
  [ "$(count_of "$(ids_except "${ids[*]}" "$removing")")" -le 9 ] || fail "a local cluster can have at most 9 nodes"
  ask_for_members
  change_members
}
