#!/usr/bin/env bash
# Controls one node on this host. deploy/ssh/cluster.sh copies this script to each host, next to the jars, and runs it
# there.
set -euo pipefail
here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"
me="node.sh"
# shellcheck source=deploy/lib/common.sh
. "$here/common.sh"
# shellcheck source=deploy/lib/jvm-options.sh
. "$here/jvm-options.sh"
# A leader transfers its leadership before it exits. The node gives up its shutdown after 10 s.
end_tenths_max=300
# A node that is still running may be reading much data, or share a busy host.
start_seconds_max=300
archive_option=--no-aot

usage() {
  cat << 'END'
usage: node.sh deploy ID auto|systemd|nohup   installs the settings, jar and unit next to this script, and starts or restarts the node
       node.sh upgrade ID                     does the same with the runner that the node already has
       node.sh rollback ID                    is like upgrade, but installs node.jar.older
       node.sh install ID auto|systemd|nohup  only installs them
       node.sh restore ID CHECKSUM            creates the data of an installed node from the backup on standard input
       node.sh survey ID                      prints the node's cluster, the term and index of its last entry, and any problem
       node.sh salvage ID                     stops a node whose cluster has lost its majority, and prints its data as a backup
       node.sh retire ID SUFFIX               uninstalls the node, and adds the suffix to the name of its data directory
       node.sh schedule ID KEEP CLUSTER       installs the backup timer with the token on standard input; KEEP 0 removes it
       node.sh start|stop|remove ID
       node.sh kill ID                        simulates a crash (kill -9); the node stays down until it is started again
       node.sh pause|resume ID                pauses the process, which simulates a lost host, or resumes it
       node.sh running ID                     exits with 0 if the node is running, with 3 if it is stopped, and with 4 if it is not installed
       node.sh status CLUSTER SECONDS         waits for all nodes and a leader, and prints the status table
       node.sh healthy CLUSTER SECONDS        also waits until every node has caught up and may vote; prints nothing
       node.sh leader CLUSTER SECONDS IDS     does the same for all nodes but IDS, and prints the leader's ID
       node.sh kv CLUSTER ARGUMENT...         runs kv
       node.sh --certs NAME COMMAND...        first reads a tar archive with ca.pem, NAME.pem and NAME.key from standard input.
                                              deploy and upgrade install them; kv uses them, and leaves no copy on this host.
       node.sh --certs NAME renew ID          installs them without a restart
With systemd, which needs root or passwordless sudo, the node is the unit tenure@ID and uses /opt/tenure, /etc/tenure and /var/lib/tenure.
Otherwise, it is started with nohup, and all its files are in the directory of this script.
END
}

opt="$prefix/opt/tenure"
etc="$prefix/etc/tenure"
var="$prefix/var/lib/tenure"
unit="$prefix/etc/systemd/system/tenure@.service"
modules_file="$prefix/etc/modules-load.d/tenure.conf"
sysctl_file="$prefix/etc/sysctl.d/60-tenure.conf"

# Whether the unit can see a path. It cannot see home directories (ProtectHome).
is_seen_by_unit() { # PATH
  case "$1" in "$prefix"/home/* | "$prefix"/root/* | "$prefix"/run/user/*) return 1 ;; esac
}

# Looks for another java if the unit cannot see the one of the deploying user.
find_java_for_unit() {
  local own="$java" real
  for java in "$own" "$prefix"/usr/bin/java "$prefix"/usr/lib/jvm/*/bin/java; do
    [ -x "$java" ] || continue
    real="$(readlink -f "$java")"
    is_seen_by_unit "$real" || continue
    is_seen_by_unit "$java" || java="$real"
    major="$(java_major "$java")"
    if [ "${major:-0}" -ge 25 ]; then return 0; fi
  done
  fail "java on $(hostname) is $own, in a home directory, which the systemd unit cannot see." \
    "To recover, install Java 25 or later for all users, or deploy with --runner nohup"
}

