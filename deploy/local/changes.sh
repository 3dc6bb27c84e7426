# shellcheck shell=bash disable=SC2154,SC2034
# The procedures that change a running cluster. up.sh and deploy/ssh/cluster.sh share them. It runs on bash 3.2 and
# later.
#
# The script that sources this file provides $wait_seconds, $yes, $records (from recorded_members) and these functions:
#   await_leader        waits until all nodes have caught up and sets $leader, or prints the status table and returns 1
#   restart_node ID     installs the current version for that node, and starts or restarts it
#   run_kv ARGUMENT...  runs kv against the cluster
#   recorded_members    prints the output of read_records for all data directories
#   join_node ID MORE   installs a new node and starts it with "join" and the further arguments MORE
#   resume_node ID      starts that node, unless it is running
#   delete_node ID      stops that node and deletes its files

# Starts the stopped nodes, and then restarts the running ones one at a time. The leader is last, so that leadership
# moves only once.
rolling_restart() { # STOPPED_IDS RUNNING_IDS
  local id left="$2"
  for id in $1; do restart_node "$id"; done
  [ -n "$left" ] || return 0
  await_leader || stop_rolling_restart "the cluster is not healthy after $wait_seconds s" "$left"
  while [ -n "$left" ]; do
    id="$(ids_except "$left" "$leader")"
    id="${id:-$leader}"
    id="${id%% *}"
    [ "$id" != "$leader" ] || await_clients
    restart_node "$id"
    left="$(ids_except "$left" "$id")"
    await_leader || stop_rolling_restart "the cluster is not healthy $wait_seconds s after the restart of node $id" "$left"
  done
}

# Many clients reconnect slowly to a restarted node. If it became the leader now, they would all dial it at once, and
# their keys could expire meanwhile. Some clients only ever connect to the leader, so the wait ends after a minute.
await_clients() {
  local lacking last="$leader" seconds=$((wait_seconds < 60 ? wait_seconds : 60))
  local deadline=$((SECONDS + seconds))
  lacking="$(followers_without_clients)"
  [ -n "$lacking" ] || return 0
  say "waiting up to $seconds s for the leader's clients to connect to these nodes: $lacking"
  while [ -n "$lacking" ] && [ "$SECONDS" -lt "$deadline" ]; do
    sleep 3
    lacking="$(followers_without_clients)"
  done
  [ -z "$lacking" ] || say "continuing, although most clients have not connected to these nodes: $lacking"
  await_leader || stop_rolling_restart "the cluster is not healthy after the wait for its clients" "$last"
}

# Prints the followers with less than 40% of the leader's connections, if the leader has more than 200. From that
# number on, the SDK reconnects slowly. Half could be out of reach: a busy client has a second connection to the leader
# for its renewals, and the followers connect to it to forward requests.
followers_without_clients() {
  # shellcheck disable=SC2020 # each of the three characters becomes a line break
  { quietly run_kv status -o json < /dev/null || true; } | tr '{},' '\n\n\n' | awk -F : '
    $1 == "\"id\"" { id = $2 }
    $0 == "\"role\":\"LEADER\"" { leader = id }
    $0 == "\"role\":\"FOLLOWER\"" { followers[id] = 1 }
    $1 == "\"clientConnections\"" { count[id] = $2 + 0 }
    END { for (id in followers) if (count[leader] > 200 && (id in count) && 5 * count[id] < 2 * count[leader]) print id }' | in_order
}

stop_rolling_restart() { # REASON IDS_LEFT
  fail "$1.${2:+ These nodes were not restarted: $2.}
A node is restarted only while all members respond, have caught up and follow one leader.
To recover, repair or stop the unhealthy node, or allow more time with --wait. Then run this command again; it starts stopped nodes first."
}

# ---------------------------------------------------------------------------------------------- members

adding=""
removing=""

# Sets $adding and $removing. The user names every ID, so that a repeated command cannot add or remove a second node.
read_change() { # COMMAND ID...
  local id
  for id in "${@:2}"; do number "a node ID" "$id" 0 9999; done
  case "$1:$#" in
    add-node:1 | remove-node:1) fail "$1 needs the ID of at least one node, as in: $1 3" ;;
    add-node:*) adding="$(printf '%s\n' "${@:2}" | in_order)" ;; # each new ID must be above the earlier ones
    remove-node:*) removing="$(printf '%s\n' "${@:2}" | in_order)" ;;
    replace-node:3)
      [ "$2" != "$3" ] || fail "the new node needs a new ID, because IDs are never reused"
      removing="$2"
      adding="$3"
      ;;
    *) fail "$1 needs the ID of the old node and that of the new one, as in: $1 1 3" ;;
  esac
}

confirm_removal() { # VOTERS_AFTERWARDS WHAT_IS_DELETED
  local answer=""
  if [ -z "$removing" ] || [ "$yes" = yes ] || [ "${dry_run:-no}" = yes ]; then return 0; fi
  say "This removes these nodes from the cluster for good, and deletes $2: $removing"
  [ "$(count_of "$1")" -gt 2 ] || say "With fewer than three members left, the cluster is unavailable whenever one of them is down."
  printf 'Type "yes" to continue: '
  read -r answer || true
  [ "$answer" = yes ] || fail "nothing was changed"
}

refuse_used_id() { # ID NEXT_ID
  [ "$1" -ge "$2" ] || fail "a new node cannot have the ID $1, because IDs only rise and are never reused; choose $2 or higher"
}

