# shellcheck shell=bash disable=SC2154
# Shows what a repeated deploy would change, because a forgotten option resets its setting. deploy/ssh/cluster.sh
# sources this file. It runs on bash 3.2 and later.

# It asks only if someone can see the question and answer it. The last security stage has a question of its own.
confirm_changed_settings() { # INSTALLED_IDS
  local id changes answer=""
  [[ "$command" = deploy && "$dry_run" = no ]] || return 0
  changes="$(for id in $1; do changed_settings "$id"; done)" || exit 1
  [ -n "$changes" ] || return 0
  printf '%s\n' "This deployment removes (-) and adds (+) these settings:" "$(merge_changes <<< "$changes")" >&2
  [[ "$yes" = no && "$begins_last_stage" = no && -t 0 && -t 2 ]] || return 0
  printf 'Type "yes" to continue: ' >&2
  read -r answer || true
  [ "$answer" = yes ] || fail "no node was changed. Repeat the options of the last deploy, or use upgrade, which keeps the settings"
}

# Tells deploy/gcp/cluster.sh that no question remains, and that nodes may change from now on.
report_consent() { [ -z "${TENURE_CONSENT_FILE:-}" ] || say yes > "$TENURE_CONSENT_FILE"; }

# Prints a line "ID - SETTING" or "ID + SETTING" for each change.
changed_settings() { # ID
  local i old new code=0 files="$dir/node$1"
  i="$(index_of "$1")"
  # The .yaml file has the last accepted settings, but may list the founders instead of the members. Under systemd,
  # the node reads copies in /etc/tenure, so edits to those are not shown.
  old="$(on_host "$i" bash -c "LC_ALL=C sed '/^  - {id: /d' $files.yaml $files.env; grep -a '^  - {id: ' $files.settings")" || code=$?
  [ "$code" -ne 255 ] || refuse_unreachable "$i"
  old="$(comparable_settings "$1" <<< "$old")"
  new="$({ settings_of "$i" && say "TENURE_JVM=$(jvm_of "$i")"; } | comparable_settings "$1")"
  lines_missing_in "$new" "$1 - " <<< "$old"
  lines_missing_in "$old" "$1 + " <<< "$new"
}

# Prints each change once, with its nodes. The many JVM options come first, so that the settings stay on the screen.
merge_changes() {
  LC_ALL=C awk '
    function show(change) { print (nodes[change] ~ /,/ ? "  nodes " : "  node ") nodes[change] ": " change }
    { change = substr($0, length($1) + 2) }
    change in nodes { nodes[change] = nodes[change] ", " $1; next }
    { nodes[change] = $1; order[++count] = change }
    END {
      for (i = 1; i <= count; i++) if (order[i] ~ /^. JVM option /) show(order[i])
      for (i = 1; i <= count; i++) if (order[i] !~ /^. JVM option /) show(order[i])
    }'
}

# Prints one line for each setting and JVM option, without the other members, the output of a login script, and what
# the host adds. An indented setting gets the name of its group.
comparable_settings() { # ID
  LC_ALL=C awk -v own="$1," '
    /^nodeId: / { began = 1 }
    !began || /^[ \t]*(#|$)/ || /^(dataDir:|PATH=|TENURE_ARGUMENTS=)/ { next }
    sub(/^TENURE_JVM=/, "") { for (i = 1; i <= NF; i++) if ($i !~ /^--sun-misc-unsafe/) print "JVM option " $i; next }
    /^  - [{]id: / { if ($3 == own) print "member " substr($0, 5); next }
    sub(/^[ \t]+/, "") { print group " " $0; next }
    { group = $1 }
    NF > 1'
}

lines_missing_in() { { LC_ALL=C grep -avxF -e "$1" || true; } | LC_ALL=C sed "s/^/$2/"; } # LINES PREFIX