runner_of() { # ID
  [ -f "$here/node$1.runner" ] || fail "node $1 is not installed on $(hostname)"
  read_small_file "$here/node$1.runner"
}

pid_of() { # ID
  if [ -f "$here/node_$1.pid" ]; then read_small_file "$here/node_$1.pid"; fi
}

is_running() { # ID
  if [ "$(runner_of "$1")" = systemd ]; then
    systemctl is-active --quiet "tenure@$1"
  else
    is_node "$(pid_of "$1")" "$1"
  fi
}

client_address() { # ID CONF: prints the address at which this host reaches the node
  address="$(sed -n "s/^  - {id: $1, .*client: \"\([^\"]*\)\".*/\1/p" "$2")"
  # The setting may come from the user's file, with quotes and a comment.
  bind="$(sed -n 's/^bindAddress:[[:space:]]*//p' "$2" | sed -e 's/[[:space:]]#.*//' -e "s/[\"'[:space:]]//g")"
  case "$bind" in
    '') printf '%s' "$address" ;;
    0.0.0.0) printf '127.0.0.1:%s' "${address##*:}" ;;
    *) printf '%s:%s' "$bind" "${address##*:}" ;;
  esac
}

last_lines() { # ID
  if [ "$(runner_of "$1")" = systemd ]; then
    as_root journalctl -u "tenure@$1" -n 15 --no-pager -o cat || true
  else
    tail -n 15 "$here/node_$1.out"
  fi
}

# ---------------------------------------------------------------------------------------------- certificates

received="" # a private directory that is deleted when this script exits

receive_certificates() { # NAME
  local parent="${TMPDIR:-/tmp}"
  if [ -d /dev/shm ] && [ -w /dev/shm ]; then parent=/dev/shm; fi # it is in memory, so that no key reaches a disk
  received="$(mktemp -d "$parent/tenure.XXXXXXXX")"
  trap 'rm -rf "$received"' EXIT
  tar -xof - -C "$received"
  certificate="$received/$1.pem"
  key="$received/$1.key"
}

# Checks the settings together with the received certificates, before either replaces what the node has.
check_settings() { # ID JAR SETTINGS RUNNER
  local file="$3" access=""
  # The ssh user cannot enter the unit's data directory, and the unit's user may be unable to read this directory.
  [ "$4" != systemd ] || access=as_root
  if [ -n "$received" ]; then
    copy_certificates "$received/node$1.tls"
    cp "$3" "$received"
    file="$received/${3##*/}"
  fi
  $access "$java" -jar "$2" --conf "$file" --check > /dev/null
}

# The key is never readable by others, and a node that reloads its files never sees a part of one.
copy_certificates() { # DIRECTORY [as_root]: with as_root, the key belongs to the user of the unit
  local file
  ${2:-} install -d -m 755 "$1"
  ${2:-} install -m 644 "$received/ca.pem" "$1/ca.pem.new"
  ${2:-} install -m 644 "$certificate" "$1/node.pem.new"
  ${2:-} install -m 600 "$key" "$1/node.key.new"
  [ -z "${2:-}" ] || as_root chown tenure: "$1/node.key.new"
  for file in ca.pem node.pem node.key; do ${2:-} mv -f "$1/$file.new" "$1/$file"; done
}

install_certificates() { # ID RUNNER
  if [ "$2" = systemd ]; then copy_certificates "$etc/node$1.tls" as_root; else copy_certificates "$here/node$1.tls"; fi
}

renew_certificates() { # ID
  [ -n "$received" ] || fail "renew needs --certs NAME"
  find_java
  check_settings "$1" "$here/node.jar" "$here/node$1.yaml" "$(runner_of "$1")"
  install_certificates "$1" "$(runner_of "$1")"
  say "node $1 has its new certificate"
}

# ---------------------------------------------------------------------------------------------- commands

