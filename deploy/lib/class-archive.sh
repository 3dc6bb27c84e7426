# shellcheck shell=sh disable=SC2154,SC3067
# A class data sharing (CDS) archive lets the JVM map the classes of kv instead of loading and verifying them at each
# start. bin/kv sources this file, and creates the archive on first use in the user's cache directory. kv also works
# without it.

# Sets $class_archive and $archived_jar, and succeeds if there is an archive for this Java runtime, jar and options.
# Creates it if necessary.
find_class_archive() {
  case "${XDG_CACHE_HOME:-}" in
    /*) cache="$XDG_CACHE_HOME/tenure" ;;
    *) cache="${HOME:-}/.cache/tenure" ;;
  esac
  case "$cache" in /.cache/* | [!/]* | *:*) return 1 ;; esac # There is no home directory, or the JVM would split its path.
  # The jars of all builds have the same modification time, so the inode and its change time identify the file.
  identity="$(stat -L -c '%i %s %Y %Z' "$java" "$jar" 2> /dev/null || stat -L -f '%i %z %m %c' "$java" "$jar" 2> /dev/null)" || return 1
  key="$(printf '%s\n' "$identity" "$java_version" "$jar" "$jvm_options" | cksum)" || return 1
  class_archive="$cache/kv-${key%% *}.jsa"
  # Java 17 archives no classes from a jar whose path needs escaping in a URL, so such a jar is copied to the cache.
  archived_jar="$jar"
  case "$jar" in *[!A-Za-z0-9/._+@-]*) archived_jar="$class_archive.jar" ;; esac
  [ -f "$class_archive" ] || create_class_archive || return 1
  # An archive contains code, so one that belongs to another user is never loaded.
  [ -O "$class_archive" ] && [ -O "$cache" ] && [ -O "${cache%/*}" ] && [ ! -L "$cache" ] || return 1
  [ "$archived_jar" = "$jar" ] || [ -O "$archived_jar" ]
}

create_class_archive() {
  # Under sudo, HOME may still be the directory of another user, who could not remove files that root creates there.
  existing="$cache"
  while [ ! -e "${existing:-/}" ]; do existing="${existing%/*}"; done
  [ -O "$existing" ] || return 1
  (umask 077 && mkdir -p "$cache") 2> /dev/null || return 1

  # The work directory is also the lock: other commands run without an archive meanwhile. After a failure or a crash,
  # it remains and delays the next attempt for an hour.
  work="$class_archive.tmp"
  find "$cache" -name 'kv-*.jsa.tmp' -prune -mmin +60 -exec rm -rf {} + 2> /dev/null
  mkdir "$work" 2> /dev/null || return 1
  if [ -f "$class_archive" ]; then # Another command has just finished it.
    rmdir "$work"
    return
  fi
  if [ -t 2 ]; then printf '%s: preparing for faster starts; this takes a few seconds, once\n' "$me" >&2; fi
  # As a background job, it finishes even if a caller with a short timeout kills this script.
  dump_class_archive < /dev/null > "$work/log" 2>&1 &
  wait "$!"
}

# shellcheck disable=SC2086,SC2010 # The options are split into words on purpose, and the file names are plain.
dump_class_archive() {
  cd "$work" || return 1 # The JVM would expand %p in a longer path, and writes crash reports to its working directory.
  [ "$archived_jar" = "$jar" ] || { rm -f "$archived_jar" && cp "$jar" "$archived_jar"; } || return 1
  "$java" $jvm_options -XX:DumpLoadedClassList=loaded -cp "$archived_jar" io.tenure.cli.TrainingRun || return 1
  # Java 25 links classes for the "@cp" lines, and then leaves out those with old bytecode, which includes all of
  # picocli.
  grep -v '^@cp ' loaded > classes || return 1
  "$java" $jvm_options -Xshare:dump -XX:SharedClassListFile=classes -XX:SharedArchiveFile=kv.jsa -cp "$archived_jar" || return 1
  mv -f kv.jsa "$class_archive" || return 1
  cd .. && rm -rf "$work"
  # Keep a few archives, for users who switch between versions.
  ls -t | grep '^kv-[0-9]*\.jsa$' | tail -n +4 | while read -r old; do rm -f "$old" "$old.jar"; done
}
