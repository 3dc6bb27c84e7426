#!/usr/bin/env bash
# Runs as root at each start of a machine (metadata key startup-script): mounts the data disk, installs a JDK, and
# records the result in /run/tenure/state. The nodes are installed by deploy/ssh/cluster.sh and started by systemd.
set -euo pipefail

# Tests set a prefix for all paths.
prefix="${TENURE_PREFIX:-}"
state="$prefix/run/tenure/state"
device="$prefix/dev/disk/by-id/google-tenure-data"
data="$prefix/var/lib/tenure"
# cluster.sh changes this line if it has just created the data disk. That holds until this machine has used a disk.
disk_is_new=no
used_mark="$prefix/var/lib/tenure-disk-used"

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

# Any nonzero byte may be someone's data, so a disk of unknown origin is read to its end, which can take hours.
reads_as_zeros() { # FILE
  local other limit=""
  if [ "$disk_is_new" = yes ] && [ ! -e "$used_mark" ]; then limit=count=256; fi
  report "checking that the data disk is blank"
  other="$(dd if="$1" bs=1048576 $limit status=none | LC_ALL=C tr -d '\000' | head -c 1 | wc -c)" || return 1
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
    # By default, the inode tables grow with the disk, and so does the time to write them.
    mkfs.ext4 -q -m 0 -N 1000000 -E lazy_itable_init=0,lazy_journal_init=0 "$device"
    ;;
  *) false ;;
esac

step="mounting the data disk"
# The mount is in fstab because the node's unit waits for it at the next boot, which may be before this script runs.
mkdir -p "$data" "$prefix/etc"
touch "$prefix/etc/fstab" "$used_mark"
if ! grep -q " $data " "$prefix/etc/fstab"; then
  printf '%s %s ext4 noatime,nofail,x-systemd.device-timeout=60s 0 2\n' "$device" "$data" >> "$prefix/etc/fstab"
  systemctl daemon-reload
fi
mountpoint -q "$data" || mount "$data"

has_java() { [ "$(java -version 2>&1 | sed -n 's/.* version "\([0-9]*\).*/\1/p')" -ge 25 ] 2> /dev/null; }

install_jdk() {
  local apt=(env DEBIAN_FRONTEND=noninteractive apt-get -q -y -o Acquire::Retries=10 -o DPkg::Lock::Timeout=300)
  "${apt[@]}" update --error-on=any || return 1
  if ! "${apt[@]}" install --simulate openjdk-25-jdk-headless > /dev/null; then
    step="installing a JDK: the image has no package openjdk-25-jdk-headless, which Debian 13 has"
    deadline=0
    return 1
  fi
  "${apt[@]}" install --no-install-recommends openjdk-25-jdk-headless
}

if ! has_java; then
  step="installing a JDK: the image has neither Java 25 nor apt-get"
  command -v apt-get > /dev/null
  step="installing a JDK"
  # The NAT gateway may become available after the machine, and automatic updates may hold the lock of apt's lists, for
  # which apt does not wait.
  deadline=$((SECONDS + 3600))
  until install_jdk; do
    [ "$SECONDS" -lt "$deadline" ] || false
    report "retrying apt-get, which is locked or cannot reach its mirrors"
    sleep 5
  done
fi

report "ready"
