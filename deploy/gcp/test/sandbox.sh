#!/usr/bin/env bash
# Runs a script as an ordinary user, against the mock of gcloud and six machines with real users, sudo and sshd.
#
#   sandbox.sh EMPTY_DIRECTORY JDK JAVA SCRIPT
#
# It needs root on Linux. Everything runs in private namespaces whose only network is loopback. Each machine sees this
# machine's files through an overlay whose changes stay in memory, and all processes end with this script.
set -euo pipefail
[ $# -eq 4 ] || { echo "usage: sandbox.sh EMPTY_DIRECTORY JDK JAVA SCRIPT" >&2 && exit 1; }
if [ "${TENURE_SANDBOX:-}:$$" != inside:1 ]; then
  exec env -i TENURE_SANDBOX=inside PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
    unshare --mount --net --pid --ipc --uts --fork --kill-child --mount-proc bash "$0" "$@"
fi
repo="$(cd "$(dirname "$0")/../../.." && pwd)"
work="$1" jdk="$2" java="$3" script="$4"
umask 022
mount -t tmpfs -o mode=755 sandbox "$work"
cd "$work"
ip link set lo up
hostname localhost
mkdir cloud
echo p-12345 > cloud/project

# The clone may be private to its owner. The class archives need the jars' times.
mkdir repo
(cd "$repo" && shopt -s nullglob && cp -R --parents --preserve=timestamps deploy docs node/target/node.jar \
  client/target/kv.jar bench/target/class-archives/{node,kv}/*.jsa "$work/repo")
chmod -R a+rX repo

# JAVA names the JDK and the jars by their paths, which may be in a private directory or on another file system.
show_at() { # MACHINE DIRECTORY PATH
  chroot "$1" bash -es "$2" "$3" << 'END'
mkdir -p "$2"
for path in "$2" "$(realpath "$2")"; do
  while [ -n "$path" ]; do chmod a+rx "$path" && path="${path%/*}" || exit; done
done
mount --bind "$1" "$2"
END
}

provide() { # MACHINE COMMAND BODY
  rm -f "$1/usr/local/bin/$2" # it may be a link that leads out of the overlay
  printf '#!/bin/bash\n%s\n' "$3" > "$1/usr/local/bin/$2"
  chmod 755 "$1/usr/local/bin/$2"
}

create_machine() { # NAME
  local each
  mkdir "$1" "$1.changes" "$1.work"
  mount -t overlay -o "lowerdir=/,upperdir=$1.changes,workdir=$1.work" overlay "$1"
  for each in dev run home mnt; do mount -t tmpfs -o mode=755 empty "$1/$each"; done
  mount -t proc proc "$1/proc"
  mkdir "$1"/mnt/{repo,jdk,cloud}
  mkdir -m 1777 "$1/dev/shm"
  for each in null zero random urandom tty; do touch "$1/dev/$each" && mount --bind "/dev/$each" "$1/dev/$each"; done
  ln -s /proc/self/fd "$1/dev/fd"
  mount --bind repo "$1/mnt/repo"
  mount -o bind,ro "$jdk" "$1/mnt/jdk"
  mount --bind cloud "$1/mnt/cloud"
  provide "$1" java "$(cat "$java")"
  chroot "$1" sh -ec 'echo 127.0.0.1 localhost > /etc/hosts; chmod 1777 /tmp
    rm -rf /opt/tenure /etc/tenure /var/lib/tenure
    useradd --create-home --shell /bin/bash --password "*" tenure-admin; chmod 700 /home/tenure-admin'
  [ "$repo" = /opt/tenure ] || show_at "$1" /mnt/repo "$repo"
  show_at "$1" /mnt/jdk "$jdk"
}

start_host() { # NUMBER
  local host="host$1" folder="cloud/hosts/$1" each
  create_machine "$host"
  mkdir -p "$folder" "$host"/run/{sshd,systemd/system} "$host/dev/disk/by-id"
  echo "127.0.0.1$1" > "$folder/address"
  echo "220$1" > "$folder/port"
  provide "$host" systemctl 'TENURE_PREFIX= exec /mnt/repo/deploy/ssh/test/systemctl "$@"'
  # shellcheck disable=SC2016 # the stand-in expands it
  provide "$host" journalctl 'cat "/run/systemd/system/$2.journal"'
  for each in modprobe blkid mountpoint; do provide "$host" "$each" '[ "$EUID" -eq 0 ]'; done
  touch "$host/dev/disk/by-id/google-tenure-data"
  chroot "$host" bash -e << END
bash /mnt/repo/deploy/gcp/startup.sh
printf '%s\n' 'Defaults secure_path="$PATH"' 'tenure-admin ALL=(ALL:ALL) NOPASSWD: ALL' > /etc/sudoers
echo 'umask 077' > /home/tenure-admin/.bashrc
ssh-keygen -q -t ed25519 -N '' -f /run/host_key
/usr/sbin/sshd -f /dev/null -h /run/host_key -o ListenAddress=127.0.0.1:220$1 -o StrictModes=no \
  -o AuthorizedKeysFile=/mnt/$folder/authorized_keys -o KexAlgorithms=curve25519-sha256
END
}

for number in 0 1 2 3 4 5; do start_host "$number"; done
create_machine laptop
provide laptop gcloud 'GCLOUD_STANDIN=/mnt/cloud exec /mnt/repo/deploy/gcp/test/gcloud "$@"'
# One connection to each machine saves most of the time.
provide laptop ssh 'exec /usr/bin/ssh -o ControlMaster=auto -o ControlPath=~/ssh-%n -o ControlPersist=yes "$@"'
install -m 644 "$script" laptop/mnt/script
chroot laptop chown -R tenure-admin /mnt/cloud
chroot laptop setpriv --reuid=tenure-admin --regid=tenure-admin --init-groups \
  env HOME=/home/tenure-admin bash -c 'cd && ln -s /mnt/repo/* . && bash /mnt/script'
