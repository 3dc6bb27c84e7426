# shellcheck shell=bash disable=SC2154,SC2034
# Chooses early commit for deploy/gcp/cluster.sh, which sources this file. A new cluster has the value "default", which
# means on until something conflicts with it. It runs on bash 3.2 and later.

setting() { # KEY: its value in the file of --settings
  [ -z "$settings" ] || text_of "$settings" | LC_ALL=C tr -d "\"'" | LC_ALL=C sed -n "s/^$1 *: *\([A-Za-z0-9]*\).*/\1/p"
}

# Sets $layout to the options for deploy/ssh/cluster.sh.
choose_layout() {
  local option
  [ -z "$settings" ] || check_input_file file "$settings"
  if [ "$early_commit" = default ]; then
    [[ "$deployed" = yes || "$(distinct "${zone_list[@]%-*}")" = *,* ]] || early_commit=no
    [ -z "$(setting earlyCommit)" ] || early_commit=no
    case "$(setting strictLease):$profile" in [Tt]* | :assignment) early_commit=no ;; esac
  fi
  layout=()
  [ "$early_commit" = no ] || layout+=(--early-commit)
  [ "$quorum_reads" = no ] || layout+=(--quorum-reads)
  if [ "$quorum_reads" = no ] && was_given --quorum-reads; then layout+=(--no-quorum-reads); fi
  [ "$preallocate_log" = no ] || layout+=(--preallocate-log)
  for option in ${prefix_options[@]+"${prefix_options[@]}"}; do layout+=(--read-lease-prefix "${option#*=}"); done
}

announce_layout() {
  [ "$deployed" = no ] || return 0
  [ "$early_commit" != default ] || say "This new cluster gets early commit. --no-early-commit turns it off."
}

# The choice of a deployment that failed or was interrupted counts only if a machine has accepted it.
remember_layout() { # EXIT_CODE
  [ "$1" -eq 0 ] || is_layout_installed || return 0
  deployed=yes
  remember_only early_commit quorum_reads preallocate_log deployed cluster_id
}

is_layout_installed() {
  local i installed early=true quorum=true padded=true
  [ "$quorum_reads" = yes ] || quorum=""
  [ "$preallocate_log" = yes ] || padded=""
  [ "$early_commit" != no ] || early=""
  for ((i = 0; i < ${#ids[@]}; i++)); do
    installed="$(on_host "$i" cat "tenure/node${ids[i]}.yaml" 2> /dev/null)" || continue
    has_setting "$installed" clusterId "${cluster_id:-$name}" && has_setting "$installed" earlyCommit "$early" \
      && has_setting "$installed" preallocateLog "$padded" \
      && has_setting "$installed" quorumReads "$quorum" && return 0
  done
  return 1
}

has_setting() { # TEXT KEY VALUE: any value will do for a key that --settings decides
  [[ -n "$(setting "$2")" || "$(LC_ALL=C sed -n "s/^$2: //p" <<< "$1")" = "$3" ]]
}
