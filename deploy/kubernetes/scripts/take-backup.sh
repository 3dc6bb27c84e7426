#!/usr/bin/env bash
# Saves a backup in /backups. If that succeeds, kv deletes all but the newest $KEEP backups of cluster $CLUSTER_ID.
exec kv backup --timeout 30s --cluster-id "$CLUSTER_ID" --dir /backups --keep "$KEEP"
