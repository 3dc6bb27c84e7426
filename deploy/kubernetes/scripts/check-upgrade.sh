#!/usr/bin/env bash
# Refuses an upgrade or a rollback that would stop the pod of a member, or would keep restarted pods from starting or
# from talking to the others.
set -euo pipefail

refuse() {
  printf '%s\n' "$@" "The running cluster was not changed." >&2
  exit 1
}

# All pods share one ConfigMap, so invalid settings would keep every node from restarting, not just the first one to be
# upgraded.
host="$NAME-0.$DOMAIN"
printf '%s\n' "$NEW_SETTINGS" > /tmp/node.yaml
tenure join --check --conf /tmp/node.yaml --cluster "$host:$CLIENT_PORT" --peer "$host:$PEER_PORT" \
  --client "$host:$CLIENT_PORT" > /dev/null || refuse "A node would not start with these settings."

if [ -z "${OLD_REPLICAS:-}" ]; then
  echo "no cluster is installed yet"
  exit 0
fi
if [ "$OLD_FIXED_VALUES" != "$NEW_FIXED_VALUES" ]; then
  refuse "These values cannot change in a rolling restart." "They are:      $OLD_FIXED_VALUES" "They would be: $NEW_FIXED_VALUES"
fi

if ! members="$(kv members --timeout 10s)"; then
  # An upgrade may be the remedy for a cluster without a leader.
  [ "$NEW_REPLICAS" -lt "$OLD_REPLICAS" ] || exit 0
  refuse "replicas cannot be lowered while the members cannot be listed."
fi

staying=0
leaving=()
while read -r id _ peer _; do
  if [[ $peer =~ ^"$NAME"-([0-9]+)."$DOMAIN": ]]; then
    if [ "${BASH_REMATCH[1]}" -lt "$NEW_REPLICAS" ]; then staying=$((staying + 1)); else leaving+=("$id"); fi
  fi
done <<< "$members"

echo "$members"
if [ "$staying" -eq 0 ]; then
  refuse "With replicas=$NEW_REPLICAS, no member would have a pod."
elif [ "${#leaving[@]}" -gt 0 ]; then
  refuse "With replicas=$NEW_REPLICAS, these members would have no pod, but would still count for the majority: ${leaving[*]}." \
    "Remove them, and try again:" "  kubectl -n $NAMESPACE exec $NAME-0 -- kv members remove ${leaving[*]}"
fi
