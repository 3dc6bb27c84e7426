#!/usr/bin/env bash
# Checks a commit before it is released. It takes several minutes, so continuous integration does not run it.
#   deploy/check-release.sh [GIT_URL]      (default: this repository)
# The script builds two fresh clones in different directories, time zones and umasks, and checks that their archives are
# identical. In the first clone, it also runs the tests of the archive, including the commands of
# docs/getting-started.md, and the disasters of deploy/gcp/test/disasters.sh. Those need Linux, sshd, and root or sudo.
set -euo pipefail
case "${1:-}" in
  -h | --help)
    sed -n '2,/^set /s/^# //p' "$0"
    exit 0
    ;;
esac
url="${1:-file://$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)}"
work="$(mktemp -d)"
trap 'rm -rf "$work"' EXIT

git clone -q "$url" "$work/first"
(cd "$work/first" && mvn -B -q package -Dtest=GettingStartedIT,ArchiveIT -Dsurefire.failIfNoSpecifiedTests=false)
(
  umask 077
  git clone -q "$url" "$work/second clone"
  cd "$work/second clone" && TZ=Asia/Tokyo mvn -B -q package -DskipTests -pl deploy -am
)
cat "$work"/*/deploy/target/*.sha256
if ! cmp "$work"/first/deploy/target/*.tar.gz "$work/second clone"/deploy/target/*.tar.gz; then
  trap - EXIT
  echo "check-release.sh: the two archives differ. The clones are in $work." >&2
  exit 1
fi

jdk="${JAVA_HOME:-$(dirname "$(dirname "$(readlink -f "$(command -v java)")")")}"
printf 'exec %q "$@"\n' "$jdk/bin/java" > "$work/java"
mkdir "$work/machines"
sandbox=("$work/first/deploy/gcp/test/sandbox.sh")
[ "$EUID" -eq 0 ] || sandbox=(sudo "${sandbox[@]}")
"${sandbox[@]}" "$work/machines" "$jdk" "$work/java" "$work/first/deploy/gcp/test/disasters.sh" < /dev/null
echo "The two archives are identical, the getting-started page works, and the cluster survives its disasters."
