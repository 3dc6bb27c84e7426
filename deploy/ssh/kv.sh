# shellcheck shell=bash disable=SC2154
# The command kv of deploy/ssh/cluster.sh, which sources this file. kv runs on a host, but its standard input, its
# output and its backups belong to this machine. It runs on bash 3.2 and later.

output_mark="the output of kv follows"

# Runs on the host. Root's credentials precede the user's input, and each ends with a NUL byte. The script is sent with
# each call, because the host may have the node.sh of an older version.
# shellcheck disable=SC2016 # the host's shell expands these
kv_on_host='set -e; if [ -n "$1" ]; then
keys="$(mktemp -d /dev/shm/tenure.XXXXXXXX 2> /dev/null || mktemp -d)"; trap "rm -rf \"\$keys\"" EXIT
for file in $1; do IFS= read -r -d "" text; printf %s "$text" > "$keys/$file"; done
export TENURE_CA="$keys/ca.pem" TENURE_CERT="$keys/root.pem" TENURE_KEY="$keys/root.key" TENURE_TOKEN_FILE=; fi
echo "$2"; bash "${@:3}"'

kv_command() {
  local reads_input=no backup_file="" input_file="" host_file="" host_index
  read_kv_arguments
  find_stage
  choose_kv_host
  explain_files_on_host
  if [ -z "$backup_file" ] || [ "$dry_run" = yes ]; then
    call_kv
  elif [ -p "$backup_file" ]; then
    call_kv > "$backup_file"
  else
    save_backup
  fi
}

# Finds the arguments that name files, which kv would look for on the host.
read_kv_arguments() {
  local i word option="" subcommand="" has_options=yes
  for ((i = 0; i < ${#kv_arguments[@]}; i++)); do
    word="${kv_arguments[i]}"
    if [ -z "$option" ] && [ "$has_options" = yes ]; then
      case "$word" in
        --) has_options=no && continue ;;
        -h | --help) backup_file="" && return 0 ;;
        --*=*) option="${word%%=*}" word="${word#*=}" ;;
        -o | --output | --timeout | --cluster | --cluster-id | --ca | --cert | --key | --token-file | --token-out | \
          --file | --prefix | --from-redis | --dir | --keep) option="$word" && continue ;;
        -?*) continue ;;
      esac
    fi
    case "$subcommand:$option" in
      :) subcommand="$word" ;;
      backup:) choose_backup_file "$word" && kv_arguments[i]=- ;;
      *:--token-out | *:--dir) host_file="$word" ;;
      import: | *:--file)
        case "$word" in
          - | /dev/stdin | /dev/fd/0) reads_input=yes ;;
          *) [ ! -e "$word" ] || input_file="$word" ;;
        esac
        ;;
    esac
    option=""
  done
  case "$subcommand" in shell | lock) reads_input=yes ;; esac
}

explain_files_on_host() {
  local file
  [ -z "$input_file" ] || on_host "$host_index" test -e "$input_file" >&2 \
    || fail "kv runs on a host. To send it your file, write: - < $(quoted "$input_file")"
  for file in "$input_file" "$host_file"; do
    [ -z "$file" ] || say "$me: warning: $file means the file on $(host "$host_index"), not on this machine" >&2
  done
}

choose_backup_file() { # FILE
  case "$1" in
    - | /dev/stdout | /dev/fd/1) [ ! -t 1 ] || fail "standard output is a terminal; redirect it, or name a file" ;;
    *)
      check_path backup "$1"
      [[ -n "$1" && (! -e "$1" || -f "$1" || -p "$1") ]] || fail "backup needs the name of a file, not '$1'"
      backup_file="$1"
      ;;
  esac
}

