# shellcheck shell=bash disable=SC2154,SC2034
# TLS for deploy/ssh/cluster.sh, which sources this file. It runs on bash 3.2 and later.
#
# The nodes' settings say whether a cluster is secured, so a forgotten option cannot turn TLS off. The CA stays in the
# directory $certs on this machine. Keys travel only on the standard input of ssh.

stages=(none accept connect require)
manual=docs/security.md#secure-a-running-cluster

stage=none        # the stage that the nodes have, or that this command gives them
lowest_stage=""   # empty if no node is installed
stage_of=()       # by node ID
authorities_of=() # by node ID
begins_last_stage=no

rank_of() { # STAGE
  case "$1" in none) say 0 ;; accept) say 1 ;; connect) say 2 ;; require) say 3 ;; *) fail "a host reported the unknown stage '$1'" ;; esac
}

# Moves the user's own security settings from $further to $further_security, because they must share a line with those
# of this script.
read_security_options() {
  certs="${certs:-$inventory.certs}"
  check_path --certs "$certs"
  if [ -e "$certs" ] && [ ! -d "$certs" ]; then fail "--certs $certs is a file, not a directory"; fi
  further_security=""
  declines_tls=no
  if grep -qE '^security:[[:space:]]+none[[:space:]]*(#.*)?$' <<< "$further"; then
    declines_tls=yes
  elif grep -q '^security:' <<< "$further"; then
    further_security="$(LC_ALL=C sed -n 's/^security:[[:space:]]*{\([^}]*\)}.*/\1/p' <<< "$further")"
    if [ -z "$further_security" ] || grep -qE '(^|[ ,])(ca|certificate|key|stage):' <<< "$further_security"; then
      fail "this script sets the files and the stage of 'security'. In $settings, write any other security settings on one line, as in" \
        "security: {openMetrics: true}. To use your own certificates, put them into $certs."
    fi
    further="$(LC_ALL=C sed '/^security:/d' <<< "$further")"
  fi
}

# ---------------------------------------------------------------------------------------------- stages

# Asks the hosts, and sets $stage to the highest stage that a node has.
find_stage() {
  local id i reply rank lowest=3 highest=0
  lowest_stage=""
  for id in $(ids_except "$nodes" "$adding $removing"); do
    i="$(index_of "$id")"
    if ! reply="$(ask_host "$i" security_on_host "$dir" "$id")"; then
      case "$command" in deploy | upgrade | renew-certs | recover) refuse_unreachable "$i" ;; *) continue ;; esac
    fi
    if [ "$dry_run" = yes ]; then say "$reply"; fi # the command
    # A login script may print lines of its own first.
    reply="$(sed -nE '/^(none|accept|connect|require)$/,$p' <<< "$reply")"
    [ -n "$reply" ] || continue
    stage_of[id]="$(sed -n 1p <<< "$reply")"
    authorities_of[id]="$(sed 1d <<< "$reply")"
    rank="$(rank_of "${stage_of[id]}")"
    [ "$rank" -ge "$lowest" ] || lowest="$rank"
    [ "$rank" -le "$highest" ] || highest="$rank"
    lowest_stage="${stages[lowest]}"
    # For kv alone, one node is enough, because neighboring stages have a protocol in common.
    case "$command" in check | kv) break ;; esac
  done
  stage="${stages[highest]}"
  if [ -z "$lowest_stage" ]; then
    if [ "$insecure" = yes ]; then return 0; fi
    if [[ "$secure" = yes || -f "$certs/ca.pem" || ("$command" = deploy && "$declines_tls" = no) ]]; then stage=require; fi
  elif [ "$stage" != none ]; then
    [ "$insecure" = no ] || fail "the cluster is secured, and --insecure cannot change that. No node was changed"
    # A lost CA is replaced, but only after confirmation, and only while no node is running.
    [[ "$command" != deploy || "$secure" = no || -f "$certs/ca.pem" ]] || return 0
    require_files "Name the directory that has the certificates of this secured cluster with --certs" ca.pem root.pem root.key
  elif [ "$secure" = yes ] && [ "$command" != deploy ]; then
    fail "the cluster is not secured, and $command cannot change that. Use deploy --secure; see $manual"
  fi
}

# A running cluster moves by one stage for each deployment with --secure. An interrupted move is completed first.
choose_stage() { # RUNNING_IDS
  local id
  if [ "$secure" = yes ] && [ -z "$1" ]; then
    stage=require
  elif [ "$secure" = yes ] && [ "$stage" = "$lowest_stage" ] && [ "$stage" != require ]; then
    stage="${stages[$(rank_of "$stage") + 1]}"
    [ "$stage" != require ] || begins_last_stage=yes
  fi
  for id in $1; do
    [ $(($(rank_of "$stage") - $(rank_of "${stage_of[id]:-none}"))) -le 1 ] \
      || fail "node $id is more than one security stage behind another node, so they cannot connect. Run stop, and then deploy --secure."
  done
}

