#!/usr/bin/env bash
# Saves a backup in /backups. If that succeeds, it deletes all but the newest $KEEP backups of cluster $CLUSTER_ID.
set -euo pipefail
exec kv backup --timeout 30s --cluster-id "$CLUSTER_ID" --dir /backups --keep "$KEEP"
