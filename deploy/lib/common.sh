# shellcheck shell=bash disable=SC2154,SC2034
# Functions for up.sh, down.sh and deploy/ssh. They source this file, locally and on the hosts. It runs on bash 3.2 and
# later.

say() { printf '%s\n' "$*"; }
fail() {
  printf '%s\n' "${me:+$me: }$*" >&2
  exit 1
}

quietly() { "$@" 2> /dev/null; }

number() { # NAME VALUE FROM TO
  case "$2" in '' | *[!0-9]* | 0?*) fail "$1 must be a number from $3 to $4, not '$2'" ;; esac
  if [ "${#2}" -gt 6 ] || [ "$2" -lt "$3" ] || [ "$2" -gt "$4" ]; then
    fail "$1 must be a number from $3 to $4, not '$2'"
  fi
}

# Prints a command line, quoted for a shell.
quoted() {
  local word line=""
  for word in "$@"; do
    case "$word" in
      *\'*)
        word="$(printf '%s.' "$word" | sed "s/'/'\\\\''/g")" # the dot protects line breaks at the end
        word="'${word%.}'"
        ;;
      '' | *[!A-Za-z0-9_./:=,@%+-]*) word="'$word'" ;;
    esac
    line="$line${line:+ }$word"
  done
  printf '%s\n' "$line"
}

given="" # the options of the command line
was_given() { # OPTION
  case "$given " in *" $1 "*) return 0 ;; esac
  return 1
}

# Reads the arguments that follow $command. VALUED and FLAGS list the options with and without a value. The option --a-b
# sets the variable a_b, unless it is listed as --a-b=VARIABLE. A flag sets yes, and --no-a sets a to no. The caller
# provides the function usage, and add_without if it accepts --without.
read_arguments() { # VALUED FLAGS ARGUMENT...
  local valued="$1" flags="$2" listed kind variable
  shift 2
  while [ $# -gt 0 ]; do
    kind=other variable="${1#--}"
    for listed in $flags; do [ "$1" != "$listed" ] || kind=flag; done
    for listed in $valued; do [ "$1" != "${listed%=*}" ] || kind=valued variable="${listed#*=}"; done
    variable="${variable#--}"
    given="$given ${1/#--no-/--}"
    case "$kind:$1" in
      valued:*)
        [ $# -ge 2 ] || fail "$1 needs a value"
        case "$1" in
          --without) add_without "$2" ;;
          --read-lease-prefix) prefix_options+=("$1=$2") ;;
          *) eval "${variable//-/_}=\$2" ;;
        esac
        shift
        ;;
      flag:--)
        [ "$command" = kv ] || fail "only the command kv takes arguments after --"
        kv_arguments=("${@:2}")
        break
        ;;
      flag:--no-*)
        variable="${variable#no-}"
        printf -v "${variable//-/_}" no
        ;;
      flag:*) printf -v "${variable//-/_}" yes ;;
      other:-h | other:--help)
        usage
        exit 0
        ;;
      *)
        if [[ "$command" != *-node || "$1" = -* ]]; then
          usage >&2
          fail "unknown argument: $1"
        fi
        change+=("$1")
        ;;
    esac
    shift
  done
}

# Prints the command line of a process, or nothing if the process does not exist.
command_of() { # PID
  if [ -r "/proc/$1/cmdline" ]; then
    { tr '\0' ' ' < "/proc/$1/cmdline"; } 2> /dev/null || true # it may exit meanwhile
  else
    ps -ww -o args= -p "$1" 2> /dev/null || true
  fi
}

# Whether a process is the Java process of this node. A pid file may be stale, and its PID reused by another process.
is_node() { # PID ID
  case "$1" in '' | *[!0-9]*) return 1 ;; esac
  case "$(command_of "$1")" in
    *java*node.jar*--conf*node"$2".yaml*) return 0 ;;
  esac
  return 1
}

# Starts a node in the background, and leaves its PID in $!. Until the forked shell has become the node, is_node does
# not recognize it. Therefore the process writes its own pid file, and the script that launched it watches it with
# is_alive.
launch_node() { # DIR ID COMMAND...
  # shellcheck disable=SC2016 # the new shell expands these
  nohup sh -c 'echo $$ > "$0" && exec "$@"' "$1/node_$2.pid" "${@:3}" < /dev/null > "$1/node_$2.out" 2>&1 &
}

# Prints the arguments that make a new node join its cluster. They stay, because a node that has joined ignores them.
join_arguments() { read_small_file "$1/node$2.join" || true; } # DIR ID

# A joining node opens its client port before the cluster has accepted it.
is_joining() { # DIR ID DATA_DIR [as_root]
  [ -f "$1/node$2.join" ] && ! ${4:-} test -e "$3/logs_node_$2/members.txt"
}

