# shellcheck shell=bash disable=SC2154,SC2034
# Functions for the scripts that work on several hosts. They set `me` and source this file. It runs on bash 3.2 and
# later.
#
# An inventory names the hosts of a cluster, with one line per node:
#
#   id region address [ssh-destination [ssh-port]] [priority=N]
#
#   id               the node's ID, from 0 to 9999
#   region           the host's region, such as us-east1
#   address          host name or IPv4 address at which the other hosts and the clients reach it
#   ssh-destination  [user@]host, or a name that the ssh configuration knows (default: address)
#   ssh-port         the port for ssh (default: the one in the ssh configuration)
#   priority         leadership returns to the healthy node with the highest priority (default: 0, or that of the
#                    node that it replaces; to remove one later, write priority=0)
#
# A # at the start of a line or after white space begins a comment. A file named ssh_config in the directory of the
# inventory is passed to ssh (-F), unless --ssh-config names another one.

# shellcheck source=deploy/lib/common.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib/common.sh"
# shellcheck source=deploy/local/changes.sh
. "$(dirname "${BASH_SOURCE[0]}")/../local/changes.sh"

dry_run=no
run() { # COMMAND...; only prints it in a dry run
  if [ "$dry_run" = yes ]; then quoted "$@"; else "$@"; fi
}

# These files are read more than once, so a pipe would not work.
check_input_file() { # WHAT FILE
  [ -e "$2" ] || fail "there is no $1 $2"
  [ -f "$2" ] || fail "$2 is not a regular file; pipes, devices and directories are not accepted"
  [ "$(head -c 262145 "$2" | wc -c)" -le 262144 ] || fail "$2 is larger than the limit of 256 KiB"
}

check_backup_file() { # FILE: sets $backup_cluster_id
  local kind
  [ "$command" = deploy ] || ! was_given --restore || fail "--restore is only for deploy"
  if [ ! -f "$1" ] || [ ! -r "$1" ]; then fail "--restore needs a regular file that you can read, not '$1'"; fi
  read -r kind _ backup_cluster_id _ <<< "$(head -c 512 < "$1" | LC_ALL=C tr -cd '[:print:]')"
  [ "$kind" = tenure-backup ] || fail "$1 is not a backup. If it is compressed or encrypted, unpack it first"
}

check_disaster_options() {
  case "$command:$dry_run" in
    recover:yes) fail "recover has no --dry-run; it shows its plan, and asks before it changes a node" ;;
    schedule-backups:yes) fail "schedule-backups has no --dry-run" ;;
    recover:*) was_given --cluster-id || fail "recover needs the name of the new cluster, as in: --cluster-id tenure-2" ;;
  esac
  [ "$command" = schedule-backups ] || ! was_given --keep || fail "--keep is only for schedule-backups"
  number --keep "$keep" 0 9999
}

check_node_jar() { # FILE
  [ "$command" = upgrade ] || fail "--node-jar is only for upgrade"
  if [ ! -f "$1" ] || [ ! -r "$1" ]; then fail "--node-jar needs a regular file that you can read, not '$1'"; fi
  # A jar begins with PK, and does not compress the names of its files.
  if [[ "$(first_bytes "$1")" != 504b* ]] || ! LC_ALL=C grep -q io/tenure/raft/Raft.class < "$1"; then
    fail "$1 is not Tenure's node.jar. Use lib/node.jar from an unpacked release, or node/target/node.jar from a build"
  fi
}

first_bytes() { head -c 3 "$1" | od -An -tx1 | tr -d ' \n'; } # FILE: where a byte-order mark would be

# Prints a file of UTF-8 text, without what Windows or a word processor adds.
text_of() { # FILE
  [ "$(LC_ALL=C tr -d '\000' < "$1" | wc -c)" -eq "$(wc -c < "$1")" ] || fail "$1 has NUL bytes, as text in UTF-16 has; save it as UTF-8"
  # Byte-order marks, carriage returns and non-breaking spaces are matched as bytes, so that the locale does not matter.
  LC_ALL=C sed -e $'s/\357\273\277//g' -e $'s/\302\240/ /g' -e $'s/\r$//' < "$1" | LC_ALL=C tr '\r' '\n'
}

# ---------------------------------------------------------------------------------------------- inventory

# These arrays describe the hosts, in the order of the file.
ids=()
regions=()
addresses=()
destinations=()
ssh_ports=()
priorities=()

read_inventory() { # FILE [SKIPPED_IDS]
  ids=() regions=() addresses=() destinations=() ssh_ports=() priorities=()
  check_path --inventory "$1"
  check_input_file inventory "$1"
  local text id region address destination port rest priority count=0 lines
  lines="$(text_of "$1")" || exit 1
  # Comments are removed before the shell reads lines, because one in another encoding may hide the end of its line.
  lines="$(printf '%s\n' "$lines" | LC_ALL=C sed -e 's/^#.*//' -e 's/[[:space:]]#.*//')"
  while IFS= read -r text; do
    count=$((count + 1))
    priority=""
    if [[ "$text" =~ ^(.*)[[:space:]]priority=([^[:space:]]*)[[:space:]]*$ ]]; then
      text="${BASH_REMATCH[1]}"
      priority="${BASH_REMATCH[2]:-nothing}"
    fi
    read -r id region address destination port rest <<< "$text" || true
    [ -n "$id" ] || continue
    local at="$1:$count"
    [ -n "$address" ] || fail "$at: the format is: id region address [ssh-destination [ssh-port]] [priority=N]"
    [ -z "$rest" ] || fail "$at: too many words; the format is: id region address [ssh-destination [ssh-port]] [priority=N]"
    number "$at: id" "$id" 0 9999
    case " ${ids[*]-} " in *" $id "*) fail "$at: id $id appears twice" ;; esac
    case "$region" in *[!A-Za-z0-9._-]* | -*) fail "$at: '$region' is not a valid region name" ;; esac
    case "$address" in *[!A-Za-z0-9._-]* | -* | .*) fail "$at: '$address' is not a host name or an IPv4 address" ;; esac
    destination="${destination:-$address}"
    case "$destination" in *[!A-Za-z0-9._@%+-]* | -*) fail "$at: '$destination' is not of the form [user@]host" ;; esac
    [ -z "$port" ] || number "$at: ssh-port" "$port" 1 65535
    [ -z "$priority" ] || number "$at: priority" "$priority" 0 100
    ! has_id "${2:-}" "$id" || continue
    ids+=("$id")
    regions+=("$region")
    addresses+=("$address")
    destinations+=("$destination")
    ssh_ports+=("$port")
    priorities+=("$priority")
  done <<< "$lines"
  [ "${#ids[@]}" -gt 0 ] || fail "$1 names no host"
  [ "${#ids[@]}" -le 31 ] || fail "$1 names ${#ids[@]} hosts; a cluster has at most 31 members"
}