install_node() { # ID RUNNER JAR
  runner="$(choose_runner "$2")"
  if [ "$runner" = systemd ]; then
    has_systemd || fail "$(hostname) does not run systemd"
    may_be_root || fail "systemd on $(hostname) needs root, or sudo without a password"
    refuse_packages
  fi
  if [ "$runner" = systemd ]; then refuse_other_cluster "$1"; fi
  if [ -f "$here/node$1.runner" ] && [ "$(runner_of "$1")" != "$runner" ]; then
    fail "node $1 runs with $(runner_of "$1") on $(hostname); remove it before it runs with $runner"
  fi
  find_java
  data="$here/data"
  if [ "$runner" = systemd ]; then
    data="$var"
    find_java_for_unit
  fi
  {
    settings_to_install "$1" "$runner"
    printf 'dataDir: "%s"\n' "$data"
  } > "$here/node$1.yaml.new"
  check_settings "$1" "$3" "$here/node$1.yaml.new" "$runner"
  jvm="$(jvm_options="$(cat "$here/jvm_options")" && drop_replaced_g1 && printf '%s' "$jvm_options")"
  # Only with this flag does Netty access memory through sun.misc.Unsafe, as it does under the launcher.
  jvm="$jvm --sun-misc-unsafe-memory-access=allow"
  printf 'TENURE_JVM=%s\nPATH=%s:/usr/bin:/bin\n' "$jvm" "$(dirname "$java")" > "$here/node$1.env"
  if [ -f "$here/node$1.join" ]; then printf 'TENURE_ARGUMENTS=%s\n' "$(join_arguments "$here" "$1")" >> "$here/node$1.env"; fi
  # A running JVM keeps the file that it has open; it would not survive a change of its contents.
  mv -f "$3" "$here/node.jar"
  mv -f "$here/kv.jar.new" "$here/kv.jar"
  mv -f "$here/node$1.yaml.new" "$here/node$1.yaml"
  if [ "$runner" = systemd ]; then install_unit "$1"; fi
  [ -z "$received" ] || install_certificates "$1" "$runner"
  printf '%s\n' "$runner" > "$here/node$1.runner"
  finish_restore "$1"
  rm -f "$here/node$1.restored"
  if [ "$runner" = systemd ]; then tune_tcp "$1"; fi
  if has_long_links "$1"; then warn_of_slow_tcp; fi
}

deploy_node() { # ID RUNNER JAR
  # Only a first deployment has a minute to spare for the AOT cache. A restore or a stopped node does not.
  [ -f "$here/node$1.runner" ] || archive_option=""
  install_node "$@"
  rm -f "$here/node.jar.older" # a refused rollback leaves it behind
  if is_running "$1"; then stop_node "$1"; fi
  start_node "$1"
}

# Older scripts wrote a dataFormat into the settings, which only ever mattered for a cluster's first start.
upgrade_node() { # ID
  local file="$here/node$1.settings"
  LC_ALL=C sed '/^dataFormat:/d' "$file" > "$file.new"
  mv -f "$file.new" "$file"
  deploy_node "$1" "$(runner_of "$1")" "$here/node.jar.new"
}

roll_back() { # ID
  local jar="$here/node.jar.older" version
  find_java
  version="$("$java" -jar "$jar" --version)" \
    || fail "the jar of --node-jar does not run, so node $1 was not changed. Download or build it again"
  case "$version" in
    "tenure 0."[0-9].* | "tenure 0.10."*) fail "$version does not work with this version, so node $1 was not changed" ;;
  esac
  check_settings "$1" "$jar" "$here/node$1.yaml" "$(runner_of "$1")" \
    || fail "$version refuses the settings, so node $1 was not changed. See docs/members.md#rollback"
  say "node $1: installing $version"
  deploy_node "$1" "$(runner_of "$1")" "$jar"
}

warn() { say "$me: warning: $*" >&2; }

write_system_file() { # FILE LINE
  as_root mkdir -p "${1%/*}" && say "$2" | as_root tee "$1" > /dev/null
}

