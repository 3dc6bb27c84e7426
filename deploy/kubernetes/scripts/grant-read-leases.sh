#!/usr/bin/env bash
# Waits until every pod is a voter, and gives each the read lease that the arguments describe. The Job's deadline limits
# the wait.
set -euo pipefail

all_have_joined() {
  local members id role
  members="$(kv members --timeout 10s)" || return 1
  voters=()
  while read -r id role _; do
    case "$role" in LEARNER | INCOMING | OUTGOING) continue ;; esac
    if [[ $id =~ ^[0-9]+$ ]]; then voters+=("$id"); fi
  done <<< "$members"
  echo "${#voters[@]} of $REPLICAS pods are voters"
  [ "${#voters[@]}" -ge "$REPLICAS" ]
}

# Up to image 0.8.0, kv has no --to, and always upgrades to format 4.
upgrade=(upgrade-format --to 4 --yes)
[[ "$(kv upgrade-format --help)" = *--to=* ]] || upgrade=(upgrade-format --yes)

until all_have_joined && kv "${upgrade[@]}"; do sleep 5; done
for id in "${voters[@]}"; do kv members update "$id" "$@"; done
