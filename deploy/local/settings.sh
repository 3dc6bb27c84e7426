# shellcheck shell=bash disable=SC2154
# Writes the settings of the nodes for up.sh, which sources this file. It runs on bash 3.2 and later.

member_lines() { # IDS
  local id
  for id in $1; do
    say "  - {id: $id, peer: \"127.0.0.1:$(peer_port "$id" "$base")\", client: \"127.0.0.1:$(client_port "$id" "$base")\"}"
  done
}

# A founding node that was down during the first change of members starts only with the founding list.
members_for() { # ID
  local founders
  founders="$(members_of_folder "$data/logs_node_$1" | awk -F '\t' '$1 == "noted" { print $2 }')"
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
profile: $profile
redis: {port: $(redis_port "$1" "$base"), clusterPort: $(redis_cluster_port "$1" "$base"), optional: true}
http: {port: $(http_port "$1" "$base"), optional: true}
END
}

is_generated() { [[ "$(read_small_file "$1")" = '# Written by deploy/local/up.sh'* ]]; } # FILE

# Prints settings without the lines that differ between two generated files: the first one, and those for members.
comparable() { # TEXT
  tail -n +2 <<< "$1" | grep -vxF -e "$(member_lines "$(sed -n 's/^  - {id: \([0-9]*\),.*/\1/p' <<< "$1")")"
}

# A file without that first line belongs to the user. A file that has the line but differs is renamed, so that no edit is lost.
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
