# shellcheck shell=bash disable=SC2154,SC2034
# Passes on and saves the options for early commit, reads and the log. deploy/gcp/cluster.sh sources this file. It runs
# on bash 3.2 and later.

setting() { # KEY: its value in the file of --settings
  [ -z "$settings" ] || text_of "$settings" | LC_ALL=C tr -d "\"'" | LC_ALL=C sed -n "s/^$1 *: *\([A-Za-z0-9]*\).*/\1/p"
}

# Sets $layout to the options for deploy/ssh/cluster.sh.
choose_layout() {
  local option
  [ -z "$settings" ] || check_input_file file "$settings"
  layout=()
  case "$early_commit" in yes) layout+=(--early-commit) ;; off) layout+=(--no-early-commit) ;; esac
  [ "$quorum_reads" = no ] || layout+=(--quorum-reads)
  if [ "$quorum_reads" = no ] && was_given --quorum-reads; then layout+=(--no-quorum-reads); fi
  [ "$preallocate_log" = no ] || layout+=(--preallocate-log)
  for option in ${prefix_options[@]+"${prefix_options[@]}"}; do layout+=(--read-lease-prefix "${option#*=}"); done
}

# The choice of a deployment that failed or was interrupted counts only if a machine has accepted it.
remember_layout() { # EXIT_CODE
  [ "$1" -eq 0 ] || is_layout_installed || return 0
  deployed=yes
  remember_only early_commit quorum_reads preallocate_log deployed cluster_id
}

is_layout_installed() {
  local i installed early="" quorum=true padded=true
  [ "$quorum_reads" = yes ] || quorum=""
  [ "$preallocate_log" = yes ] || padded=""
  case "$early_commit" in yes) early=true ;; off) early=false ;; esac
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
