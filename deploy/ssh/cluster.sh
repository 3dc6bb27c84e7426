#!/usr/bin/env bash
# Runs a cluster on hosts that you can reach with ssh. Run it with --help for the options. It runs on bash 3.2 and later.
set -euo pipefail
here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
root="$(cd "$here/../.." && pwd)"
me="deploy/ssh/cluster.sh"
# shellcheck source=deploy/ssh/common.sh
. "$here/common.sh"
# shellcheck source=deploy/lib/jvm-options.sh
. "$here/../lib/jvm-options.sh"

usage() {
  cat << 'END'
usage: deploy/ssh/cluster.sh COMMAND --inventory FILE [options]
  deploy   copies the jars and settings, starts the nodes, and waits for a leader. Running nodes restart one at a time, and
           only while all other nodes are healthy and have caught up. To restart them all at once, run stop first.
  check    prints the status table; exits with 1 if a node does not respond or there is no leader
  start    starts all nodes
  stop     stops all nodes
  remove   stops the nodes and deletes their files on the hosts, including all data; asks for confirmation

  --inventory FILE   one line per node: id region address [ssh-destination [ssh-port]] [priority=N]; # begins a comment
  --ssh-config FILE  the ssh configuration (default: the file ssh_config next to the inventory, if it exists)
  --base-port P      node N uses port P+200+N for clients and P+100+N for peers (default: 7000)
  --cluster-id NAME  the name of the cluster (default: tenure)
  --profile NAME     the timing profile: lan, geo or assignment (default: geo)
  --bind ADDRESS     the address to listen on, if it differs from the one in the inventory; 0.0.0.0 means all interfaces
  --settings FILE    additional settings for every node; see deploy/local/node0.yaml
  --jvm OPTIONS      JVM options that replace those of deploy/jvm.options (by default, the nodes on a host share a heap
                     of 40% of its memory)
  --runner NAME      auto, systemd or nohup (default: auto, which uses systemd on a host that has it and allows root access)
  --dir DIR          the directory on the hosts (default: tenure, in the user's home directory)
  --yes              do not ask for confirmation
  --dry-run          print the commands without running them
The hosts need bash, tar and Java 17 or later. Traffic is not encrypted, so keep all ports on a private network.
END
}

command="${1:-}"
case "$command" in
  deploy | check | start | stop | remove) shift ;;
  -h | --help)
    usage
    exit 0
    ;;
  *)
    usage >&2
    fail "the command must be deploy, check, start, stop or remove, not '$command'"
    ;;
esac

inventory=""
ssh_config=""
base_port=7000
cluster_id=tenure
profile=geo
bind=""
settings=""
jvm=""
jvm_given=no
runner=auto
dir=tenure
yes=no

while [ $# -gt 0 ]; do
  case "$1" in
    --inventory | --ssh-config | --base-port | --cluster-id | --profile | --bind | --settings | --jvm | --runner | --dir)
      [ $# -ge 2 ] || fail "$1 needs a value"
      case "$1" in
        --inventory) inventory="$2" ;;
        --ssh-config) ssh_config="$2" ;;
        --base-port) base_port="$2" ;;
        --cluster-id) cluster_id="$2" ;;
        --profile) profile="$2" ;;
        --bind) bind="$2" ;;
        --settings) settings="$2" ;;
        --jvm)
          jvm="$2"
          jvm_given=yes
          ;;
        --runner) runner="$2" ;;
        --dir) dir="$2" ;;
      esac
      shift 2
      ;;
    --yes)
      yes=yes
      shift
      ;;
    --dry-run)
      dry_run=yes
      shift
      ;;
    -h | --help)
      usage
      exit 0
      ;;
    *)
      usage >&2
      fail "unknown argument: $1"
      ;;
  esac
done

[ -n "$inventory" ] || fail "--inventory FILE is missing"
number --base-port "$base_port" 1024 55000
case "$cluster_id" in '' | *[!A-Za-z0-9._-]*) fail "--cluster-id may contain only letters, digits, dots, dashes and underscores, not '$cluster_id'" ;; esac
case "$profile" in lan | geo | assignment) ;; *) fail "--profile must be lan, geo or assignment, not '$profile'" ;; esac
case "$bind" in *[!A-Za-z0-9._-]*) fail "--bind must be a host name or an IPv4 address, not '$bind'" ;; esac
check_path --settings "$settings"
[ -z "$settings" ] || check_input_file file "$settings"
case "$jvm" in *[!A-Za-z0-9._:=,@%+/\ -]*) fail "--jvm must be options without quotes or special characters, not '$jvm'" ;; esac
case "$runner" in auto | systemd | nohup) ;; *) fail "--runner must be auto, systemd or nohup, not '$runner'" ;; esac
case "$dir" in '' | / | -* | *..* | *[!A-Za-z0-9._/+-]*) fail "--dir must be a directory path without spaces or special characters, not '$dir'" ;; esac
read_inventory "$inventory"
for id in "${ids[@]}"; do
  [ $((base_port + 200 + id)) -le 65535 ] || fail "node $id would use port $((base_port + 200 + id)), but the highest port is 65535"
done
further=""
if [ -n "$settings" ]; then further="$(text_of "$settings")" || exit 1; fi
set_up_ssh "$inventory" "$ssh_config"
cluster="$(cluster_addresses "$base_port")"
seconds_max=90

on_node() { # INDEX ARGUMENTS...: runs node.sh on that host
  local index="$1"
  shift
  on_host "$index" bash "$dir/node.sh" "$@"
}

host() { printf 'node %s (%s, %s)' "${ids[$1]}" "${regions[$1]}" "${destinations[$1]}"; } # INDEX

