# shellcheck shell=sh disable=SC2154,SC2034
# The part that bin/tenure and bin/kv share. They set $home to the directory above bin/, and then source this file.

me="${0##*/}"
fail() {
  printf '%s: %s\n' "$me" "$*" >&2
  exit 1
}

# shellcheck source=deploy/lib/jvm-options.sh
. "$home/lib/jvm-options.sh"

# Sets $jar and $options_file. The launchers run from an unpacked archive, and also from deploy/bin of a built checkout.
find_files() { # MODULE JAR
  if [ -f "$home/pom.xml" ]; then
    jar="${home%/*}/$1/target/$2"
    options_file="$home/jvm.options"
    [ -f "$jar" ] || fail "$jar is missing. Build it with: mvn package -DskipTests"
  else
    jar="$home/lib/$2"
    options_file="$home/conf/jvm.options"
    [ -f "$jar" ] || fail "$jar is missing. Unpack the whole archive again."
    # An upgrade of the Debian package changes this link, while a running node still needs its own jar for Lua workers.
    if [ -L "$jar" ]; then jar="$(readlink -f "$jar" 2> /dev/null || printf '%s' "$jar")"; fi
  fi
}

# Only with this flag does Netty access memory through sun.misc.Unsafe, and does restore map a snapshot of etcd.
# TENURE_JVM does not replace it.
java_options=--sun-misc-unsafe-memory-access=allow

# Sets $java and $java_version.
find_java() {
  if [ -n "${JAVA_HOME:-}" ]; then
    java="$JAVA_HOME/bin/java"
    [ -x "$java" ] || fail "JAVA_HOME is $JAVA_HOME, but $java does not exist. Set JAVA_HOME to Java 25 or later, or unset it."
  else
    java="$(command -v java)" || fail "Java was not found. Install Java 25 or later, and add it to the PATH or set JAVA_HOME."
  fi
  case "$java" in /*) ;; *) java="$PWD/$java" ;; esac
  read_java_version
  java_major="${java_version%%[!0-9]*}"
  [ -n "$java_major" ] || fail "$java does not run. Tenure needs Java 25 or later. The output of java -version was:
$("$java" -version 2>&1)"
  [ "$java_major" -ge 25 ] || fail "$java is Java $java_version, but Tenure needs Java 25 or later. Set JAVA_HOME to select another installation."
}

# Reading the runtime's release file is much faster than starting a JVM. A wrapper script has no such file.
read_java_version() {
  java_version=""
  release="$(readlink -f "$java" 2> /dev/null)" || release="$java"
  release="${release%/bin/java}/release"
  if [ -r "$release" ]; then
    while IFS='="' read -r name _ value _; do
      [ "$name" != JAVA_VERSION ] || java_version="$value"
    done < "$release"
  fi
  [ -n "$java_version" ] || java_version="$("$java" -version 2>&1 | sed -n 's/.* version "\([^"]*\)".*/\1/p' | head -n 1)"
}

# Succeeds in a container with a memory limit. Without one, cgroup v2 has "max", and v1 has a number of 19 digits.
has_memory_limit() { # CGROUP_DIRECTORY
  grep -Eqsx '[0-9]{1,18}' "$1/memory.max" "$1/memory/memory.limit_in_bytes"
}

# Removes JMX, the debugger and Java agents from $jvm_options, and from the variables that every JVM reads.
drop_agents() {
  jvm_options="$(without_agents "$jvm_options")"
  [ -z "${JAVA_TOOL_OPTIONS:-}" ] || JAVA_TOOL_OPTIONS="$(without_agents "$JAVA_TOOL_OPTIONS")"
  [ -z "${JDK_JAVA_OPTIONS:-}" ] || JDK_JAVA_OPTIONS="$(without_agents "$JDK_JAVA_OPTIONS")"
  [ -z "${_JAVA_OPTIONS:-}" ] || _JAVA_OPTIONS="$(without_agents "$_JAVA_OPTIONS")"
}

without_agents() { # OPTIONS
  rest_of_word="([^[:space:]\"']|\"[^\"]*\"|'[^']*')*"
  printf '%s\n' "$1" | sed -E "s/(^|[[:space:]])-(Dcom\.sun\.management\.|agentlib:jdwp|javaagent:)$rest_of_word//g"
}
