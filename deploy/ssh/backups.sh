# shellcheck shell=bash disable=SC2154,SC2034
# The command schedule-backups of deploy/ssh/cluster.sh, which sources this file. Every host gets a timer, so that any
# survivor has a backup. The file INVENTORY.backups records the request. It runs on bash 3.2 and later.

backup_user=backup-timer

schedule_backups() {
  local id i token="" failed=""
  find_stage
  stage_scripts
  mkdir "$scripts/timer"
  cp "$root"/deploy/{systemd/tenure-backup@.*,bin/kv,lib/class-archive.sh,lib/backup-metric.sh} \
    "$root/client/target/kv.jar" "$scripts/timer"
  if [[ "$command" = schedule-backups && "$keep" -gt 0 ]]; then require_systemd_hosts; fi
  case "$stage" in connect | require) replace_backup_user ;; esac
  if [ "$keep" -gt 0 ]; then say "$keep" > "$inventory.backups"; else rm -f "$inventory.backups"; fi
  for id in $nodes; do
    i="$(index_of "$id")"
    push "$i" "$scripts" "$dir" && say "$token" | "${ssh_words[@]}" \
      "$(quoted bash "$dir/node.sh" schedule "$id" "$keep" "$(cluster_addresses "$base_port" "$removing")")" \
      || failed="$failed${failed:+, }$(host "$i")"
  done
  [ -z "$failed" ] || fail "the backup timer was not set up on: $failed. Correct the cause, and run schedule-backups"
}

require_systemd_hosts() {
  local id i found
  for id in $nodes; do
    i="$(index_of "$id")"
    found="$(on_host "$i" cat "$dir/node$id.runner" | tail -n 1)" \
      || fail "$(host "$i") is unreachable or not deployed, so nothing was changed"
    [ "$found" = systemd ] \
      || fail "$(host "$i") runs without systemd, so nothing was changed. Run kv backup --dir from cron instead"
  done
}

# Sets $token. Unlike the key of root, it can be revoked, which happens here to the copies on removed and lost hosts.
replace_backup_user() {
  local users advice="so the backup timers were not set up. Run schedule-backups when the cluster is healthy"
  users="$(run_kv user list)" || fail "the users could not be listed, $advice"
  if grep -q "^${backup_user}[[:space:]]" <<< "$users"; then
    run_kv user remove "$backup_user" > "$staging/said" 2>&1 \
      || fail "the user $backup_user was not removed, $advice. $(cat "$staging/said")"
  fi
  [ "$keep" -gt 0 ] || return 0
  token="$(run_kv user add "$backup_user" --admin 2> "$staging/said" | tail -n 1)" \
    || fail "the user $backup_user was not added, $advice. $(cat "$staging/said")"
}

# Runs after each command that changes the hosts, their addresses, their version or their security.
update_backup_timers() {
  [[ -f "$inventory.backups" && "$dry_run" = no ]] || return 0
  keep="$(read_small_file "$inventory.backups")"
  number "$inventory.backups" "$keep" 1 9999
  nodes="$(ids_except "${ids[*]}" "$without $removing")"
  adding=""
  schedule_backups
}
