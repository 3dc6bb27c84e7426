# shellcheck shell=sh disable=SC2154,SC3067
# A class data sharing (CDS) archive lets the JVM map classes instead of loading and verifying them at each start. The
# launchers source this file, and create their archives on first use in the user's cache directory.
# create-class-archive.sh creates an archive at installation instead. Both programs also work without one.
# Only create-class-archive.sh trains an AOT cache, which also tells the JIT compilers what to compile first.

# ---------------------------------------------------------------------------------------------- kv

# Sets $class_archive, and succeeds if there is an archive for this Java runtime, jar and options.
# Creates it if necessary.
find_class_archive() {
  # The directory is tested first, because the name needs a checksum of the jar.
  if [ -d "${jar%/*}/kv-classes" ] && name_installed_kv_archive && [ -r "$class_archive" ]; then return 0; fi
  find_cache || return 1
  # The jars of all builds have the same modification time, so the inode and its change time identify the file.
  identity="$(stat -L -c '%i %s %Y %Z' "$java" "$jar" 2> /dev/null || stat -L -f '%i %z %m %c' "$java" "$jar" 2> /dev/null)" || return 1
  key="$(printf '%s\n' "$identity" "$java_version" "$jar" "$jvm_options" | cksum)" || return 1
  class_archive="$cache/kv-${key%% *}.jsa"
  [ -f "$class_archive" ] || create_class_archive || return 1
  owns_cached_archive
}

name_installed_kv_archive() {
  name_archive kv || return 1
  class_archive="${jar%/*}/kv-classes/$archive_name"
}

create_class_archive() {
  lock_cached_archive || return 1
  if [ -f "$class_archive" ]; then # Another command has just finished it.
    rmdir "$work"
    return
  fi
  if [ -t 2 ]; then printf '%s: preparing for faster starts; this takes a few seconds, once\n' "$me" >&2; fi
  # As a background job, it finishes even if a caller with a short timeout kills this script.
  dump_class_archive < /dev/null > "$work/log" 2>&1 &
  wait "$!"
}

# shellcheck disable=SC2086 # The options are split into words on purpose.
dump_class_archive() {
  cd "$work" || return 1 # The JVM would expand %p in a longer path, and writes crash reports to its working directory.
  "$java" $jvm_options -XX:DumpLoadedClassList=loaded -cp "$jar" io.tenure.cli.TrainingRun || return 1
  dump_loaded_classes kv "$jar" $jvm_options
}

# ---------------------------------------------------------------------------------------------- the node

# Sets $archive_file_option and $archive_options if there is an archive. With "yes", a missing one is created for later
# starts.
# shellcheck disable=SC2034 # bin/tenure reads the two variables.
find_node_archive() { # yes|no
  archive_file_option="" archive_options=""
  collect_jvm_options || return 0
  # These options select another archive, or an object layout that this one does not have. The JVM even refuses to start
  # if it gets options for both an archive and an AOT cache.
  case "$all_options" in
    *-Xshare* | *SharedArchive* | *ArchiveClasses* | *:AOT* | *+UseZGC* | *-UseCompressed* | *+UseCompactObject*) return 0 ;;
  esac
  name_archive node || return 0
  class_archive="${jar%/*}/$archive_name"
  if [ -r "${class_archive%.jsa}.aot" ] && allows_aot_cache; then
    archive_file_option="-XX:AOTCache=${class_archive%.jsa}.aot"
  else
    [ -r "$class_archive" ] || find_cached_node_archive "$1" || return 0
    archive_file_option="-XX:SharedArchiveFile=$class_archive"
  fi
  # The JVM would report an unusable archive on standard output, where a subcommand prints its result.
  archive_options="-XX:+VerifySharedSpaces -Xlog:cds=off,aot=off"
}

# Sets $all_options to the JVM's options, with the contents of the files that they name. Fails if some remain unknown.
collect_jvm_options() {
  all_options="$jvm_options ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-}"
  for jvm_word in $all_options; do
    case "$jvm_word" in
      @* | [\"\']@*) named_file="${jvm_word#@}" ;;
      *-XX:VMOptionsFile=* | *-XX:Flags=*) named_file="${jvm_word#*=}" ;;
      *) continue ;;
    esac
    # A quoted name is not found, and a pipe can be read only once.
    if [ ! -f "$named_file" ] || [ ! -r "$named_file" ]; then return 1; fi
    named_options="$(cat < "$named_file")"
    case "$named_options" in *VMOptionsFile=* | *:Flags=*) return 1 ;; esac
    # The file of -XX:Flags has options without their prefix.
    case "$jvm_word" in *-XX:Flags=*) named_options="$(sed 's/^[[:space:]]*/-XX:/' < "$named_file")" ;; esac
    all_options="$all_options $named_options"
  done
}

# With an agent or an option for modules, the JVM would drop the cache, and start without any archive.
allows_aot_cache() {
  case "$all_options" in
    *-javaagent:* | *-agentlib:* | *-agentpath:* | *-Dcom.sun.management* | *FlightRecord*) return 1 ;;
    *--add-* | *--enable-native-access*) return 1 ;;
  esac
}