# Checks the cluster from the first reachable host.
check() { # SECONDS healthy|status
  local i code
  for ((i = 0; i < ${#ids[@]}; i++)); do
    code=0
    on_node "$i" "$2" "$cluster" "$1" || code=$?
    [ "$code" -eq 255 ] || return "$code" # ssh exits with 255 if it cannot connect
  done
  fail "none of the hosts is reachable with ssh"
}

# Runs before anything is copied, so it sends the script to each host's bash on standard input.
check_inventory() {
  local i lines="" look seen code
  for ((i = 0; i < ${#ids[@]}; i++)); do
    look="$(quoted members_on_host "$dir" "${ids[i]}" "$runner")"
    ssh_to "$i"
    if [ "$dry_run" = yes ]; then
      say "(cat deploy/local/common.sh; echo $(quoted "$look")) | $(quoted "${ssh_words[@]}" "bash -s")"
      continue
    fi
    code=0
    seen="$( (cat "$root/deploy/local/common.sh" && printf '%s\n' "$look") | "${ssh_words[@]}" "bash -s")" || code=$?
    [ "$code" -eq 0 ] || [ "$command" = start ] || fail "$(host "$i") is unreachable; no node was changed"
    lines="$lines$(printf '%s\n' "$seen" | awk -F '\t' -v host="${destinations[i]}" 'NF == 3 { print $1 "\t" $2 "\t" host ":" $3 }')
"
  done
  check_members "$(printf '%s\n' "${ids[@]}" | in_order)" "$inventory" "an inventory with the members LIST, at any addresses" <<< "$lines"
}

# Nodes of one host share its memory.
jvm_of() { # INDEX
  local address count=0
  for address in "${addresses[@]}"; do
    [ "$address" != "${addresses[$1]}" ] || count=$((count + 1))
  done
  jvm_options="$jvm"
  [ "$jvm_given" = yes ] || server_jvm_options "$root/deploy/jvm.options" "" "$count"
  printf '%s\n' "$jvm_options"
}

deploy() {
  local node_jar="$root/node/target/node.jar" kv_jar="$root/client/target/kv.jar" jar i
  for jar in "$node_jar" "$kv_jar"; do
    [ -f "$jar" ] || [ "$dry_run" = yes ] || fail "$jar is missing; build it with: mvn package -DskipTests"
  done
  check_inventory
  staging="the-files-of-each-host"
  scripts="the-scripts"
  if [ "$dry_run" = no ]; then
    staging="$(mktemp -d)"
    scripts="$(mktemp -d)"
    trap 'rm -rf "$staging" "$scripts"' EXIT
    cp "$here/node.sh" "$root"/deploy/{local/common.sh,lib/jvm-options.sh,jvm.options} "$scripts"
    cp "$node_jar" "$staging/node.jar.new"
    cp "$kv_jar" "$staging/kv.jar.new"
    cp "$root"/deploy/{systemd/tenure@.service,bin/tenure,lib/launcher.sh} "$staging"
  fi
  local down=() running=() code
  for ((i = 0; i < ${#ids[@]}; i++)); do
    push "$i" "$scripts" "$dir" || fail "$(host "$i") is unreachable; no node was changed"
    code=3
    if [ "$dry_run" = no ]; then
      code=0
      on_node "$i" running "${ids[i]}" || code=$?
    fi
    case "$code" in
      0) running+=("$i") ;;
      3) down+=("$i") ;;
      *) fail "$(host "$i") did not report whether it is running; no node was changed" ;;
    esac
  done
  for i in ${down[@]+"${down[@]}"}; do deploy_node "$i"; done
  for i in ${running[@]+"${running[@]}"}; do
    (check "$seconds_max" healthy) || fail "$(host "$i") was not restarted, because all other nodes must be healthy first. To recover, stop the" \
      "unhealthy node with \"bash $dir/node.sh stop ID\" on its host, and deploy again"
    deploy_node "$i"
  done
  check "$seconds_max" status
}

deploy_node() { # INDEX
  local i="$1"
  say "$(host "$i"): copying"
  if [ "$dry_run" = no ]; then
    rm -f "$staging"/*.settings
    {
      node_settings "$i" "$cluster_id" "$profile" "$base_port" "$bind"
      printf '%s\n' "$further" # its last line may lack a line break
    } > "$staging/node${ids[i]}.settings"
    jvm_of "$i" > "$staging/jvm_options"
  fi
  push "$i" "$staging" "$dir"
  on_node "$i" deploy "${ids[i]}" "$runner"
}

on_all() { # COMMAND: runs it with node.sh on every host, even if one fails
  local i failed=""
  for ((i = 0; i < ${#ids[@]}; i++)); do
    on_node "$i" "$1" "${ids[i]}" || failed="$failed${failed:+, }$(host "$i")"
  done
  [ -z "$failed" ] || fail "$1 failed on: $failed"
}

remove() {
  local i failed="" answer=""
  if [ "$yes" = no ] && [ "$dry_run" = no ]; then
    say "This deletes the nodes and all their data on: ${destinations[*]}"
    printf 'Type "yes" to continue: '
    read -r answer || true
    [ "$answer" = yes ] || fail "nothing was removed"
  fi
  for ((i = 0; i < ${#ids[@]}; i++)); do
    on_host "$i" bash -c "if [ -f '$dir/node.sh' ]; then bash '$dir/node.sh' remove ${ids[i]}; fi" \
      || failed="$failed${failed:+, }$(host "$i")"
  done
  [ -z "$failed" ] || fail "remove failed on: $failed"
}

case "$command" in
  deploy) deploy ;;
  check) check 0 status ;;
  start)
    check_inventory
    on_all start
    check "$seconds_max" status
    ;;
  stop) on_all stop ;;
  remove) remove ;;
esac
