# shellcheck shell=bash disable=SC2154,SC2034
# The command schedule-backups of deploy/ssh/cluster.sh, which sources this file. Every host gets a timer, so that any
# survivor has a backup. The file INVENTORY.backups records the request. It runs on bash 3.2 and later.

backup_user=backup-timer

schedule_backups() {
  local id i token="" old_users="" failed=""
  find_stage
  stage_scripts
  mkdir "$scripts/timer"
  cp "$root"/deploy/{systemd/tenure-backup@.*,bin/kv,lib/class-archive.sh,lib/backup-metric.sh} \
    "$root/client/target/kv.jar" "$scripts/timer"
  if [[ "$command" = schedule-backups && "$keep" -gt 0 ]]; then require_systemd_hosts; fi
  case "$stage" in connect | require) add_backup_user ;; esac
  if [ "$keep" -gt 0 ]; then say "$keep" > "$inventory.backups"; else rm -f "$inventory.backups"; fi
  for id in $nodes; do
    i="$(index_of "$id")"
    push_scripts "$i" && say "$token" | "${ssh_words[@]}" \
      "$(quoted bash "$dir/node.sh" schedule "$id" "$keep" "$(cluster_addresses "$base_port" "$removing")")" \
      || failed="$failed${failed:+, }$(host "$i")"
  done
  # A host that has failed or was left out still needs its earlier token.
  if [[ -z "$failed$without" || "$keep" -eq 0 ]]; then remove_old_backup_users; fi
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

# Sets $token and $old_users. Each run adds a user, because two tokens of one user would not outlast two failed runs.
add_backup_user() {
  local users last advice="so the backup timers were not changed. Run schedule-backups when the cluster is healthy"
  users="$(run_kv user list)" || fail "the users could not be listed, $advice"
  old_users="$(sed -n "s/^\($backup_user-[1-9][0-9]*\)[[:space:]].*/\1/p" <<< "$users" | sort -t- -k 3,3n)"
  [ "$keep" -gt 0 ] || return 0
  last="${old_users##*-}"
  token="$(run_kv user add "$backup_user-$((${last:-0} + 1))" --admin 2> "$staging/said" | tail -n 1)" \
    || fail "no user was added, $advice. $(cat "$staging/said")"
}

# This revokes the tokens on removed and lost hosts, which would be impossible with the key of root.
remove_old_backup_users() {
  local user
  for user in $old_users; do
    run_kv user remove "$user" > "$staging/said" 2>&1 \
      || fail "the earlier user $user was not removed. Run schedule-backups when the cluster is healthy. $(cat "$staging/said")"
  done
}

# Runs after each command that changes the hosts, their addresses, their version or their security.
update_backup_timers() {
  local code
  [[ -f "$inventory.backups" && "$dry_run" = no ]] || return 0
  nodes="$(ids_except "${ids[*]}" "$without $removing")"
  adding=""
  set +e # Before ||, the subshell would ignore set -e.
  keep="$(read_small_file "$inventory.backups")"
  (
    set -e
    number "$inventory.backups" "$keep" 1 9999
    schedule_backups
  )
  code=$?
  set -e
  [ "$code" -eq 0 ] || say "$me: warning: $command has succeeded, but the backup timers are not up to date, and any earlier" \
    "tokens of theirs stay valid. Correct the cause, and run: $(schedule_command)" >&2
}

schedule_command() {
  local option variable words=("$me" schedule-backups)
  [[ "$keep" =~ ^[1-9][0-9]{0,3}$ ]] && words+=(--keep "$keep")
  for option in inventory ssh-config base-port dir certs; do
    variable="${option//-/_}"
    ! was_given "--$option" || words+=("--$option" "${!variable}")
  done
  quoted "${words[@]}"
}
