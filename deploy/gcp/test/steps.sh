# shellcheck shell=bash
# What the scripts that run in sandbox.sh share.
set -euo pipefail
[ -d /mnt/cloud/hosts ] || { echo "Run this script with sandbox.sh" >&2 && exit 1; }
trap '[ $? -eq 0 ] || { echo "$BASH_COMMAND failed. The last output was:" && cat said; }' EXIT

gcp() {
  echo "$SECONDS s: $*" >&2
  deploy/gcp/cluster.sh "$@" > said 2>&1
}
refused() { ! gcp "$@"; }
said() { grep -Eq -e "$1" said; }
on() { ssh -F tenure-gcp/ssh_config "tenure-$1" "$2" < /dev/null > said 2>&1; } # ID COMMAND
disconnect() { for socket in ssh-*; do ssh -q -O exit "${socket#ssh-}"; done; }
