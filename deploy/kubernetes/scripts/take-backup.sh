#!/usr/bin/env bash
# Saves a backup in /backups. If that succeeds, it deletes all but the newest $KEEP backups of cluster $CLUSTER_ID.
set -euo pipefail
cd /backups

# A backup that was killed leaves its temporary file, and such files would fill the volume. A running one keeps changing
# its own.
find . -maxdepth 1 -name '.tenure-backup-*.tmp' -mmin +180 -print -delete

kv backup --timeout 30s "$CLUSTER_ID-$(date -u +%Y%m%dT%H%M%SZ).backup"

# The names sort by time. The pattern does not match those of a cluster whose ID only begins with this one.
backups=("$CLUSTER_ID"-????????T??????Z.backup)
if [ "${#backups[@]}" -gt "$KEEP" ]; then
  rm -v -- "${backups[@]:0:${#backups[@]}-KEEP}"
fi
