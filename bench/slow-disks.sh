#!/usr/bin/env bash
# Runs a command with three modelled cloud volumes at DIR/0, DIR/1 and DIR/2. Each has 4 GiB and ext4 with a journal.
# A write takes about a millisecond, and a flush is free. The disks are kept in memory, so they can use 12 GiB of it.
#
#   bench/slow-disks.sh DIR COMMAND...
#
# The script needs Linux, root, gcc, pkg-config, and Debian's fuse3 and libfuse3-dev.
set -euo pipefail
if [ $# -lt 2 ]; then
  sed -n '2,/^set /{/^set /d;s/^# \{0,1\}//;p;}' "$0"
  case "${1:-}" in -h | --help) exit 0 ;; *) exit 2 ;; esac
fi
dir="$1"
shift
scratch="$(mktemp -d)"
mounts=()

clean_up() {
  local i
  for ((i = ${#mounts[@]} - 1; i >= 0; i--)); do umount -l "${mounts[i]}"; done
  rm -rf "$scratch"
}
trap clean_up EXIT

read -ra flags <<< "$(pkg-config --cflags --libs fuse3)"
gcc -O2 -o "$scratch/slow-disk" "$(dirname "$0")/slow-disk.c" "${flags[@]}"
for i in 0 1 2; do
  mkdir -p "$scratch/$i" "$dir/$i"
  "$scratch/slow-disk" "$scratch/$i"
  mounts+=("$scratch/$i")
  mkfs.ext4 -q -E nodiscard,assume_storage_prezeroed=1 "$scratch/$i/disk"
  mount -o loop "$scratch/$i/disk" "$dir/$i"
  mounts+=("$dir/$i")
  losetup --direct-io=on "$(findmnt -no SOURCE "$dir/$i")"
done
"$@"
