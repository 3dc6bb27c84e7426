#!/usr/bin/env bash
# Checks a commit before it is released. It takes over half an hour, so continuous integration does not run it.
#   deploy/check-release.sh [GIT_URL]      (default: this repository)
#   deploy/check-release.sh --packages     (builds and checks only the Debian packages, in this checkout)
#   deploy/check-release.sh --containers   (runs only deploy/docker/test/check.sh, in a fresh clone)
# The script builds two fresh clones in different directories, time zones and umasks, and checks that their archives and
# packages are identical. In the first clone, it also runs the tests of the archive, including the commands of
# docs/getting-started.md, the life cycle of the packages, and the disasters of deploy/gcp/test/disasters.sh. Those need
# sshd, and what deploy/debian/test/check.sh --help lists. Before it builds that clone, it checks the image and the
# Compose files there, which needs docker. It also runs the tests tagged long or measuring, which need HAProxy, and
# all of bench/clients/etcd.sh, whose --help lists what Patroni, Kubernetes and the client libraries need.
set -euo pipefail
only_containers=no
case "${1:-}" in
  -h | --help)
    sed -n '2,/^set /s/^# //p' "$0"
    exit 0
    ;;
  --containers)
    only_containers=yes
    shift
    ;;
  --packages)
    cd "$(dirname "${BASH_SOURCE[0]}")/.."
    rm -f deploy/target/*.deb
    mvn -B -q package -DskipTests -Ppackages -pl deploy -am
    exec deploy/debian/test/check.sh
    ;;
esac
tools=(git docker curl)
[ "$only_containers" = yes ] || tools+=(mvn lintian systemd-analyze redis-cli strace zip /usr/sbin/sshd /usr/sbin/haproxy)
[ "$only_containers" = yes ] || tools+=(etcdctl patroni psql go npm mypy flake8)
for tool in "${tools[@]}"; do
  command -v "$tool" > /dev/null || { echo "check-release.sh: $tool is missing; install it first" >&2; exit 1; }
done
url="${1:-file://$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)}"
work="$(mktemp -d)"
trap 'rm -rf "$work" 2> /dev/null || sudo rm -rf "$work"' EXIT

git clone -q "$url" "$work/first"
"$work/first/deploy/docker/test/check.sh"
[ "$only_containers" = no ] || exit 0
(
  cd "$work/first" && mvn -B -q package -DskipTests -Ppackages
  mvn -B -q test -Dtest=GettingStartedIT,ArchiveIT -Dsurefire.failIfNoSpecifiedTests=false
)
(
  umask 077
  git clone -q "$url" "$work/second clone"
  cd "$work/second clone" && TZ=Asia/Tokyo mvn -B -q package -DskipTests -Ppackages -pl deploy -am
)
cat "$work"/*/deploy/target/*.sha256
for file in "$work"/first/deploy/target/*.{tar.gz,deb}; do
  if ! cmp "$file" "$work/second clone/deploy/target/${file##*/}"; then
    trap - EXIT
    echo "check-release.sh: the two builds of ${file##*/} differ. The clones are in $work." >&2
    exit 1
  fi
done
"$work/first/deploy/debian/test/check.sh"
(cd "$work/first" && mvn -B -q verify -Pmeasuring && TENURE_TEST_SUDO="$([ "$EUID" -eq 0 ] || echo yes)" mvn -B -q verify -Plong)
"$work/first/.ci/check-skips" "$work/first/.ci/allowed-skips.txt" "$work"/first/{node,bench,client/end-to-end,deploy}/target/surefire-reports
as_root=(env)
[ "$EUID" -eq 0 ] || as_root=(sudo env "PATH=$PATH" "JAVA_HOME=${JAVA_HOME:-}")
"${as_root[@]}" "$work/first/bench/clients/etcd.sh" --release --jar "$work/first/node/target/node.jar"
"${as_root[@]}" "$work/first/bench/clients/etcd.sh" --profile lan routing patroni --jar "$work/first/node/target/node.jar"

jdk="${JAVA_HOME:-$(dirname "$(dirname "$(readlink -f "$(command -v java)")")")}"
printf 'exec %q "$@"\n' "$jdk/bin/java" > "$work/java"
mkdir "$work/machines"
sandbox=("$work/first/deploy/gcp/test/sandbox.sh")
[ "$EUID" -eq 0 ] || sandbox=(sudo "${sandbox[@]}")
"${sandbox[@]}" "$work/machines" "$jdk" "$work/java" "$work/first/deploy/gcp/test/disasters.sh" < /dev/null
echo "The two builds are identical, the getting-started page, the containers, the packages, etcd's clients and the measuring tools work, and the cluster survives its disasters."