# Sets $members and $voters as the leader has them, and $next_id.
ask_for_members() {
  local listing
  listing="$(run_kv members)" || fail "the cluster did not list its members, so nothing was changed. It must be running and have a leader."
  members="$(awk '$1 ~ /^[0-9]+$/ { print $1 }' <<< "$listing" | in_order)"
  voters="$(awk '$1 ~ /^[0-9]+$/ && $2 != "LEARNER" && $2 != "INCOMING" { print $1 }' <<< "$listing" | in_order)"
  next_id="$(recorded_members | next_id_in)"
  [ "$next_id" -gt "${members##* }" ] || next_id=$((${members##* } + 1))
}

check_change() {
  local id
  for id in $(ids_except "$adding" "$members"); do refuse_used_id "$id" "$next_id"; done
  [ -n "$adding$(ids_except "$voters" "$removing")" ] || fail "the cluster must keep at least one voter"
  if [ -z "$adding" ] || [ -z "$removing" ]; then return 0; fi
  [ "$removing" -lt "$next_id" ] || fail "node $removing is not a member, so it cannot be replaced; the members are $members"
  if has_id "$voters" "$adding" && has_id "$voters" "$removing"; then
    fail "node $adding is already a voter, so it cannot replace node $removing; choose the ID $next_id or higher, or use remove-node"
  fi
}

# Each step first looks at what is left to do. A node is deleted only after its removal has been committed.
change_members() { # call ask_for_members first
  local id replaces="" former=""
  check_change
  confirm_removal "$(ids_except "$voters" "$removing $adding") $adding" "their data"
  # The first change needs a response from every member but the one that is replaced, so the new node names that one.
  if [ -n "$adding" ] && has_id "$members" "$removing"; then replaces=" --replaces $removing"; fi
  for id in $adding; do
    if has_id "$members" "$id"; then resume_node "$id"; else join_node "$id" "$replaces"; fi
  done
  for id in $removing; do
    if [ "$id" -lt "$next_id" ]; then former="$former $id"; else say "node $id has never been a member"; fi
  done
  # shellcheck disable=SC2086 # one word per ID
  case "${adding:+add}:${former:+remove}" in
    add:) run_kv members add $adding ;;
    :remove) run_kv members remove $former --yes ;;
    add:remove) run_kv members replace $former $adding --yes ;;
  esac || fail "the change is not complete. To finish it, run this command again.${adding:+ To give it up, run remove-node $adding.}"
  for id in $removing; do delete_node "$id"; done
  grant_read_leases "$adding"
}

# Once the members have changed, clients get addresses from the log, and the log also has the regions and priorities.
# Each line of WANTED is "ID PEER CLIENT", optionally followed by "REGION" or "REGION PRIORITY". What a line leaves out
# stays as it is, because a replacement may have inherited it.
update_members() { # WANTED
  local listing id peer client region priority
  listing="$(run_kv members)" || fail "the cluster did not list its members; run this command again"
  listing="$(awk '{ print $1, $3, $4, $5, $6, "" }' <<< "$listing")"
  while read -r id peer client region priority; do
    [[ -n "$id" && $'\n'"$listing" != *$'\n'"$id $peer $client ${region:+$region }${priority:+$priority }"* ]] || continue
    run_kv members update "$id" --peer "$peer" --client "$client" ${region:+--region "$region"} \
      ${priority:+--priority "$priority"} < /dev/null > /dev/null \
      || fail "the cluster did not accept the changes to node $id; run this command again"
    say "node $id was updated in the cluster's list of members"
  done <<< "$1"
}

# ---------------------------------------------------------------------------------------------- layout

# The options --profile, --early-commit, --quorum-reads, --preallocate-log and --read-lease-prefix. The last is kept in
# the form that kv takes.
profile=auto
early_commit=no # "no" leaves the choice to the cluster, and "off" stands for --no-early-commit
quorum_reads=no
preallocate_log=no
prefix_options=()

check_profile() {
  case "$profile" in auto | lan | geo | assignment) ;; *) fail "--profile must be auto, lan, geo or assignment, not '$profile'" ;; esac
}

read_early_commit() { if was_given --early-commit && [ "$early_commit" = no ]; then early_commit=off; fi; }

check_layout_options() {
  local option
  [ "${#prefix_options[@]}" -gt 0 ] || return 0
  case "$command" in upgrade | remove-node) fail "--read-lease-prefix is not an option of $command" ;; esac
  [ "$quorum_reads" = no ] || fail "--read-lease-prefix cannot be combined with --quorum-reads, because read leases depend on clocks"
  [ "${#prefix_options[@]}" -le 8 ] || fail "--read-lease-prefix may be given at most 8 times"
  for option in "${prefix_options[@]}"; do
    option="${option#*=}"
    [[ -n "$option" && "$(printf %s "$option" | wc -c)" -le 64 ]] || fail "--read-lease-prefix must have 1 to 64 bytes, unlike '$option'"
  done
}

layout_settings() {
  [ "$profile" = auto ] || say "profile: $profile"
  case "$early_commit" in yes) say "earlyCommit: true" ;; off) say "earlyCommit: false" ;; esac
  [ "$quorum_reads" = no ] || say "quorumReads: true"
  [ "$preallocate_log" = no ] || say "preallocateLog: true"
}

# Read leases are part of the member list in the log, so a setting could not change those of a running cluster.
grant_read_leases() { # IDS
  local id
  [ "${#prefix_options[@]}" -gt 0 ] || return 0
  for id in $1; do
    run_kv members update "$id" "${prefix_options[@]}" < /dev/null || fail "node $id did not get its read lease; run this command again"
  done
}