is_alive() { kill -0 "$1" 2> /dev/null; } # PID: of a child of this script

# Stops a node with SIGTERM, and with SIGKILL if it does not exit in time. Does nothing if the node is not running.
end_node() { # PID ID
  is_node "$1" "$2" || return 0
  kill -TERM "$1" 2> /dev/null || true
  kill -CONT "$1" 2> /dev/null || true # a paused process cannot exit
  waited=0
  while is_node "$1" "$2"; do
    if [ "$waited" -eq "$end_tenths_max" ]; then
      say "node $2 (pid $1) did not exit within $((end_tenths_max / 10)) s; killing it"
      kill -KILL "$1" 2> /dev/null || true
    fi
    sleep 0.1
    waited=$((waited + 1))
  done
}
end_tenths_max=100

# The id in the name of a pid file.
id_of() { # DIR/node_ID.pid
  name="${1##*/node_}"
  printf '%s' "${name%.pid}"
}

# Prints the first 64 KiB of a regular file. Fails for a pipe or a device, which might block or never end.
read_small_file() { # FILE [as_root]
  ${2:-} test -f "$1" 2> /dev/null || return 1
  ${2:-} head -c 65536 "$1" 2> /dev/null | LC_ALL=C tr -d '\000'
}

# Refuses a path that the user expected the shell to expand. It would create a directory named ~ or ${HOME} in the
# current one.
check_path() { # OPTION PATH
  # shellcheck disable=SC2088
  case "$2" in
    '~'* | *'${'* | *'$'[A-Za-z_]*)
      [ -e "$2" ] || fail "$1 $2: the shell did not expand this path. Write it without quotes, or create the directory first if that is really its name."
      ;;
  esac
}

# ---------------------------------------------------------------------------------------------- ports

peer_port() { printf '%s' $(($2 + 100 + $1)); } # ID BASE_PORT
client_port() { printf '%s' $(($2 + 200 + $1)); }
redis_port() { printf '%s' $(($2 + 260 + $1)); }
redis_cluster_port() { printf '%s' $(($2 + 270 + $1)); }
http_port() { printf '%s' $(($2 + 280 + $1)); }
etcd_port() { printf '%s' $(($2 + 290 + $1)); }

ports_of() { # ID BASE_PORT REDIS HTTP [ETCD]: the last three are yes or no
  local kind kinds="peer client"
  [ "$3" = no ] || kinds="$kinds redis redis_cluster"
  [ "$4" = no ] || kinds="$kinds http"
  [ "${5:-no}" = no ] || kinds="$kinds etcd"
  for kind in $kinds; do say "$("${kind}_port" "$1" "$2")"; done
}

# Refuses a port that does not exist, or that two nodes of one host would use. Standard input has a line "ID HOST" for
# each node.
check_ports() { # BASE_PORT REDIS HTTP [ETCD]
  local id host port problem
  problem="$(while read -r id host; do
    for port in $(ports_of "$id" "$@"); do say "$id $host $port"; done
  done | awk '
    $3 > 65535 { print "node " $1 " would use port " $3 ", but the highest port is 65535" }
    ($2, $3) in user { print "nodes " user[$2, $3] " and " $1 " would both use port " $3 " on " $2 "; choose another ID for the new node" }
    { user[$2, $3] = $1 }' | sed -n 1p)"
  [ -z "$problem" ] || fail "$problem"
}

# ---------------------------------------------------------------------------------------------- java

# Prints the major version of this java, or nothing if it does not run.
java_major() { "$1" -version 2>&1 | sed -n 's/.* version "\([0-9]*\).*/\1/p' | head -n 1 || true; }

# ---------------------------------------------------------------------------------------------- certificates

# The first line of env.sh. `tenure demo` writes the same one.
env_header='# Source this file to make kv and the Java SDK connect to the secured cluster as root.'

absolute() { (CDPATH="" cd -- "$1" && pwd); } # DIRECTORY

is_env_file() { [[ "$(read_small_file "$1")" = "$env_header"* ]]; } # FILE

# A token would take precedence over the certificate.
write_env_file() { # FILE CERTIFICATE_DIRECTORY
  local directory
  if [ -e "$1" ] && ! is_env_file "$1"; then fail "$1 was not written by this script, which would overwrite it; move it away"; fi
  directory="$(absolute "$2")"
  printf '%s\n' "$env_header" "export TENURE_CA=$(quoted "$directory/ca.pem")" "export TENURE_CERT=$(quoted "$directory/root.pem")" \
    "export TENURE_KEY=$(quoted "$directory/root.key")" "unset TENURE_TOKEN_FILE" > "$1"
}