# A node has no privileges, so it can select BBR only if the module is loaded. The host's default algorithm stays.
tune_tcp() { # ID
  if ! as_root modprobe tcp_bbr || ! write_system_file "$modules_file" tcp_bbr; then
    warn "could not set up the kernel module tcp_bbr on $(hostname)"
  fi
  # Slow start after idle is a setting of the whole host. It matters only on long links, and BBR ignores it.
  if ! has_long_links "$1" \
    || { allows_bbr && ! grep -Eq '^[^#]*congestionControl: *.?(system|cubic|reno)' "$here/node$1.yaml"; }; then
    as_root rm -f "$sysctl_file"
  elif ! write_system_file "$sysctl_file" 'net.ipv4.tcp_slow_start_after_idle = 0' \
    || ! say 0 | as_root tee "$prefix/proc/sys/net/ipv4/tcp_slow_start_after_idle" > /dev/null; then
    warn "could not turn off slow start after idle on $(hostname)"
  fi
}

# Unless a profile tells, members in several regions count as distant.
has_long_links() { # ID
  local file="$here/node$1.settings"
  ! grep -aEq '^profile: *.?(lan|assignment)' "$file" || return 1
  grep -aEq '^profile: *.?geo' "$file" || [ "$(grep -a '^  - {id: ' "$file" | grep -o 'region: "[^"]*"' | sort -u | wc -l)" -gt 1 ]
}

allows_bbr() { grep -qsw bbr "$prefix/proc/sys/net/ipv4/tcp_allowed_congestion_control"; }

warn_of_slow_tcp() {
  allows_bbr || warn "$(hostname) does not allow BBR, so large writes across regions may be slow." \
    "See docs/regions.md#plan-the-bandwidth"
}

restore_node() { # ID CHECKSUM
  local access=""
  [ "$(runner_of "$1")" != systemd ] || access=as_root
  find_java
  read -r -a jvm <<< "$(sed -n 's/^TENURE_JVM=//p' "$here/node$1.env")"
  local settings="$here/node$1.yaml"
  [ -z "$access" ] || settings="$etc/node$1.yaml"
  [ "$(data_on_host "$here" "$1" auto)" = empty ] || fail "node $1 already has data on $(hostname)"
  # The marker file is written first, so that complete data never lacks it. data_on_host ignores it until then.
  say "restored $2" > "$here/node$1.restored"
  # The command's advice on the next steps is for a restore by hand.
  (umask 027 && $access "$java" ${jvm[@]+"${jvm[@]}"} -jar "$here/node.jar" restore --conf "$settings" -) \
    | sed '/^Next, /d'
  finish_restore "$1"
}

# Also runs before a node starts, because its restore may have been interrupted.
finish_restore() { # ID
  [ -f "$here/node$1.restored" ] || return 0
  if [ "$(data_on_host "$here" "$1" auto)" = empty ]; then
    rm "$here/node$1.restored"
  elif [ "$(runner_of "$1")" = systemd ] && ! is_running "$1"; then
    as_root chown -R tenure: "$var/logs_node_$1"
  fi
}

# A founding node that was down during the first change of members starts only with the founding list, so it keeps the
# list that it has.
settings_to_install() { # ID RUNNER
  local founders listed
  founders="$(members_on_host "$here" "$1" "$2" | ids_in founding)"
  listed="$(sed -n 's/^  - {id: \([0-9]*\),.*/\1/p' "$here/node$1.settings" | in_order)"
  if [ -z "$founders" ] || [ "$founders" = "$listed" ] || [ ! -f "$here/node$1.yaml" ]; then
    cat "$here/node$1.settings"
  else
    sed -e '/^members:$/d' -e '/^  - {id: /d' "$here/node$1.settings"
    grep -e '^members:$' -e '^  - {id: ' "$here/node$1.yaml"
  fi
}

# With systemd, all clusters use the same paths. One would replace the other, and removing it would delete the data of
# both.
refuse_other_cluster() { # ID
  if as_root test -f "$etc/node$1.yaml"; then
    there="$(as_root sed -n 's/^clusterId: //p' "$etc/node$1.yaml")"
    ours="$(sed -n 's/^clusterId: //p' "$here/node$1.settings")"
    [ "$there" = "$ours" ] || fail "$(hostname) already runs node $1 of cluster $there with systemd," \
      "and can run only one node with each ID. Remove that node first, or deploy with --runner nohup"
  fi
}

refuse_packages() {
  ! dpkg-query --search "$opt/conf/jvm.options" > /dev/null 2>&1 \
    || fail "Tenure's Debian packages own /opt/tenure on $(hostname). Purge them before you use this script with systemd"
}

install_file() { # MODE PATH [SOURCE_DIRECTORY]: the path is relative to /opt/tenure
  as_root cp "${3:-$here}/${2##*/}" "$opt/$2.new"
  # An unchanged jar keeps its modification time, and with it its class data archive.
  if cmp -s "${3:-$here}/${2##*/}" "$opt/$2"; then as_root touch -r "$opt/$2" "$opt/$2.new"; fi
  as_root chmod "$1" "$opt/$2.new"
  as_root mv -f "$opt/$2.new" "$opt/$2"
}

install_unit() { # ID
  getent passwd tenure > /dev/null || as_root useradd --system --no-create-home --shell /usr/sbin/nologin tenure
  as_root mkdir -p "$(dirname "$unit")"
  [ -d "$etc" ] || as_root install -d -m 755 "$etc" # sudo keeps a strict umask
  as_root install -d -m 755 "$opt" "$opt"/{bin,lib,conf}
  # The unit expects the layout of the release archive.
  install_file 755 bin/tenure
  for file in lib/node.jar lib/{launcher,jvm-options,class-archive,create-class-archive}.sh conf/jvm.options; do
    install_file 644 "$file"
  done
  [ -n "$archive_option" ] || say "node $1 prepares for quick starts, which can take a minute"
  as_root env JAVA_HOME= PATH="${java%/*}:/usr/bin:/bin" nice sh "$opt/lib/create-class-archive.sh" ${archive_option:+"$archive_option"} 2> /dev/null \
    || say "node $1 has no class data archive, so it starts more slowly. To see why, run: sudo sh $opt/lib/create-class-archive.sh"
  as_root ln -sf lib/node.jar "$opt/node.jar" # for java -jar /opt/tenure/node.jar
  for file in "node$1.yaml" "node$1.env"; do
    as_root cp "$here/$file" "$etc/$file"
    as_root chmod 644 "$etc/$file"
  done
  as_root cp "$here/tenure@.service" "$unit"
  as_root chmod 644 "$unit"
  as_root systemctl daemon-reload
}

start_node() { # ID
  local has_not_exited=(is_running "$1") storage=("$var" as_root)
  is_running "$1" && {
    signal_node "$1" CONT # it may have been paused
    say "node $1 is already running"
    return
  }
  finish_restore "$1"
  if [ "$(runner_of "$1")" = systemd ]; then
    as_root systemctl reset-failed "tenure@$1" 2> /dev/null || true # fails if the unit has never failed
    as_root systemctl enable --now "tenure@$1" || {
      last_lines "$1" >&2
      fail "node $1 did not start on $(hostname)"
    }
  else
    find_java
    read -r -a jvm <<< "$(sed -n 's/^TENURE_JVM=//p' "$here/node$1.env")"
    # shellcheck disable=SC2046 # one word per argument
    launch_node "$here" "$1" "$java" ${jvm[@]+"${jvm[@]}"} -jar "$here/node.jar" $(join_arguments "$here" "$1") --conf "$here/node$1.yaml"
    has_not_exited=(is_alive "$!")
    storage=("$here/data")
  fi
  address="$(client_address "$1" "$here/node$1.yaml")"
  deadline=$((SECONDS + start_seconds_max))
  until ! is_joining "$here" "$1" "${storage[@]}" && (exec 3<> "/dev/tcp/${address%:*}/${address##*:}") 2> /dev/null; do
    "${has_not_exited[@]}" || {
      last_lines "$1" >&2
      fail "node $1 exited during startup on $(hostname)"
    }
    [ "$SECONDS" -lt "$deadline" ] || {
      last_lines "$1" >&2
      fail "node $1 does not listen on $address, $start_seconds_max s after its start"
    }
    sleep 0.1
  done
  say "node $1 started ($(runner_of "$1"))"
}

stop_node() { # ID
  local result=stopped
  is_running "$1" || result="was not running"
  if [ "$(runner_of "$1")" = systemd ]; then
    # systemd may be about to restart a node that is not running. The unit is missing after an interrupted removal.
    if [ "$result" = stopped ] || [ -f "$unit" ]; then as_root systemctl disable --now "tenure@$1"; fi
  else
    end_node "$(pid_of "$1")" "$1"
    rm -f "$here/node_$1.pid"
  fi
  say "node $1 $result"
}

signal_node() { # ID SIGNAL
  is_running "$1" || fail "node $1 is not running on $(hostname)"
  if [ "$(runner_of "$1")" = systemd ]; then
    as_root systemctl kill --signal="$2" "tenure@$1"
  else
    kill -"$2" "$(pid_of "$1")"
  fi
}

kill_node() { # ID
  signal_node "$1" KILL
  if [ "$(runner_of "$1")" = systemd ]; then
    as_root systemctl stop "tenure@$1" # otherwise systemd would restart it
  fi
}

remove_node() { # ID
  if [ ! -f "$here/node$1.runner" ]; then
    say "node $1 was not installed"
  else
    [ "$(runner_of "$1")" != systemd ] || refuse_packages
    stop_node "$1"
    if [ "$(runner_of "$1")" = systemd ]; then
      unschedule_backups "$1"
      as_root rm -rf "${var:?}/logs_node_$1" "$var/joining_node_$1.txt" "$etc/node$1".{yaml,env,tls}
      if [ -z "$(as_root find "$etc" -name '*.yaml')" ]; then
        as_root rm -rf "$opt" "$etc" "$unit" "${unit%/*}"/tenure-backup@.{service,timer} "$modules_file" "$sysctl_file"
        as_root systemctl daemon-reload
      fi
    fi
  fi
  rm -rf "$here/data/logs_node_$1" "$here/data/joining_node_$1.txt" "$here/node_$1".* "$here/node$1".*
  # The shared files, including this script, are removed with the last node.
  for other in "$here"/node*.runner; do
    if [ -e "$other" ]; then return 0; fi
  done
  rm -f "$here"/{node,kv}.jar "$here"/{node,kv}.jar.new "$here/jar.part" "$here/jvm_options" "$here/tenure@.service" "$here"/{node,common}.sh
  rm -f "$here"/{tenure,launcher.sh,{,create-}class-archive.sh,jvm-options.sh,jvm.options,node.jar.older}
  rmdir "$here/data" "$here" 2> /dev/null || true # the directory stays if it has other files
}

# ---------------------------------------------------------------------------------------------- backups

schedule_backups() { # ID KEEP CLUSTER
  local token file own="$etc/backup$1" backups="$var-backups/$1"
  trap 'rm -rf "$here/timer"' EXIT
  read -r token
  if [ "$2" -eq 0 ]; then
    unschedule_backups "$1"
    return
  fi
  [ "$(runner_of "$1")" = systemd ] || fail "a backup timer needs systemd, but node $1 runs without it"
  refuse_packages
  install_file 755 bin/kv "$here/timer"
  for file in kv.jar class-archive.sh backup-metric.sh; do install_file 644 "lib/$file" "$here/timer"; done
  as_root install -m 644 "$here"/timer/tenure-backup@.{service,timer} "${unit%/*}"
  if [ -n "$token" ]; then
    as_root install -m 600 -o tenure /dev/null "$own.token"
    say "$token" | as_root tee "$own.token" > /dev/null
  fi
  {
    grep '^PATH=' "$here/node$1.env"
    printf '%s\n' "KEEP=$2" "TENURE_CLUSTER=$3" "TENURE_CLUSTER_ID=$(cluster_id_of "$1")"
    [ -z "$token" ] || printf '%s\n' "TENURE_CA=$etc/node$1.tls/ca.pem" "TENURE_TOKEN_FILE=$own.token"
  } | as_root tee "$own.env" > /dev/null
  as_root systemctl daemon-reload
  as_root systemctl enable --now "tenure-backup@$1.timer"
  # The first backup shows that the unit works. One for each deployment would push out those of earlier days.
  if [ -z "$(quietly as_root find "$backups/" -name "$(cluster_id_of "$1")-????????T??????Z.backup")" ]; then
    as_root systemctl start "tenure-backup@$1" || {
      as_root journalctl -u "tenure-backup@$1" -n 15 --no-pager -o cat >&2
      fail "the first backup on $(hostname) has failed"
    }
  fi
  say "node $1 keeps $2 daily backups in $backups"
}

unschedule_backups() { # ID
  [[ "$(runner_of "$1")" = systemd && -f "$etc/backup$1.env" ]] || return 0
  as_root systemctl disable --now "tenure-backup@$1.timer"
  as_root rm -f "$prefix/var/lib/prometheus/node-exporter/tenure-backup-$1.prom" "$etc/backup$1".{token,env}
  say "node $1 has no backup timer any more; its backups remain in $var-backups/$1"
}

# ---------------------------------------------------------------------------------------------- recovery

cluster_id_of() { sed -n 's/^clusterId: //p' "$here/node$1.yaml"; } # ID

survey_node() { # ID
  local directory access report failure="" last problem
  find_java
  find_data "$here" "$1" auto
  if [ ! -f "$here/node$1.runner" ]; then
    [ "$(data_on_host "$here" "$1" auto)" = empty ] \
      || fail "$(hostname) has data in $directory, but no node $1 in $here. Check --dir, or see docs/backup.md"
    say "(new)"
    return
  fi
  report="$($access "$java" -jar "$here/node.jar.new" verify --data "$directory" 2>&1)" \
    || failure="tenure verify exited with $?: $(sed -n 1,5p <<< "$report" | paste -sd' ' -)"
  last="$(sed -n 's/^last entry: term \([0-9]*\), index /\1 /p' <<< "$report")"
  problem="$(grep -Em 1 '^(corrupt:|last entry: none|note: (this node (is rejoining|was removed)|a peer has refused))' <<< "$report")" || true
  problem="${problem:-$failure}"
  say "$(cluster_id_of "$1") ${last:-0 0} ${problem:+$directory: ${problem#note: }}"
}

# tenure recover refuses a name that does not resolve, as that of a lost host may.
old_addresses() { # ID
  local address
  sed -n 's/^  - {id: .*client: "\([^"]*\)".*/\1/p' "$here/node$1.yaml" | while read -r address; do
    if ! command -v getent > /dev/null || [[ "$address" != *[A-Za-z]* ]] || getent hosts "${address%:*}" > /dev/null; then
      say "$address"
    fi
  done | paste -sd, -
}

salvage_node() { # ID
  local directory access settings="$here/node$1.yaml" file="$here/node$1.backup" was_running=no
  find_java
  find_data "$here" "$1" auto
  [ -z "$access" ] || settings="$etc/node$1.yaml"
  read -r -a jvm <<< "$(sed -n 's/^TENURE_JVM=//p' "$here/node$1.env")"
  if is_running "$1"; then was_running=yes; fi
  stop_node "$1" >&2
  rm -f "$file"
  $access "$java" ${jvm[@]+"${jvm[@]}"} -jar "$here/node.jar.new" recover --backup "$file" --conf "$settings" \
    --from "$directory" --cluster "$(old_addresses "$1")" | sed -e '/^Saved /d' -e 's/ Stop it before .*//' >&2 || {
    [ "$was_running" = no ] || start_node "$1" >&2
    exit 1
  }
  $access cat "$file"
  rm -f "$file"
}

retire_node() { # ID SUFFIX
  local directory access
  find_data "$here" "$1" auto
  stop_node "$1"
  unschedule_backups "$1"
  if $access test -e "$directory"; then
    $access test ! -e "$directory.$2" || fail "$directory.$2 already exists on $(hostname); move it away"
    $access mv "$directory" "$directory.$2"
    say "the old data of node $1 is now in $directory.$2"
  fi
  $access rm -f "${directory%/*}/joining_node_$1.txt"
  [ -z "$access" ] || as_root rm -f "$etc/node$1.yaml"
  rm -f "$here/node$1".{join,restored,runner,yaml}
}

# ---------------------------------------------------------------------------------------------- kv

find_kv() { # CLUSTER: sets $kv to the command
  find_java
  command_jvm_options "$here/jvm.options" ""
  read -r -a kv_jvm <<< "$jvm_options"
  [ -f "$here/kv.jar" ] || fail "no node is installed on $(hostname)"
  kv=("$java" "${kv_jvm[@]}" -jar "$here/kv.jar" --cluster "$1")
  [ -z "$received" ] || export TENURE_CA="$received/ca.pem" TENURE_CERT="$certificate" TENURE_KEY="$key" TENURE_TOKEN_FILE=""
}

status() { # CLUSTER SECONDS
  local good=yes
  find_kv "$1"
  await_status $((SECONDS + $2)) shows_healthy "${kv[@]}" || good=no
  say "$table"
  [ "$good" = yes ] || fail "not every node responds, or there is no leader"
}

leader() { # CLUSTER SECONDS [SKIPPED_IDS]
  find_kv "$1"
  await_caught_up "$2" "${3:-}" "${kv[@]}" || fail "not every node responds and has caught up, or there is no leader"
}

if [ "${1:-}" = --certs ] && [ $# -ge 3 ]; then
  receive_certificates "$2"
  shift 2
fi

case "${1:-}:$#" in
  status:3 | leader:4) "$@" ;;
  healthy:3) leader "${@:2}" > /dev/null ;;
  kv:[3-9] | kv:[1-9][0-9]*)
    find_kv "$2"
    "${kv[@]}" "${@:3}"
    ;;
  deploy:3 | install:3 | restore:3 | upgrade:2 | rollback:2 | renew:2 | survey:2 | salvage:2 | retire:3 | schedule:4 | \
    start:2 | stop:2 | kill:2 | pause:2 | resume:2 | remove:2 | running:2)
    case "$2" in '' | *[!0-9]*) fail "'$2' is not a node ID" ;; esac
    case "$1" in upgrade | rollback | restore | renew | salvage | retire | schedule | start | stop | kill | pause | resume) runner_of "$2" > /dev/null ;; esac
    case "$1" in
      deploy) deploy_node "$2" "${3:-$(runner_of "$2")}" "$here/node.jar.new" ;;
      upgrade) upgrade_node "$2" ;;
      rollback) roll_back "$2" ;;
      install) install_node "$2" "$3" "$here/node.jar.new" ;;
      restore) restore_node "$2" "$3" ;;
      renew) renew_certificates "$2" ;;
      survey) survey_node "$2" ;;
      salvage) salvage_node "$2" ;;
      retire) retire_node "$2" "$3" ;;
      schedule) schedule_backups "${@:2}" ;;
      start) start_node "$2" ;;
      stop) stop_node "$2" ;;
      kill) kill_node "$2" ;;
      pause) signal_node "$2" STOP ;;
      resume) signal_node "$2" CONT ;;
      remove) remove_node "$2" ;;
      running)
        [ -f "$here/node$2.runner" ] || exit 4
        is_running "$2" || exit 3
        ;;
    esac
    ;;
  *)
    usage >&2
    exit 1
    ;;
esac
