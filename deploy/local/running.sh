# shellcheck shell=bash disable=SC2154,SC2034
# The commands of up.sh for a cluster that is already running. up.sh sources this file. It runs on bash 3.2 and later.

# Sets a variable as the running nodes have it, unless its option was given. The nodes that are missing must start like
# those that are running, so no option may differ then.
adopt() { # OPTION VARIABLE VALUE
  if ! was_given "$1"; then
    printf -v "$2" %s "$3"
  elif [ "$command" = resume ] && [ "${!2}" != "$3" ]; then
    fail "the nodes in $data are running with another choice for $1. Leave it out, or first stop them with: deploy/local/down.sh --data $(printf %q "$data")"
  fi
}

has_line() { if grep -qx -e "$2" <<< "$1"; then say yes; else say no; fi; } # TEXT PATTERN

# Adopts the options of the running nodes, and sets $running_folder to the directory of their settings.
read_running_options() {
  local id text port
  id="$(running_ids)"
  id="${id%% *}"
  [ -n "$id" ] || fail "no node is running in $data. Start the cluster first, by running up.sh without a command."
  running_folder="$data"
  case "$(command_of "$(pid_of "$id")")" in *"/deploy/local/node$id.yaml"*) running_folder="$here" ;; esac
  text="$(read_small_file "$running_folder/node$id.yaml" || true)"
  port="$(printf '%s\n' "$text" | sed -n "s/^  - {id: $id, .*client: \"127.0.0.1:\([0-9]*\)\".*/\1/p")"
  [ -z "$port" ] || adopt --base-port base $((port - 200 - id))
  adopt --early-commit early_commit "$(has_line "$text" 'earlyCommit: true')"
  adopt --quorum-reads quorum_reads "$(has_line "$text" 'quorumReads: true')"
  [[ "$quorum_reads" = "$(has_line "$text" 'quorumReads: true')" || "$command" = upgrade ]] \
    || fail "$command cannot turn quorum reads on or off. Give the option to upgrade, which restarts all nodes."
  adopt --preallocate-log preallocate_log "$(has_line "$text" 'preallocateLog: true')"
  adopt --etcd etcd "$(has_line "$text" 'etcd:.*')"
  text="$(printf '%s\n' "$text" | sed -n 's/^profile: \([a-z]*\)$/\1/p')"
  adopt --profile profile "${text:-auto}"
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
  await_etcd_ports "${ids[*]}"
}

# A failure leaves all nodes running, because some of them were serving clients before.
start_missing() {
  local id missing
  missing="$(ids_except "${ids[*]}" "$(running_ids)")"
  [ -n "$missing" ] || say "All nodes are already running."
  for id in $missing; do restart_node "$id"; done
  await_leader || fail "the cluster is not healthy after $wait_seconds s; its nodes keep running"
  run_kv status
  grant_read_leases "${ids[*]}"
  await_etcd_ports "$missing"
  print_hints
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
