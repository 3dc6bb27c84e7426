# shellcheck shell=bash disable=SC2154
# Stands in for the scheduler, the kubelet, the volume provisioner and the cluster's DNS. scenarios.sh sources this
# file. Each pod has its own loopback address, and the directory $work/pods/UID. $work/pods/NAME links to the newest pod
# of that name. A pod does not start while $work/held/NAME exists. A container that fails is recorded in $work/crashes.

run_kubelet() {
  local count=1 pods uid name is_deleted
  while sleep 0.5; do
    pods="$(api GET pods)"
    bind_claims
    api GET services | jq -r --slurpfile pods <(echo "$pods") -f "$here/hosts.jq" > "$work/dns/hosts.new"
    mv "$work/dns/hosts.new" "$work/dns/hosts"
    # A pod that is deleted without a grace period keeps running, as it does on a machine that is cut off from the API
    # server.
    while read -r uid name is_deleted; do
      if [ ! -d "$work/pods/$uid" ]; then
        mkdir "$work/pods/$uid"
        ln -sfn "$uid" "$work/pods/$name"
        jq --arg uid "$uid" '.items[] | select(.metadata.uid == $uid)' <<< "$pods" > "$work/pods/$uid/pod.json"
        count=$((count + 1))
        run_pod "$uid" "$name" "127.23.0.$count" < /dev/null &
      fi
      if [ "$is_deleted" = true ]; then : > "$work/pods/$uid/deleted"; fi
    done < <(jq -r '.items[].metadata | "\(.uid) \(.name) \(.deletionGracePeriodSeconds > 0)"' <<< "$pods")
  done
}

bind_claims() {
  local claim
  for claim in $(api GET persistentvolumeclaims | jq -r '.items[] | select(.status.phase == "Pending").metadata.name'); do
    api PATCH "persistentvolumeclaims/$claim/status" '{"status": {"phase": "Bound"}}' > /dev/null || echo "$claim is gone"
  done
}

# The functions that follow use the variables of this function.
run_pod() { # UID NAME ADDRESS
  local uid="$1" name="$2" address="$3" dir="$work/pods/$1" code=0 process
  api POST "pods/$name/binding" "{\"metadata\": {\"name\": \"$name\"}, \"target\": {\"name\": \"local\"}}" > /dev/null
  report Pending False
  until [ -e "$dir/deleted" ] || { [ ! -e "$work/held/$name" ] && prepare_container "$dir" "$address"; }; do sleep 0.5; done
  if [ ! -e "$dir/deleted" ]; then
    run_container "$dir" > "$dir/stdout" 2> "$dir/stderr" &
    process=$!
    report Running False
    probe_until_stopped
    wait "$process" || code=$?
  fi
  if [ -e "$dir/deleted" ]; then
    api DELETE "pods/$name" "{\"gracePeriodSeconds\": 0, \"preconditions\": {\"uid\": \"$uid\"}}" > /dev/null || echo "$name is gone"
  elif [ "$(jq -r .spec.restartPolicy "$dir/pod.json")" = Always ]; then
    echo "$name exited with $code" >> "$work/crashes"
  elif [ "$code" -eq 0 ]; then
    report Succeeded False
  else
    report Failed False
  fi
}

# The UID keeps the report away from a newer pod of the same name.
report() { # PHASE IS_READY
  api PATCH "pods/$name/status" "{\"metadata\": {\"uid\": \"$uid\"}, \"status\": {\"phase\": \"$1\",
    \"podIP\": \"$address\", \"podIPs\": [{\"ip\": \"$address\"}],
    \"conditions\": [{\"type\": \"Ready\", \"status\": \"$2\", \"lastTransitionTime\": \"$(date -u +%FT%TZ)\"}]}}" > /dev/null \
    || echo "$name is gone"
}

# Runs the pod's probes with their own periods and thresholds. The file `started` shows that the startup probe has
# succeeded.
probe_until_stopped() {
  local -A url period timeout threshold failures due
  local probe values is_ready=False
  while read -r probe values; do
    read -r "url[$probe]" "period[$probe]" "timeout[$probe]" "threshold[$probe]" <<< "$values"
    failures[$probe]=0
    due[$probe]=0
  done < <(jq -r --arg address "$address" '.spec.containers[0] | .ports as $ports | to_entries[] | select(.key | endswith("Probe"))
    | .key as $probe | .value | .httpGet as $get | ($ports[] | select(.name == $get.port).containerPort) as $port
    | "\($probe) http://\($address):\($port)\($get.path) \(.periodSeconds) \(.timeoutSeconds) \(.failureThreshold)"' "$dir/pod.json")
  while kill -0 "$process" 2> /dev/null; do
    if [ -e "$dir/deleted" ]; then
      stop_container
      return
    elif [ -e "$dir/started" ]; then
      run_probe livenessProbe
      run_probe readinessProbe
    else
      run_probe startupProbe
    fi
    sleep 0.3
  done
}

run_probe() { # PROBE
  if [ -z "${url[$1]:-}" ] || [ "$SECONDS" -lt "${due[$1]}" ]; then return; fi
  due[$1]=$((SECONDS + period[$1]))
  if curl --silent --fail --noproxy '*' --max-time "${timeout[$1]}" --output /dev/null "${url[$1]}"; then
    failures[$1]=0
    : > "$dir/started"
    if [ "$1" = readinessProbe ]; then set_ready True; fi
  elif ((++failures[$1] >= threshold[$1])); then
    if [ "$1" = readinessProbe ]; then set_ready False; else echo "$name failed its $1" >> "$work/crashes"; fi
  fi
}

set_ready() { # IS_READY
  if [ "$1" != "$is_ready" ]; then report Running "$1"; fi
  is_ready="$1"
}

stop_container() {
  local deadline=$((SECONDS + $(jq .spec.terminationGracePeriodSeconds "$dir/pod.json")))
  set_ready False
  signal_container "$dir" TERM || echo "$name has exited already"
  while kill -0 "$process" 2> /dev/null; do
    if [ "$SECONDS" -ge "$deadline" ]; then
      echo "$name did not stop within its grace period" >> "$work/crashes"
      signal_container "$dir" KILL
    fi
    sleep 0.2
  done
}
