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

until all_have_joined; do sleep 5; done
for id in "${voters[@]}"; do kv members update "$id" "$@"; done