find_cached_node_archive() { # yes|no
  find_cache || return 1
  class_archive="$cache/$archive_name"
  # The subshell keeps the job from becoming a child of the node, which would never collect its exit code.
  if [ "$1" = yes ] && [ ! -f "$class_archive" ]; then (create_node_archive_later &) < /dev/null > /dev/null 2>&1; fi
  owns_cached_archive
}

# Waits until the node has run for ten seconds, so that this work does not compete with its start. The node has taken
# over the launcher's process ID, which is $$.
create_node_archive_later() {
  # systemd and container runtimes may stop the node too if this job exceeds their memory limit.
  if [ -n "${INVOCATION_ID:-}" ] || [ "$$" -eq 1 ] || [ -n "${KUBERNETES_SERVICE_HOST:-}" ]; then return 0; fi
  tenths=0
  while [ "$((tenths += 1))" -le 100 ]; do
    sleep 0.1 && kill -0 "$$" || return 0
  done
  dump_prefix=run_beside_node
  if [ ! -f "$class_archive" ] && lock_cached_archive; then dump_node_archive > "$work/log" 2>&1; fi
}

# Runs a command at the lowest priority. If the node ends first, it kills the command, and the next start tries again.
run_beside_node() { # COMMAND...
  nice -n 19 "$@" &
  while kill -0 "$!" 2> /dev/null; do
    if ! kill -0 "$$"; then
      kill -9 "$!"
      wait "$!"
      rm -rf "$work"
      return 1
    fi
    sleep 0.1
  done
  wait "$!"
}

# The node's own options are left out, because they may claim its heap, its log file or an agent's port a second time.
prepare_node_dump() {
  # If memory runs out, Linux should end this job and not a running node.
  if [ -w /proc/self/oom_score_adj ]; then echo 1000 > /proc/self/oom_score_adj; fi
  unset JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS
  cd "$work" || return 1
}

dump_node_archive() {
  prepare_node_dump || return 1
  command_jvm_options "$options_file" "$java_options"
  # shellcheck disable=SC2086 # The options are split into words on purpose.
  $dump_prefix "$java" $jvm_options -Xmx512m -XX:DumpLoadedClassList=loaded -Dtenure.training=true -jar "$jar" || return 1
  dump_loaded_classes node "$jar" -Xmx512m -XX:+UseG1GC
}

# ---------------------------------------------------------------------------------------------- both

dump_prefix=""

# Sets $archive_name for this Java runtime and jar. It uses no inode, which would differ in each container of an image.
name_archive() { # PROGRAM
  identity="$(stat -L -c '%s %Y' "$java" "$jar" 2> /dev/null || stat -L -f '%z %m' "$java" "$jar" 2> /dev/null)" || return 1
  key="$({ echo "$identity $java_version" && cksum "$jar"; } | cksum)" || return 1
  archive_name="$1-${key%% *}.jsa"
}

find_cache() {
  case "${XDG_CACHE_HOME:-}" in
    /*) cache="$XDG_CACHE_HOME/tenure" ;;
    *) cache="${HOME:-}/.cache/tenure" ;;
  esac
  case "$cache" in /.cache/* | [!/]* | *:*) return 1 ;; esac # There is no home directory, or the JVM would split its path.
}

owns_cached_archive() {
  # An archive contains code, so one that belongs to another user is never loaded.
  [ -O "$class_archive" ] && [ -O "$cache" ] && [ -O "${cache%/*}" ] && [ ! -L "$cache" ]
}

# Creates the directory $work.
lock_cached_archive() {
  # Under sudo, HOME may still be the directory of another user, who could not remove files that root creates there.
  existing="$cache"
  while [ ! -e "${existing:-/}" ]; do existing="${existing%/*}"; done
  [ -O "$existing" ] || return 1
  (umask 077 && mkdir -p "$cache") 2> /dev/null || return 1

  # The work directory is also the lock: other commands run without an archive meanwhile. After a failure or a crash,
  # it remains and delays the next attempt for an hour.
  work="$class_archive.tmp"
  find "$cache" -name '*.jsa.tmp' -prune -mmin +60 -exec rm -rf {} + 2> /dev/null
  mkdir "$work" 2> /dev/null || return 1
}

# Turns the file "loaded" in $work, which is the working directory, into $class_archive.
dump_loaded_classes() { # PROGRAM JAR JVM_OPTION...
  program="$1" class_path="$2"
  shift 2
  # The JVM links classes for the "@cp" lines, and then leaves out those with old bytecode, which includes all of
  # picocli.
  grep -v '^@cp ' loaded > classes || return 1
  $dump_prefix "$java" "$@" -Xshare:dump -XX:SharedClassListFile=classes -XX:SharedArchiveFile=new.jsa -cp "$class_path" || return 1
  install_new_archive "$program"
}

# Turns the file new.jsa in $work, which is the working directory, into $class_archive.
# shellcheck disable=SC2010 # The file names are plain.
install_new_archive() { # PROGRAM
  chmod 444 new.jsa && mv -f new.jsa "$class_archive" || return 1
  cd .. && rm -rf "$work"
  # Keep a few archives, for users who switch between versions.
  ls -t | grep "^$1-[0-9]*\.${class_archive##*.}\$" | tail -n +4 | while read -r old; do rm -f "$old"; done
}
