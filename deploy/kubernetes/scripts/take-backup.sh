#!/usr/bin/env bash
# Saves a backup in /backups. If that succeeds, it deletes all but the newest $KEEP backups of cluster $CLUSTER_ID.
set -euo pipefail
help="$(kv backup --help)"
if [[ "$help" = *--keep* ]]; then
  exec kv backup --timeout 30s --cluster-id "$CLUSTER_ID" --dir /backups --keep "$KEEP"
fi

# The kv of image 0.4.0 deletes neither the temporary files of killed backups nor old backups. The names sort by time.
cd /backups
find . -maxdepth 1 -name '.tenure-backup-*.tmp' -mmin +180 -print -delete
kv backup --timeout 30s "$CLUSTER_ID-$(date -u +%Y%m%dT%H%M%SZ).backup"
backups=("$CLUSTER_ID"-????????T??????Z.backup)
if [ "${#backups[@]}" -gt "$KEEP" ]; then
  rm -v -- "${backups[@]:0:${#backups[@]}-KEEP}"
fi
