#!/usr/bin/env bash
# Checks that a real gcloud can parse every command of a dry run of deploy/gcp/cluster.sh. gcloud parses the command
# line before it looks for an account. It gets no account and no network (through unshare, so only on Linux), and
# therefore cannot change anything. The build does not run this script, because few machines have gcloud, and each
# command takes two seconds.
set -euo pipefail
here="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"

fail() {
  printf 'parsed-by-gcloud.sh: %s\n' "$*" >&2
  exit 1
}
[ $# -eq 0 ] || fail "it takes no arguments"
command -v gcloud > /dev/null || fail "no gcloud found"
unshare -n true 2> /dev/null || fail "a process without network can't be started here; run it as root on Linux"

folder="$(mktemp -d)"
trap 'rm -rf "$folder"' EXIT
export CLOUDSDK_CONFIG="$folder/config" CLOUDSDK_CORE_DISABLE_PROMPTS=1 CLOUDSDK_CORE_CHECK_GCE_METADATA=false
export CLOUDSDK_CORE_DISABLE_USAGE_REPORTING=1 CLOUDSDK_COMPONENT_MANAGER_DISABLE_UPDATE_CHECK=1
mkdir -p "$folder/config" "$folder/state"
touch "$folder"/state/{ssh-keys,startup-script} # gcloud reads the files that a command names

{
  "$here/../cluster.sh" make --dry-run --project my-project --state "$folder/state"
  "$here/../cluster.sh" delete --dry-run --project my-project --state "$folder/state"
  # A dry run omits these commands, which query an existing cluster or are run by ssh.
  printf 'gcloud compute firewall-rules update tenure-cluster --allow=tcp:7100-7103,tcp:7200-7203 --project=my-project --quiet\n'
  printf 'gcloud compute instances start tenure-0 --zone=us-east1-b --project=my-project --quiet\n'
  printf 'gcloud compute instances add-metadata tenure-0 --zone=us-east1-b --metadata-from-file=ssh-keys=%s --project=my-project --quiet\n' \
    "$folder/state/ssh-keys"
  printf 'gcloud compute start-iap-tunnel tenure-0 22 --listen-on-stdin --project=my-project --zone=us-east1-b --verbosity=error\n'
} | grep '^gcloud ' | sort -u > "$folder/commands"

count=0
while IFS= read -r line; do
  # Our own script has quoted the line for a shell.
  words=()
  eval "words=($line)"
  said="$(unshare -n "${words[@]}" 2>&1 < /dev/null)" && fail "it ran, which it must not: $line"
  case "$said" in
    *"do not currently have an active account"*) count=$((count + 1)) ;;
    *) fail "$line: $said" ;;
  esac
done < "$folder/commands"
printf '%s commands read by %s\n' "$count" "$(gcloud version 2> /dev/null | head -n 1)"
