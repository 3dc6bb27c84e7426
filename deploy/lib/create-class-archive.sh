#!/bin/sh
# Creates the node's class data archive next to node.jar, for all users. It halves the CPU time of a start. Run this
# script after you install Tenure or update Java, with the JAVA_HOME that the node uses. A node also works without it.
set -euf
home="$(CDPATH="" cd -P "$(dirname "$0")/.." && pwd)"
# shellcheck source=deploy/lib/launcher.sh
. "$home/lib/launcher.sh"
# shellcheck source=deploy/lib/class-archive.sh
. "$home/lib/class-archive.sh"

[ $# -eq 0 ] || fail "this script takes no arguments. It creates the class data archive for the node in $home."
find_files node node.jar
find_java
name_node_archive || fail "cannot read $jar or $java"
class_archive="${jar%/*}/$archive_name"
[ ! -f "$class_archive" ] || exit 0
work="$(mktemp -d "$class_archive.XXXXXX")" || fail "cannot write to ${jar%/*}. Run this script as its owner."
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP INT TERM
dump_node_archive < /dev/null > "$work/log" 2>&1 || fail "no class data archive was created, so nodes start more slowly:
$(tail -n 15 "$work/log")"
