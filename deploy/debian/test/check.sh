#!/usr/bin/env bash
# Checks the Debian packages with lintian, and then installs, runs, upgrades and removes them in a private root.
#   deploy/debian/test/check.sh      (after mvn package -DskipTests -Ppackages)
# It needs root or sudo on Debian or Ubuntu, with the packages lintian, openjdk-25-jre-headless, systemd, redis-tools,
# etcd-client and zip. The private root is an overlay whose changes stay in memory. Its only network is its loopback.
set -euo pipefail
deploy="$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)"
fail() {
  echo "check.sh: $*" >&2
  exit 1
}

run_in_private_root() { # EMPTY_DIRECTORY
  local each
  umask 022
  ip link set lo up
  mount -t tmpfs -o mode=755 sandbox "$1"
  cd "$1"
  mkdir root changes work
  mount -t overlay -o lowerdir=/,upperdir=changes,workdir=work overlay root
  for each in dev run mnt; do mount -t tmpfs -o mode=755 empty "root/$each"; done
  mount -t tmpfs -o mode=1777 empty root/tmp
  mount -t proc proc root/proc
  for each in null zero random urandom; do touch "root/dev/$each" && mount --bind "/dev/$each" "root/dev/$each"; done
  ln -s /proc/self/fd root/dev/fd
  install -m 755 "$deploy"/target/*.{deb,tar.gz} "$deploy"/{debian/test/life-cycle.sh,ssh/test/systemctl} root/mnt
  chroot root bash /mnt/life-cycle.sh
}

if [ "${TENURE_SANDBOX:-}:$$" = inside:1 ]; then
  run_in_private_root "$1"
  exit
fi
case "${1:-}" in
  '') ;;
  -h | --help) exec sed -n '2,/^set /s/^# //p' "$0" ;;
  *) fail "unexpected argument $1; see --help" ;;
esac
for tool in lintian systemd-analyze redis-cli etcdctl zip; do command -v "$tool" > /dev/null || fail "$tool is missing; see --help"; done
packages=("$deploy"/target/*.deb)
[ "${#packages[@]}" -eq 2 ] || fail "expected two packages in $deploy/target. Run: mvn clean package -DskipTests -Ppackages"
lintian --allow-root --fail-on error "${packages[@]}"

work="$(mktemp -d)"
trap 'rmdir "$work"' EXIT
sandbox=(env -i TENURE_SANDBOX=inside PATH=/usr/sbin:/usr/bin:/sbin:/bin)
[ "$EUID" -eq 0 ] || sandbox=(sudo "${sandbox[@]}")
"${sandbox[@]}" unshare --mount --net --pid --ipc --fork --kill-child --mount-proc bash "$0" "$work" < /dev/null