# The options with which redis-cli, curl and etcdctl use the variables of env.sh.
# shellcheck disable=SC2016 # the user's shell expands these
certificate_options='--cacert "$TENURE_CA" --cert "$TENURE_CERT" --key "$TENURE_KEY"'

# ---------------------------------------------------------------------------------------------- health

# Whether a table of `kv status` shows a leader and no unreachable node.
shows_healthy() { # TABLE
  printf '%s\n' "$1" | awk '$3 == "LEADER" { leader = 1 } $3 == "UNREACHABLE" { down = 1 } END { exit !(leader && !down) }'
}

# Whether any member names a leader, even one that kv cannot reach.
names_leader() { # TABLE
  printf '%s\n' "$1" | awk '$3 ~ /^(LEADER|FOLLOWER|LEARNER)$/ && $5 ~ /^[0-9]+$/ { named = 1 } END { exit !named }'
}

# Waits until all members have caught up and may vote, and prints the leader's ID. If they do not, it prints the reason
# and the status table on standard error.
await_caught_up() { # SECONDS SKIPPED_IDS KV_COMMAND...
  local reply
  if reply="$("${@:3}" health --all ${2:+"--except=${2// /,}"} --timeout "$(($1 < 5 ? 5 : $1))s" -o json 2>&1)"; then
    sed -n 's/^{.*"leader":\([0-9]*\).*/\1/p' <<< "$reply"
  else
    "${@:3}" status >&2 || true
    sed '/^{/d' <<< "$reply" >&2
    return 1
  fi
}

# Runs `kv status` until CHECK accepts its table, and leaves the last table in $table. Callers print that one, so that
# the result and the table always agree. On a busy machine one run of kv can take many seconds, most of them before it
# has sent anything. Therefore only a retry that began after the deadline ends the wait, and each run that used up its
# timeout doubles that of the next.
await_status() { # DEADLINE CHECK KV_COMMAND...: the deadline is a value of $SECONDS
  local began timeout_seconds=5 is_retry=no
  while :; do
    began="$SECONDS"
    table="$("${@:3}" --timeout "${timeout_seconds}s" status)" || true
    if "$2" "$table"; then return 0; fi
    if [ "$is_retry" = yes ] && [ "$began" -ge "$1" ]; then return 1; fi
    is_retry=yes
    if [ $((SECONDS - began)) -ge "$timeout_seconds" ] && [ "$timeout_seconds" -lt 20 ]; then
      timeout_seconds=$((timeout_seconds * 2))
    fi
    sleep 0.3
  done
}

# ---------------------------------------------------------------------------------------------- members

# Prints the IDs of the first list that are not in the second.
ids_except() { # IDS IDS
  local id rest=""
  for id in $1; do
    has_id "$2" "$id" || rest="$rest${rest:+ }$id"
  done
  printf '%s' "$rest"
}

has_id() { # IDS ID
  case " $1 " in *" ${2:-none} "*) return 0 ;; esac
  return 1
}

count_of() { # IDS
  local words
  read -r -a words <<< "$1"
  printf '%s' "${#words[@]}"
}

java_command() { command -v "${JAVA_HOME:+$JAVA_HOME/bin/}java"; }

# Sets $java and $major, or fails unless this machine's Java can run the jars.
find_java() {
  java="$(java_command)" || fail "Java was not found on $(hostname). Install Java 25 or later."
  major="$(java_major "$java")"
  [ "${major:-0}" -ge 25 ] || fail "$java on $(hostname) is Java ${major:-unknown}, but Tenure needs Java 25 or later"
}

# Prints the member records of data directories, without any log lines. `tenure verify --help` describes the format.
read_records() { # JAR as_root|'' DIRECTORY...
  local java output
  java="$(java_command)" || java=java # sudo has its own PATH
  output="$($2 "$java" -jar "$1" verify --members "${@:3}" < /dev/null)" || {
    [[ "$(java_major "$java")" -ge 25 ]] || say "Tenure needs Java 25 or later, which $java is not." >&2
    return 3
  }
  awk -F '\t' 'NF == 3' <<< "$output"
}

# The following functions run on the hosts of deploy/ssh. Tests set a prefix for all paths outside the node's directory.
prefix="${TENURE_PREFIX:-}"
as_root() {
  if [ "$(id -u)" -eq 0 ]; then "$@"; else sudo -n "$@"; fi
}
has_systemd() { [ -d "$prefix/run/systemd/system" ] && command -v systemctl > /dev/null; }
may_be_root() { [ "$(id -u)" -eq 0 ] || sudo -n true 2> /dev/null; }

choose_runner() { # auto|systemd|nohup: prints the runner for this host
  if [ "$1" != auto ]; then
    printf '%s' "$1"
  elif has_systemd && may_be_root; then
    printf systemd
  else
    printf 'nohup'
  fi
}