confirm_last_stage() {
  local answer=""
  [[ "$begins_last_stage" = yes && "$yes" = no ]] || return 0
  printf 'This is the last stage, which cuts off all clients that do not use TLS yet. Type "yes" to continue: '
  read -r answer || true
  [ "$answer" = yes ] || fail "no node was changed"
}

refuse_mixed_stages() {
  [ "${lowest_stage:-$stage}" = "$stage" ] || fail "not all nodes have reached the security stage $stage yet; run deploy again first"
}

security_settings() { # ID: the paths start at the directory of the settings
  local realm
  if [ "$stage" = none ]; then
    [ "$declines_tls" = yes ] || say "security: none"
    return 0
  fi
  [[ "$further_security" != *realm:* ]] && realm="$(read_small_file "$certs/$cluster_id.realm")" || realm=""
  say "security: {stage: $stage, ca: node$1.tls/ca.pem, certificate: node$1.tls/node.pem, key: node$1.tls/node.key${realm:+, realm: $realm}${further_security:+, $further_security}}"
}

# A restored cluster has a new ID, but the certificates name the first one. Only a restore records that, so that two
# unrelated clusters cannot share their certificates by mistake.
keep_realm() {
  local realm
  [[ "$stage" != none && "$dry_run" = no ]] || return 0
  realm="$(tr -d '\r' < "$certs/root.pem" | awk '/-END / { ended = 1 } began && !ended; /-BEGIN / { began = 1 }' \
    | base64 --decode | LC_ALL=C grep -ao 'urn:tenure:[A-Za-z0-9._-]*:root' | cut -d: -f3)" \
    || fail "$certs/root.pem is not the certificate of root"
  [ "$realm" = "$cluster_id" ] || say "$realm" > "$certs/$cluster_id.realm"
}

# ---------------------------------------------------------------------------------------------- certificates

require_files() { # ADVICE FILE...
  local file
  for file in "${@:2}"; do
    if [ ! -f "$certs/$file" ] || [ ! -r "$certs/$file" ]; then fail "cannot read $certs/$file, so no node was changed. $1."; fi
  done
}

node_with_other_ca() { # IDS: prints the first one, if there is any
  local id ours
  ours="$(authorities_in "$certs/ca.pem")"
  for id in $1; do
    [ -n "${authorities_of[id]:-}" ] && [ "${stage_of[id]}" != none ] || continue
    grep -qxF -e "${ours:-none}" <<< "${authorities_of[id]}" || { say "$id" && break; }
  done
}

# A node with a certificate from another CA could not connect to the others.
refuse_other_ca() { # IDS
  local id
  id="$(node_with_other_ca "$1")"
  [ -z "$id" ] || fail "node $id trusts another CA than $certs/ca.pem, so no node was changed." \
    "Name the right directory with --certs. To replace a lost CA, run stop, and then deploy --secure."
}

confirm_other_ca() { # IDS
  local answer=""
  [ -n "$(node_with_other_ca "$1")" ] || return 0
  say "$me: warning: the nodes' CA is not in $certs. Replacing it cuts off all clients until they have the new one." >&2
  [ "$yes" = no ] || return 0
  printf 'Type "yes" to replace the CA: '
  read -r answer || true
  [ "$answer" = yes ] || fail "no node was changed. To keep the CA, put its files into $certs, or use --certs"
}

issue_certificates() { # IDS [OPTION...]
  local id hosts="" realm=() java="${JAVA_HOME:+$JAVA_HOME/bin/}java"
  for id in $1; do hosts="$hosts${hosts:+,}${addresses[$(index_of "$id")]}"; done
  [ -f "$certs/ca.pem" ] || realm=(--realm "$(read_small_file "$certs/$cluster_id.realm" || say "$cluster_id")")
  if [ "$dry_run" = no ]; then
    command -v "$java" > /dev/null || fail "creating certificates needs Java 25 or later on this machine. Add it to the PATH or set JAVA_HOME."
    [ -f "$root/node/target/node.jar" ] || fail "$root/node/target/node.jar is missing; build it with: mvn package -DskipTests"
  fi
  run "$java" -jar "$root/node/target/node.jar" certs --out "$certs" ${realm[@]+"${realm[@]}"} --nodes "$hosts" "${@:2}" \
    || fail "the certificates were not issued, so no node was changed"
}

