# shellcheck shell=sh
# Reads jvm.options. The launchers and the deployment scripts source this file, and define the function fail.
# Each function leaves its result in $jvm_options, separated by spaces.

# Options for a short-lived command.
command_jvm_options() { # FILE USER_OPTIONS
  read_jvm_options "$1" "$2" 1 command
}

# Options for a node of a trial cluster on one machine.
local_jvm_options() { # FILE USER_OPTIONS NODES
  read_jvm_options "$1" "$2" "$3" "node local"
}

# Options for a server. With an empty NODES_PER_HOST, nothing is known about the host, so no memory is claimed in
# advance.
server_jvm_options() { # FILE USER_OPTIONS NODES_PER_HOST
  case "$3" in
    '') read_jvm_options "$1" "$2" 1 "node server" ;;
    1) read_jvm_options "$1" "$2" 1 "node dedicated server" ;;
    *)
      read_jvm_options "$1" "$2" "$3" "node server"
      jvm_options="-XX:InitialRAMPercentage=$(($3 > 10 ? 1 : 10 / $3)) $jvm_options"
      ;;
  esac
}

# Collects the options of the given sections, with the heap divided among NODES, and appends the user's options.
read_jvm_options() { # FILE USER_OPTIONS NODES SECTIONS
  if [ ! -f "$1" ] || [ ! -r "$1" ]; then fail "cannot read the JVM options in $1"; fi
  jvm_options=""
  jvm_section=""
  jvm_line=0
  while read -r jvm_option jvm_rest || [ -n "$jvm_option" ]; do
    jvm_line=$((jvm_line + 1))
    jvm_option="${jvm_option%[[:cntrl:]]}" # An editor on Windows ends each line with a carriage return.
    case "$jvm_option" in
      '' | '#'*) continue ;;
      '[command]' | '[node]' | '[local]' | '[dedicated]' | '[server]')
        jvm_section="${jvm_option#?}"
        jvm_section="${jvm_section%?}"
        continue
        ;;
      -*) [ -n "$jvm_section" ] || fail "$1:$jvm_line: put $jvm_option into a section, such as [server] at the end of the file" ;;
      *) fail "$1:$jvm_line: expected a JVM option or one of [command], [node], [local], [dedicated] and [server], not '$jvm_option'" ;;
    esac
    case "${jvm_rest%[[:cntrl:]]}" in '' | '#'*) ;; *) fail "$1:$jvm_line: write one option per line, without spaces" ;; esac
    case " $4 " in *" $jvm_section "*) add_jvm_option "$jvm_option" "$2" "$3" ;; esac
  done < "$1"
  jvm_options="${jvm_options# }${2:+ $2}"
  drop_replaced_g1
}

# Removes G1 from $jvm_options if they or the environment name another collector, because the JVM refuses two.
drop_replaced_g1() {
  case "$jvm_options" in *+UseG1GC*) ;; *) return 0 ;; esac
  case "$jvm_options ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}" in
    *+UseSerialGC* | *+UseParallelGC* | *+UseZGC* | *+UseShenandoahGC*)
      jvm_options="${jvm_options%%-XX:+UseG1GC*}${jvm_options#*-XX:+UseG1GC}"
      ;;
  esac
}

add_jvm_option() { # OPTION USER_OPTIONS NODES
  case "$1" in
    -XX:+Use*GC)
      # The JVM refuses two collectors, so one that the user names takes precedence. Every JVM also reads these three
      # variables.
      for jvm_word in $2 ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}; do
        case "$jvm_word" in -XX:+Use*GC) return 0 ;; esac
      done
      ;;
    -XX:MaxRAMPercentage=[1-9]*)
      if [ "$3" -gt 1 ]; then
        jvm_percent="${1#*=}"
        jvm_tenths=$((${jvm_percent%%[!0-9]*} * 10 / $3))
        set -- "${1%=*}=$((jvm_tenths / 10)).$((jvm_tenths % 10))"
      fi
      ;;
  esac
  jvm_options="$jvm_options $1"
}