# Returns 3 if the node has data that the host's jar cannot list.
members_on_host() { # DIR ID RUNNER
  local directory access jar="$1/node.jar"
  find_data "$@"
  $access test -d "$directory" 2> /dev/null || return 0
  [ ! -f "$jar.new" ] || jar="$jar.new"
  read_records "$jar" "$access" "$directory"
}

find_data() { # DIR ID RUNNER: sets $directory, and sets $access to as_root if reading it needs that
  directory="$1/data/logs_node_$2" access=""
  if [ "$(read_small_file "$1/node$2.runner" || choose_runner "$3")" = systemd ]; then
    directory="$prefix/var/lib/tenure/logs_node_$2" access=as_root
  fi
}

# Prints "restored CHECKSUM" for the first node of an incomplete restore, "used" for other data, and otherwise "empty".
data_on_host() { # DIR ID RUNNER
  local directory access
  find_data "$@"
  if $access test ! -e "$directory" || $access test -e "$directory/restore-unfinished"; then
    say empty
  elif [ -f "$1/node$2.restored" ] && [ -z "$($access find "$directory/" -name 'metadata*')" ]; then
    say empty # the restore ended right after it had created the directory
  else
    read_small_file "$1/node$2.restored" || say used
  fi
}

# Prints a node's security.stage, or "none", followed by a word for each CA that it trusts. Prints nothing if it is not
# installed.
security_on_host() { # DIR ID
  local stage
  [ -f "$1/node$2.runner" ] || return 0
  stage="$(read_small_file "$1/node$2.yaml" | sed -n 's/^security: {stage: \([a-z]*\),.*/\1/p')"
  say "${stage:-none}"
  if [ "$(read_small_file "$1/node$2.runner")" = systemd ]; then
    authorities_in "$prefix/etc/tenure/node$2.tls/ca.pem" as_root
  else
    authorities_in "$1/node$2.tls/ca.pem"
  fi
}

authorities_in() { # PEM_FILE [as_root]: prints the first line of each certificate, which contains its serial number
  read_small_file "$@" | tr -d '\r' | sed -n '/-BEGIN CERTIFICATE-/{n;p;}' || true
}

in_order() { sort -nu | tr '\n' ' ' | sed 's/ $//'; } # reads one ID per line, and prints them on one line

# These functions read the output of read_records. A node that was down has an older record than the others.
newest_change_in() { sed -n '/^changed /p' | sort -k 2,2n -k 3,3n | tail -n 1; }
next_id_in() { newest_change_in | awk '{ next_id = $4 } END { print next_id + 0 }'; }
ids_in() { awk -F '\t' -v kind="$1" '$1 == kind { print $2 }'; } # KIND
members_in() {
  local records newest
  records="$(sed '/^rejoining/d')"
  newest="$(newest_change_in <<< "$records")"
  cut -f 2 <<< "${newest:-$records}" | tr ' ' '\n' | in_order
}

# Refuses a member list that differs from the one in the data. Standard input has the output of read_records.
# Otherwise, the nodes with data and the empty nodes could each elect a leader.
check_members() { # IDS SOURCE ADVICE: in the advice, LIST stands for the recorded members and COUNT for their number
  local kind ids file founding=no seen="" files="" records learners
  records="$(cat)"
  IFS="$(printf '\t')" read -r kind ids file <<< "$(newest_change_in <<< "$records")"
  if [ -n "$kind" ]; then
    read -r _ _ _ _ learners <<< "$kind"
    # A learner that someone has started by hand need not be listed.
    [ "$(ids_except "$ids" "$(ids_except "$learners" "$1")")" = "$1" ] || refuse_members "$@" "$ids" "$file"
    return 0
  fi
  while IFS="$(printf '\t')" read -r kind ids file; do
    case "$kind" in
      founding)
        founding=yes
        [ "$ids" = "$1" ] || refuse_members "$@" "$ids" "$file"
        ;;
      seen)
        seen="$seen $ids"
        files="$files${files:+, }$file"
        ;;
    esac
  done <<< "$records"
  if [ "$founding" = yes ] || [ -z "$seen" ]; then return 0; fi
  ids="$(printf '%s\n' $seen | in_order)"
  [ "$ids" = "$1" ] || refuse_members "$@" "$ids" "$files"
}

refuse_members() { # IDS SOURCE ADVICE OLD_IDS FILES
  local advice="${3//LIST/$4}"
  advice="${advice//COUNT/$(count_of "$4")}"
  fail "the members differ from those that the existing data belongs to. No node was started.
  $2: $1
  $5: $4
To recover, use $advice.
To change the members, use the commands add-node, remove-node and replace-node while the cluster is running (see --help)."
}