# Issues the certificates that these nodes lack. If none is missing, it does not need the CA's key.
prepare_certificates() { # IDS RUNNING_IDS
  local id lacking="" address
  if [ "$stage" = none ]; then
    [ -z "$further_security" ] || fail "the security settings in $settings need --secure"
    return 0
  fi
  [ "$declines_tls" = no ] || fail "$settings has 'security: none', but this cluster is secured; delete that line"
  if [ -n "$2" ]; then refuse_other_ca "$2"; else confirm_other_ca "$1"; fi
  for id in $1; do
    [ -f "$certs/${addresses[$(index_of "$id")]}.pem" ] || lacking="$lacking $id"
  done
  [ -z "$lacking" ] || issue_certificates "$lacking"
  [ "$dry_run" = no ] || return 0
  require_files "To issue it again, run renew-certs" ca.pem root.pem root.key
  for id in $1; do
    address="${addresses[$(index_of "$id")]}"
    require_files "To issue it again, run renew-certs" "$address.pem" "$address.key"
  done
  write_env_file "$certs/env.sh" "$certs"
}

# Without the CA's key, the certificates come from the user's own CA, and are only installed.
renew_certificates() {
  local id i failed=""
  find_stage
  if [ "$dry_run" = yes ]; then
    stage=require
  elif [ -z "$lowest_stage" ] || [ "$stage" = none ]; then
    fail "the hosts have no secured node in the directory $dir; to secure a cluster, use deploy --secure"
  fi
  refuse_other_ca "$nodes"
  # The hosts may have the scripts of another version.
  stage_scripts
  for id in $nodes; do
    i="$(index_of "$id")"
    push_scripts "$i" || refuse_unreachable "$i"
  done
  if [ -f "$certs/ca.key" ] || [ "$dry_run" = yes ]; then
    issue_certificates "$nodes" --renew
  else
    say "There is no $certs/ca.key, so no certificate is issued. Those in $certs are installed as they are."
  fi
  prepare_certificates "$nodes" ""
  for id in $nodes; do
    i="$(index_of "$id")"
    on_node_with_its_key "$i" renew "$id" || failed="$failed${failed:+, }$(host "$i")"
  done
  [ -z "$failed" ] || fail "these nodes still have their old certificates: $failed"
  [ "$dry_run" = yes ] || say "The nodes load the new files by themselves, by default within 30 seconds."
}

on_node_with() { # NAME INDEX ARGUMENTS...: runs node.sh, and sends it the CA's certificate and the certificate and key of NAME
  local pack=(tar -chf - -C "$certs" ca.pem "$1.pem" "$1.key") line
  line="$(quoted bash "$dir/node.sh" --certs "$1" "${@:3}")"
  ssh_to "$2"
  if [ "$dry_run" = yes ]; then
    say "$(quoted "${pack[@]}") | $(quoted "${ssh_words[@]}" "$line")"
  else
    COPYFILE_DISABLE=1 "${pack[@]}" | "${ssh_words[@]}" "$line"
  fi
}

on_node_with_its_key() { # INDEX ARGUMENTS...
  if [ "$stage" = none ]; then on_node "$@"; else on_node_with "${addresses[$1]}" "$@"; fi
}

# kv runs on a host, because this machine may be unable to reach the client ports. In the stage accept, some nodes may
# not have TLS yet.
on_node_as_root() { # INDEX ARGUMENTS...
  case "$stage" in none | accept) on_node "$@" ;; *) on_node_with root "$@" ;; esac
}

# ---------------------------------------------------------------------------------------------- messages

warn_of_open_ports() {
  [[ "$stage" = none && "$declines_tls" = no ]] || return 0
  say "$me: warning: this cluster's ports have no passwords and no encryption. Anyone who can connect to them can read and" \
    "change all data. Use deploy --secure, or allow only your own clients in the firewall." >&2
}

explain_security() {
  if [ "$stage" = none ] || [ "$dry_run" = yes ]; then return 0; fi
  say ""
  case "$stage" in
    accept) say "The cluster is not secured yet: it is in stage 1 of 3 (accept). Now run deploy --secure again. See $manual" ;;
    connect)
      say "The cluster is not secured yet: it is in stage 2 of 3 (connect), and still accepts clients without TLS."
      say "Add users and move all clients to TLS, and then run deploy --secure again. See $manual"
      ;;
    require) say "The cluster is secured." ;;
  esac
  say "Back up $certs and keep it private: it has the CA and the key of root, and this script needs it."
  [ "$stage" != accept ] || return 0
  say "To add users, use this script's command kv. To connect as root from a machine that can reach the nodes, run:"
  say "  . $(quoted "$(absolute "$certs")/env.sh")"
  say "  kv --cluster $cluster status"
  [ "$redis" = no ] || say "  redis-cli --tls $certificate_options -h ${addresses[0]} -p $(redis_port "${ids[0]}" "$base_port") ping"
  [ "$http" = no ] || say "  curl $certificate_options https://${addresses[0]}:$(http_port "${ids[0]}" "$base_port")/status"
  [ "$etcd" = no ] \
    || say "  etcdctl --endpoints ${addresses[0]}:$(etcd_port "${ids[0]}" "$base_port") $certificate_options member list"
}