# The host is chosen first, because a command that has begun must not run again on another one.
choose_kv_host() {
  for ((host_index = 0; host_index < ${#ids[@]}; host_index++)); do
    if on_host "$host_index" test -f "$dir/kv.jar" >&2; then return 0; fi
  done
  fail "none of the hosts is reachable with ssh and has a node in the directory $dir"
}

call_kv() {
  local files="" file line sender code=0
  case "$stage" in none | accept) ;; *) files="ca.pem root.pem root.key" ;; esac
  line="$(quoted bash -c "$kv_on_host" kv "$files" "$output_mark" "$dir/node.sh" kv "$cluster" "${kv_arguments[@]}")"
  ssh_to "$host_index"
  if [ "$dry_run" = yes ]; then
    quoted "${ssh_words[@]}" "$line"
    return 0
  fi
  # A pipeline would wait for the end of the input, even after kv has exited.
  if [ "$reads_input" = yes ]; then exec 4<&0; else exec 4< /dev/null; fi
  exec 5< <(for file in $files; do cat "$certs/$file" && printf '\0'; done && exec cat <&4 2> /dev/null)
  sender=$!
  "${ssh_words[@]}" "$line" <&5 | after_output_mark || code=$?
  if [ -t 4 ]; then kill "$sender" 2> /dev/null || true; fi # it would take the next line from the terminal
  [ "$code" -eq 255 ] || return "$code"
  say "$me: the connection to $(host "$host_index") broke, so the outcome of the command is unknown" >&2
  return 3
}

# What a login script prints must not become part of a backup or a value.
after_output_mark() {
  local line
  while IFS= read -r line && [[ "$line" != *"$output_mark" ]]; do say "$line" >&2; done
  cat
}

# kv verifies the backup while it sends it. Only a complete one replaces the file.
save_backup() {
  partial="$(mktemp -- "$backup_file.XXXXXXXX")" || fail "cannot write to the directory of $backup_file"
  trap 'rm -f -- "$partial"' EXIT
  call_kv > "$partial" || {
    local code=$?
    say "$me: $backup_file was not written" >&2
    exit "$code"
  }
  commit_backup "$partial" "$backup_file"
}

# Like kv backup, it keeps a file that has a higher index or term, or is of another cluster.
# Any other file stays for one generation, unless it is incomplete and would push out an earlier one.
commit_backup() { # NEW_FILE TARGET
  local old="" number=1 old_id old_index old_term old_founding new_id new_index new_term new_founding
  sync -- "$1"
  read -r new_id new_index new_term new_founding <<< "$(origin_of "$1")"
  [ ! -f "$2" ] || old="$(origin_of "$2")" || fail "cannot read $2, which may be the last good backup"
  read -r old_id old_index old_term old_founding <<< "$old"
  if [[ -n "$old_founding" && -n "$new_founding" && "$old_founding" != "$new_founding" ]]; then old_id+=" (founded earlier)"; fi
  if [[ -n "$old" && ("$old_id" != "$new_id" || "$old_index" -gt "$new_index" || "$old_term" -gt "$new_term") ]]; then
    while [ -e "$2.kept-$number" ]; do number=$((number + 1)); done
    mv -- "$2" "$2.kept-$number"
    say "$me: warning: the earlier backup was kept as $2.kept-$number, because it is of cluster $old_id at index $old_index" \
      "and term $old_term, and the new one of $new_id at index $new_index and term $new_term. The cluster may have lost its data" >&2
  elif [ -s "$2" ] && { [ ! -e "$2.previous" ] || { [ -n "$old" ] && tail -n 1 -- "$2" | grep -q '^end '; }; }; then
    rm -f -- "$2.previous"
    ln -- "$2" "$2.previous" 2> /dev/null || mv -- "$2" "$2.previous"
  fi
  mv -f -- "$1" "$2"
  sync -- "$(dirname -- "$2")"
  say "The backup is in $2 on this machine."
}

# Prints the cluster, index, term and founding ID of a backup, and nothing for another file.
# That ID, if there is one, is the fraction of a second in the header's time.
origin_of() { # FILE
  head -c 512 < "$1" | LC_ALL=C awk 'NR == 1 && $1 == "tenure-backup" { id = $3; split($4, time, "."); founding = time[2] }
    NR == 3 && id != "" && $1 == "last" && $2 ~ /^[0-9]+$/ && $3 ~ /^[0-9]+$/ { print id, $2, $3, founding }'
}
