# shellcheck shell=bash disable=SC2154
# Writes the settings and certificates of the nodes for up.sh, which sources this file. It runs on bash 3.2 and later.

member_lines() { # IDS
  local id
  for id in $1; do
    say "  - {id: $id, peer: \"127.0.0.1:$(peer_port "$id" "$base")\", client: \"127.0.0.1:$(client_port "$id" "$base")\"}"
  done
}

# A founding node that was down during the first change of members starts only with the founding list.
members_for() { # ID
  local founders
  founders="$(sed -n "\|/logs_node_$1/[^/]*\$|p" <<< "$records" | ids_in founding)"
  if has_id "$founders" "$1"; then say "$founders"; else say "${ids[*]}"; fi
}

conf() { # ID
  quoted="$(printf '%s' "$data" | sed 's/[\\"]/\\&/g')"
  cat << END
# Written by deploy/local/up.sh, which overwrites it at each start. To keep your own changes, delete this line.
nodeId: $1
clusterId: local
members:
$(member_lines "$(members_for "$1")")
dataDir: "$quoted"
redis: {port: $(redis_port "$1" "$base"), clusterPort: $(redis_cluster_port "$1" "$base"), optional: true}
http: {port: $(http_port "$1" "$base"), optional: true}
END
  [ "$etcd" = no ] || say "etcd: {port: $(etcd_port_of "$1"), optional: true}"
  layout_settings
  [ "$secure" = no ] || say "$security_line"
}

is_generated() { [[ "$(read_small_file "$1")" = '# Written by deploy/local/up.sh'* ]]; } # FILE

# Prints settings without the lines that differ between two generated files: the first one, and those for members and
# security.
comparable() { # TEXT
  tail -n +2 <<< "$1" | grep -vxF -e "$security_line" -e "$(member_lines "$(sed -n 's/^  - {id: \([0-9]*\),.*/\1/p' <<< "$1")")"
}

# A file without that first line belongs to the user. A file that has the line but differs is renamed, so that no edit
# is lost.
write_conf() { # ID
  local file="$data/node$1.yaml" new count=1
  [ "$conf_folder" != "$here" ] || return 0
  new="$(conf "$1")"
  if [ -e "$file" ]; then
    is_generated "$file" || return 0
    if [ "$(comparable "$(read_small_file "$file")")" != "$(comparable "$new")" ]; then
      while [ -e "$file.old-$count" ]; do count=$((count + 1)); done
      mv "$file" "$file.old-$count"
      say "$file differed from the settings for this start; the old file is now $file.old-$count"
    fi
  fi
  printf '%s\n' "$new" > "$file"
}

# Prints "ID PEER CLIENT" for each node whose settings this script writes.
generated_addresses() {
  local id
  for id in "${ids[@]}"; do
    if [ "$conf_folder" = "$here" ] || is_generated "$data/node$id.yaml"; then
      say "$id 127.0.0.1:$(peer_port "$id" "$base") 127.0.0.1:$(client_port "$id" "$base")"
    fi
  done
}

# ---------------------------------------------------------------------------------------------- etcd

# etcdctl and other clients connect to this port by default.
usual_etcd_port=2379
usual_etcd_id=""

etcd_port_of() { # ID
  if [ "$1" = "$usual_etcd_id" ]; then say "$usual_etcd_port"; else etcd_port "$1" "$base"; fi
}

# Gives the usual port to the first node if it is free. A cluster with another base port would take it from the default
# cluster, so it must ask for it. In a running cluster, the node that has it keeps it.
prepare_etcd() {
  local id
  [ "$etcd" = yes ] || return 0
  if was_given --etcd || [ "$command $base" = "start 7000" ]; then
    taken "$usual_etcd_port" || usual_etcd_id="${ids[0]}"
  fi
  [ "$command" != start ] || return 0
  for id in "${ids[@]}"; do
    if grep -qE "^(etcd: .|  )port: ${usual_etcd_port}([, ]|\$)" <<< "$(read_small_file "$running_folder/node$id.yaml")"; then
      usual_etcd_id="$id"
    fi
  done
}

# A node opens this port only once it has caught up with the leader.
await_etcd_ports() { # IDS: of nodes that this script has launched
  local id deadline=$((SECONDS + wait_seconds))
  for id in $1; do
    while [[ "$(grep -F '(etcd.port)' "$data/node_$id.out" | tail -n 1)" = *' will listen on '* ]]; do
      check_alive "$id"
      [ "$SECONDS" -lt "$deadline" ] || fail "node $id has not opened its etcd port. $(last_lines "$id")"
      sleep 0.1
    done
  done
}

# ---------------------------------------------------------------------------------------------- security

# All nodes have the same host, so they share a certificate.
security_line='security: {ca: certs/ca.pem, certificate: certs/127.0.0.1.pem, key: certs/127.0.0.1.key}'

has_security() { grep -qE '^security:[[:space:]]*($|[{#])' <<< "$(read_small_file "$data/node$1.yaml")"; } # ID

was_secured() {
  local id
  ! is_env_file "$data/env.sh" || return 0
  for id in "${ids[@]}"; do
    if grep -qxF -e "$security_line" <<< "$(read_small_file "$data/node$id.yaml")"; then return 0; fi
  done
  return 1
}

# Sets $secure for a directory that was secured before, and refuses what would leave a node without TLS.
read_security() {
  local id
  if was_secured; then
    secure=yes
  elif [ "$secure" = yes ] && [ "$command" != start ]; then
    fail "a running cluster cannot be secured. Stop it with down.sh, and start it with --secure; it keeps its data."
  fi
  [ "$secure" = yes ] || return 0
  for id in "${ids[@]}"; do
    if [ -e "$data/node$id.yaml" ] && ! is_generated "$data/node$id.yaml" && ! has_security "$id"; then
      fail "the cluster is to be secured, but $data/node$id.yaml has your own settings, without TLS. Delete the file, or add this line:
  $security_line"
    fi
  done
}

create_certificates() {
  "$java" "${kv_jvm[@]}" -jar "$node_jar" certs --out "$data/certs" --realm local --nodes 127.0.0.1 --extra-names localhost > /dev/null \
    || fail "the certificates in $data/certs cannot be used. To get new ones, delete that directory and start again."
  write_env_file "$data/env.sh" "$data/certs"
}

# Sets the environment for kv. The caller's variables may be those of another cluster, so they stay only for settings
# with their own TLS.
set_credentials() {
  if [ "$secure" = yes ]; then
    [ -f "$data/certs/root.key" ] || fail "$data/certs/root.key is missing. Stop the cluster, delete $data/certs, and start it again."
    export TENURE_CA="$data/certs/ca.pem" TENURE_CERT="$data/certs/root.pem" TENURE_KEY="$data/certs/root.key" TENURE_TOKEN_FILE=""
  elif is_generated "$data/node${ids[0]}.yaml" || ! has_security "${ids[0]}"; then
    unset TENURE_CA TENURE_CERT TENURE_KEY TENURE_TOKEN_FILE
  fi
}
