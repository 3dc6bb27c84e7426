#!/usr/bin/env bash
# Runs as root at each start of a machine (metadata key startup-script): mounts the data disk, installs a JDK, and records the result
# in /run/tenure/state. The nodes are installed by deploy/ssh/cluster.sh and started by systemd.
set -euo pipefail

# Tests set a prefix for all paths.
prefix="${TENURE_PREFIX:-}"
state="$prefix/run/tenure/state"
device="$prefix/dev/disk/by-id/google-tenure-data"
data="$prefix/var/lib/tenure"

report() {
  mkdir -p "$(dirname "$state")"
  printf '%s\n' "$*" > "$state"
}
step="begin"
trap 'report "failed at: $step"' ERR
report "preparing"

step="waiting for the data disk"
deadline=$((SECONDS + 60))
until [ -e "$device" ]; do
  [ "$SECONDS" -lt "$deadline" ] || false
  sleep 0.5
done

# Reads the whole disk, because any nonzero byte may be someone's data. For 20 GB, this takes a few minutes, once.
reads_as_zeros() { # FILE
  local other
  other="$(set -o pipefail; dd if="$1" bs=1M status=none | tr -d '\000' | head -c 1 | wc -c)" || return 1
  [ "$other" -eq 0 ]
}

step="making a file system on the data disk"
found=0
blkid -p "$device" > /dev/null || found=$?
case "$found" in
  0) ;;
  2) # blkid found no file system or could not read the disk, which may still contain data.
    step="making a file system on the data disk: it has no file system, but is not empty or cannot be read"
    reads_as_zeros "$device" || false
    step="making a file system on the data disk"
    mkfs.ext4 -q -m 0 -E lazy_itable_init=0,lazy_journal_init=0 "$device"
    ;;
  *) false ;;
esac

step="mounting the data disk"
# The mount is in fstab because the node's unit waits for it at the next boot, which may be before this script runs.
mkdir -p "$data" "$prefix/etc"
touch "$prefix/etc/fstab"
if ! grep -q " $data " "$prefix/etc/fstab"; then
  printf '%s %s ext4 noatime,nofail,x-systemd.device-timeout=60s 0 2\n' "$device" "$data" >> "$prefix/etc/fstab"
  systemctl daemon-reload
fi
mountpoint -q "$data" || mount "$data"

step="installing a JDK"
if ! command -v java > /dev/null; then
  export DEBIAN_FRONTEND=noninteractive
  # The NAT gateway may become available after the machine, and automatic updates may hold the package lock.
  apt-get -q -o Acquire::Retries=10 update
  apt-get -q -o Acquire::Retries=10 -o DPkg::Lock::Timeout=300 install -y --no-install-recommends openjdk-17-jdk-headless
fi

report "ready"
