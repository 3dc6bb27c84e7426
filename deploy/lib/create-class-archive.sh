#!/bin/sh
# Creates the node's class data archive next to node.jar, for all users. It halves the CPU time of a start. Run this
# script after you install Tenure or update Java, with the JAVA_HOME that the node uses. A node also works without it.
# It also trains an AOT cache, with which a node reaches its full speed sooner. That needs a minute and 600 MiB, so
# it is skipped if a node is running or memory is short, and its failure is only reported.
# --aot insists on it, and --no-aot leaves it out.
# With the argument kv, it creates the archive of kv instead, for users who have no home directory to keep their own.
set -euf
home="$(CDPATH="" cd -P "$(dirname "$0")/.." && pwd)"
# shellcheck source=deploy/lib/launcher.sh
. "$home/lib/launcher.sh"
# shellcheck source=deploy/lib/class-archive.sh
. "$home/lib/class-archive.sh"

# The training needs the optimizing compiler, because the cache records which methods have reached it.
# shellcheck disable=SC2086 # The options are split into words on purpose.
dump_aot_cache() {
  prepare_node_dump || return 1
  # Cached adapters are machine code for this CPU, and would crash a node on another one (JDK-8388703).
  set -- $java_options -Xmx512m -XX:+UseG1GC -XX:AOTConfiguration=profiles \
    -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching
  "$java" "$@" -XX:AOTMode=record -Dtenure.training=true -Dtenure.training.clients=1000 -jar "$jar" || return 1
  "$java" "$@" -XX:AOTMode=create -XX:AOTCache=new.jsa -jar "$jar" || return 1
  install_new_archive node
}

# Creates $class_archive, unless it exists.
create() { # DUMP_FUNCTION FAILURE
  [ ! -f "$class_archive" ] || return 0
  work="$(mktemp -d "$class_archive.XXXXXX")" || fail "cannot write to ${jar%/*}. Run this script as its owner."
  trap 'rm -rf "$work"' EXIT
  trap 'exit 1' HUP INT TERM
  "$1" < /dev/null > "$work/log" 2>&1 || fail "$2:
$(tail -n 15 "$work/log")"
}

create_for_node() {
  find_files node node.jar
  name_archive node || fail "cannot read $jar or $java"
  class_archive="${jar%/*}/$archive_name"
  create dump_node_archive "$no_archive"
}

# Prints why an installation should not train the AOT cache now, or nothing.
print_obstacle() (
  set +f
  available_kib="$(sed -n 's/^MemAvailable: *\([0-9]*\) kB$/\1/p' /proc/meminfo 2> /dev/null || true)"
  limit_bytes="$(grep -Ehsx -m 1 '[0-9]{1,18}' /sys/fs/cgroup/memory.max /sys/fs/cgroup/memory/memory.limit_in_bytes || true)"
  if [ -z "$available_kib" ]; then
    echo "the free memory is unknown"
  elif grep -qsz '/node[-0-9a-f]*[.]jar$\|^node[.]jar$' /proc/[0-9]*/cmdline; then
    echo "a node is running"
  elif [ "$available_kib" -lt 1048576 ] || [ "${limit_bytes:-1073741824}" -lt 1073741824 ]; then
    echo "less than 1 GiB of memory is available"
  fi
)

train() {
  [ -f "$class_archive" ] || echo "Training the node's AOT cache. This takes about a minute." >&2
  create dump_aot_cache "no AOT cache was created, so nodes use the class data archive"
}

no_archive="no class data archive was created, so each start takes longer"
find_java
case "$*" in
  --no-aot) create_for_node ;;
  '' | --aot)
    create_for_node # A node whose options rule out the cache uses this archive.
    class_archive="${class_archive%.jsa}.aot"
    obstacle="$(print_obstacle)"
    if [ "$*" = --aot ] || [ -f "$class_archive" ]; then
      train
    elif [ -n "$obstacle" ]; then
      echo "The AOT cache was not trained, because $obstacle. To train it at a better time, run: sh $home/lib/create-class-archive.sh --aot" >&2
    else
      (train) || true
    fi
    ;;
  kv)
    find_files client kv.jar
    name_installed_kv_archive || fail "cannot read $jar or $java"
    command_jvm_options "$options_file" "$java_options"
    (umask 022 && mkdir -p "${class_archive%/*}")
    create dump_class_archive "$no_archive"
    ;;
  *) fail "expected no argument to create the class data archive and the AOT cache of the node in $home, --aot to train that cache even on a busy host, --no-aot to leave it out, or kv to create the archive of kv" ;;
esac
