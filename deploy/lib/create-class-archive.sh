#!/bin/sh
# Creates the node's class data archive next to node.jar, for all users. It halves the CPU time of a start. Run this
# script after you install Tenure or update Java, with the JAVA_HOME that the node uses. A node also works without it.
# From Java 25 on, it trains an AOT cache instead, which takes about a minute and also shortens the node's warm-up.
# With the argument kv, it creates the archive of kv instead, for users who have no home directory to keep their own.
set -euf
home="$(CDPATH="" cd -P "$(dirname "$0")/.." && pwd)"
# shellcheck source=deploy/lib/launcher.sh
. "$home/lib/launcher.sh"
# shellcheck source=deploy/lib/class-archive.sh
. "$home/lib/class-archive.sh"

find_java
case "$*" in
  '')
    find_files node node.jar
    name_archive node || fail "cannot read $jar or $java"
    class_archive="${jar%/*}/$archive_name" dump=dump_node_archive
    ;;
  kv)
    find_files client kv.jar
    name_installed_kv_archive || fail "cannot read $jar or $java"
    command_jvm_options "$options_file" "$java_options"
    (umask 022 && mkdir -p "${class_archive%/*}")
    dump=dump_class_archive
    ;;
  *) fail "expected no argument to create the class data archive of the node in $home, or kv to create that of kv" ;;
esac
[ ! -f "$class_archive" ] || exit 0
work="$(mktemp -d "$class_archive.XXXXXX")" || fail "cannot write to ${jar%/*}. Run this script as its owner."
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP INT TERM
if [ -t 2 ] && [ "$dump" = dump_node_archive ] && supports_aot_cache; then
  echo "Training the node's AOT cache. This takes about a minute." >&2
fi
"$dump" < /dev/null > "$work/log" 2>&1 || fail "no class data archive was created, so each start takes longer:
$(tail -n 15 "$work/log")"