cluster_addresses() { # BASE_PORT [EXCEPT_IDS]: in the form that kv --cluster accepts
  local i list=""
  for ((i = 0; i < ${#ids[@]}; i++)); do
    ! has_id "${2:-}" "${ids[i]}" || continue
    list="$list${list:+,}${addresses[i]}:$(client_port "${ids[i]}" "$1")"
  done
  printf '%s' "$list"
}

# Prints the settings of one node, except for dataDir, which the host decides.
node_settings() { # INDEX CLUSTER_ID BASE_PORT BIND_ADDRESS
  local i
  printf '# Written by deploy/ssh/cluster.sh, which overwrites it at each deployment.\n'
  printf 'nodeId: %s\nclusterId: %s\nmembers:\n' "${ids[$1]}" "$2"
  for ((i = 0; i < ${#ids[@]}; i++)); do
    printf '  - {id: %s, peer: "%s:%s", client: "%s:%s", region: "%s"%s}\n' "${ids[i]}" "${addresses[i]}" \
      "$(peer_port "${ids[i]}" "$3")" "${addresses[i]}" "$(client_port "${ids[i]}" "$3")" "${regions[i]}" \
      "${priorities[i]:+, priority: ${priorities[i]}}"
  done
  [ -z "$4" ] || printf 'bindAddress: %s\n' "$4"
}

# Prints the settings that open the Redis, HTTP and etcd ports of one node to other hosts.
listener_settings() { # INDEX BASE_PORT BIND_ADDRESS REDIS HTTP ETCD: the last three are yes or no
  local id="${ids[$1]}" address="${3:-${addresses[$1]}}"
  [ "$4" = no ] || printf 'redis: {port: %s, clusterPort: %s, bindAddress: "%s"}\n' \
    "$(redis_port "$id" "$2")" "$(redis_cluster_port "$id" "$2")" "$address"
  [ "$5" = no ] || printf 'http: {port: %s, bindAddress: "%s"}\n' "$(http_port "$id" "$2")" "$address"
  # Clients and certificates know the address of the inventory, which may not be the one that the node listens on.
  [ "$6" = no ] || printf 'etcd: {port: %s, bindAddress: "%s", advertiseAddress: "%s:%s"}\n' \
    "$(etcd_port "$id" "$2")" "$address" "${addresses[$1]}" "$(etcd_port "$id" "$2")"
}

# ---------------------------------------------------------------------------------------------- ssh

ssh_command=()
set_up_ssh() { # INVENTORY SSH_CONFIG: the latter may be empty
  command -v ssh > /dev/null || fail "ssh was not found; install an ssh client"
  # The script cannot ask for passwords, and an unreachable host must not delay the others.
  ssh_command=(ssh -o BatchMode=yes -o ConnectTimeout=20 -o ServerAliveInterval=15 -o ServerAliveCountMax=4)
  local config="$2"
  if [ -z "$config" ] && [ -f "$(dirname "$1")/ssh_config" ]; then config="$(dirname "$1")/ssh_config"; fi
  if [ -n "$config" ]; then
    check_path --ssh-config "$config"
    [ -f "$config" ] || fail "there is no ssh configuration $config"
    case "$(first_bytes "$config")" in
      efbbbf | fffe* | feff*) fail "ssh does not read $config, which begins with a byte-order mark; save it in UTF-8 without one" ;;
    esac
    ssh_command+=(-F "$config")
  fi
}

ssh_to() { # INDEX: sets ssh_words to the command that connects to this host
  ssh_words=("${ssh_command[@]}")
  [ -z "${ssh_ports[$1]}" ] || ssh_words+=(-p "${ssh_ports[$1]}")
  ssh_words+=("${destinations[$1]}")
}

on_host() { # INDEX COMMAND...: runs it on that host, quoted so that the remote shell does not split the words again
  ssh_to "$1"
  shift
  run "${ssh_words[@]}" "$(quoted "$@")" < /dev/null
}

# Copies the files of a directory to the host. It uses a single connection, and needs only tar on the host.
push() { # INDEX DIRECTORY REMOTE_DIRECTORY
  ssh_to "$1"
  local unpack
  unpack="mkdir -p $(quoted "$3") && tar -xf - -C $(quoted "$3")"
  if [ "$dry_run" = yes ]; then
    say "tar -cf - -C $(quoted "$2") . | $(quoted "${ssh_words[@]}" "$unpack")"
  else
    # On macOS, tar would otherwise add metadata files.
    COPYFILE_DISABLE=1 tar -cf - -C "$2" . | "${ssh_words[@]}" "$unpack"
  fi
}
