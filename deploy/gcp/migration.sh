# shellcheck shell=bash disable=SC2154
# A live migration can stop a machine's monotonic clock while other nodes keep running, so deploy/gcp/cluster.sh, which
# sources this file, allows it only with quorum reads. It runs on bash 3.2 and later.

maintenance_policy() { if [ "$quorum_reads" = yes ]; then say MIGRATE; else say TERMINATE; fi; }

migrating_machines() { awk -F, '$7 == "MIGRATE"' <<< "$instances"; }

# Runs before anything is created or remembered.
check_quorum_reads() {
  was_given --quorum-reads || return 0
  if [[ "$command" = deploy || ("$command" = make && "$deployed" = no) ]]; then
    [[ "$quorum_reads" = no && -f "$state/cluster" ]] || return 0
    find_instances "${zone_list[@]}"
    refuse_migrating_machines
  elif [ "$command" = upgrade ] || [[ "$quorum_reads" != "$recalled_quorum_reads" && "$adopt" = no ]]; then
    fail "$command cannot turn quorum reads on or off for the nodes; give the option to deploy"
  fi
}

refuse_migrating_machines() {
  local own zone type steps=""
  while IFS=, read -r own _ zone _ _ type _; do
    case "$type" in
      '') ;;
      e2-*) steps+=$'\n'"  $own is an E2 machine, which always migrates; use replace-node with another --machine-type" ;;
      *)
        steps+=$'\n'"  gcloud compute instances set-scheduling $own --zone=$zone --project=$project"
        steps+=" --maintenance-policy=TERMINATE --restart-on-failure"
        ;;
    esac
  done <<< "$(migrating_machines)"
  [ -z "$steps" ] || fail "without quorum reads, a live migration of two machines, or of one with a read lease," \
    "can make reads stale, so nothing was changed. First make these machines stop for maintenance:$steps"
}
