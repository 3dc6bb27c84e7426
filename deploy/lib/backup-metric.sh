# shellcheck shell=sh
# Writes the time of the last backup for the textfile collector of node_exporter. tenure-backup@.service runs it:
#   backup-metric.sh started|succeeded NODE_ID
set -eu
umask 022
name=tenure_backup_last_success_timestamp_seconds
file="${TEXTFILE_DIR:?}/tenure-backup-$2.prom"
if [ "$1" = succeeded ]; then
  seconds="$(date +%s)"
elif [ -e "$file" ]; then
  exit 0
else
  seconds=0 # Without a metric, backups that have never worked would raise no alert.
fi
mkdir -p "$TEXTFILE_DIR"
# Root must not follow a link that the directory's owner has put there.
rm -f "$file.new"
set -C
printf '%s\n' "# HELP $name When the last scheduled backup was saved." "# TYPE $name gauge" \
  "$name{node=\"$2\"} $seconds" > "$file.new"
mv -fT "$file.new" "$file"
