#!/bin/sh
# Creates the node's class data archive next to node.jar, for all users. It halves the CPU time of a start. Run this
# script after you install Tenure or update Java, with the JAVA_HOME that the node uses. A node also works without it.
# With --aot, it also trains an AOT cache. That needs about a minute and 600 MiB of free memory.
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

no_archive="no class data archive was created, so each start takes longer"
find_java
case "$*" in
  '') create_for_node ;;
  --aot)
    create_for_node # A node whose options rule out the cache uses this archive.
    class_archive="${class_archive%.jsa}.aot"
    [ -f "$class_archive" ] || echo "Training the node's AOT cache. This takes about a minute." >&2
    create dump_aot_cache "no AOT cache was created, so nodes use the class data archive"
    ;;
  kv)
    find_files client kv.jar
    name_installed_kv_archive || fail "cannot read $jar or $java"
    command_jvm_options "$options_file" "$java_options"
    (umask 022 && mkdir -p "${class_archive%/*}")
    create dump_class_archive "$no_archive"
    ;;
  *) fail "expected no argument to create the class data archive of the node in $home, --aot to also train its AOT cache, or kv to create the archive of kv" ;;
esac
