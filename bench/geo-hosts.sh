# shellcheck shell=bash disable=SC2154,SC2034
# The part of bench/run-geo.sh that runs load clients on remote hosts, injects leader faults and writes the report. That
# script sources this file, and provides its options as variables and the hosts in the arrays of deploy/ssh/common.sh.
# It runs on bash 3.2 and later.

results=""
reported=no
gone="" # the index of the node that a fault has stopped, and that must be started again
clients_pids=()

index_of() { # REGION
  local i
  for ((i = 0; i < ${#regions[@]}; i++)); do
    if [ "${regions[i]}" = "$1" ]; then
      printf '%s' "$i"
      return 0
    fi
  done
  fail "there is no host in region $1; there are: ${regions[*]}"
}

joined() { # WORD...: joins them with commas
  local IFS=,
  printf '%s' "$*"
}

# The SDK's log, the JVM and a login script may also write to standard output. Their lines go to standard error.
only_answers() {
  local line answer='^([{]".*[}]|[0-9]+|watching)$'
  while IFS= read -r line; do
    if [[ "$line" =~ $answer ]] || has_id "${regions[*]}" "$line"; then say "$line"; else say "$line" >&2; fi
  done
}

client() { # INDEX ACTION [OPTION...]: runs the load client on that host
  local index="$1" action="$2" script
  shift 2
  # shellcheck disable=SC2016 # the remote shell expands these
  script='java="${JAVA_HOME:+$JAVA_HOME/bin/}java"; exec "$java" -Xmx512m -jar "$@"'
  on_host "$index" bash -c "$script" client "$dir/bench.jar" geo-client "$action" --cluster "$cluster" \
    --regions "$(joined "${regions[@]}")" --region "${regions[index]}" ${layout[@]+"${layout[@]}"} \
    --redis "${addresses[index]}:$(redis_port "${ids[index]}" "$base_port")" "$@" | only_answers
}

on_every_host() { # ACTION [OPTION...]: runs the load clients in parallel, and saves their output in $results
  local i failed=""
  clients_pids=()
  for ((i = 0; i < ${#ids[@]}; i++)); do
    client "$i" "$@" > "$results/${regions[i]}.$1.json" &
    clients_pids+=("$!")
  done
  for ((i = 0; i < ${#ids[@]}; i++)); do
    wait "${clients_pids[i]}" || failed="$failed${failed:+, }${regions[i]}"
  done
  clients_pids=()
  [ -z "$failed" ] || fail "the load client failed in: $failed"
}

answers() { # ACTION: lists the result files, in the order of the nodes
  local i
  for ((i = 0; i < ${#ids[@]}; i++)); do printf '%s\n' "$results/${regions[i]}.$1.json"; done
}

# Leadership returns to the node with the highest priority, so a leader in another region cannot be measured.
prefer_priorities() {
  local i highest=0 preferred=""
  for ((i = 0; i < ${#ids[@]}; i++)); do
    if [ "${priorities[i]:-0}" -gt "$highest" ]; then
      highest="${priorities[i]}"
      preferred="${regions[i]}"
    fi
  done
  [ -n "$preferred" ] || return 0
  [ "${leader:-$preferred}" = "$preferred" ] || fail "$inventory has the highest priority in $preferred, and --leader is $leader"
  leader="$preferred"
}

read_hosts() {
  read_inventory "$inventory"
  local i
  for ((i = 0; i < ${#ids[@]}; i++)); do
    [ "${ids[i]}" = "$i" ] || fail "$inventory: ids must be 0, 1, 2, ... in this order; ${ids[i]} is not"
    [ "$(index_of "${regions[i]}")" = "$i" ] || fail "$inventory: region ${regions[i]} stands there twice; a node in each"
  done
  if [ -n "$leader" ]; then index_of "$leader" > /dev/null; fi
  prefer_priorities
  local config=""
  for ((i = 0; i < ${#ssh_options[@]}; i += 2)); do
    if [ "${ssh_options[i]}" = --ssh-config ]; then config="${ssh_options[i + 1]}"; fi
  done
  set_up_ssh "$inventory" "$config"
  cluster="$(cluster_addresses "$base_port")"
}

# Finds mistakes in the options before anything is rented or copied. It needs only $regions, and connects to nothing.
check_plan() {
  local list
  list="$(joined "${regions[@]}")"
  [ -z "$(printf '%s\n' "${regions[@]}" | sort | uniq -d)" ] || fail "each node needs a region of its own: $list"
  if [ -n "$leader" ]; then index_of "$leader" > /dev/null; fi
  if [ -z "$leader" ] && has_id "${regions[*]}" "$read_leases"; then
    fail "--read-leases names only $read_leases, so choose another region with --leader"
  fi
  bench geo-client check --cluster "$list" --regions "$list" --region "${regions[0]}" "--leader=$leader" \
    --seconds "$seconds" --warmup "$warmup" ${layout[@]+"${layout[@]}"} || exit 1
  [ -n "$out" ] || out="$root/bench/target/geo-$(basename "$inventory")-$(date -u +%Y%m%d-%H%M)"
  if ! mkdir -p "$out" || [ ! -w "$out" ]; then fail "cannot write to $out; choose another directory with --out"; fi
}

copy_bench() {
  local i
  mkdir "$results/jar"
  cp "$root/bench/target/bench.jar" "$results/jar"
  for ((i = 0; i < ${#ids[@]}; i++)); do push "$i" "$results/jar" "$dir"; done
}

remove_bench() {
  local i
  for ((i = 0; i < ${#ids[@]}; i++)); do
    on_host "$i" rm -f "$dir/bench.jar" || true
    on_host "$i" rmdir "$dir" 2> /dev/null || true # the directory stays if it also has the node's files
  done
}

# Runs a command of node.sh, and prints its start and end times in milliseconds, by the host's clock.
timed_on_node() { # INDEX COMMAND
  local script
  # shellcheck disable=SC2016 # the remote shell expands these
  script='date +%s%3N; bash "$1/node.sh" "$2" "$3" >&2 || exit; date +%s%3N'
  on_host "$1" bash -c "$script" node "$node_dir" "$2" "${ids[$1]}"
}

await_watchers() { # DIRECTORY: waits until all clients are sending requests
  local deadline=$((SECONDS + 60)) region
  for region in "${regions[@]}"; do
    until grep -qs watching "$1/$region.json"; do
      [ "$SECONDS" -lt "$deadline" ] || fail "the load client in $region did not begin within 60 s"
      sleep 0.1
    done
  done
}

watch_file() { printf '%s' "$dir/watching-${regions[$1]}"; } # INDEX: the client runs while this file exists

# Injects a fault into the leader while the clients of all regions keep running, and then heals the cluster.
play() { # FAULT ROUND
  local fault="$1" folder="$results/faults/$1-$2" home victim other next moments strike struck mended i
  home="$(index_of "$leader")"
  other=$(((home + 1) % ${#ids[@]}))
  say "$fault"
  on_host "$home" bash "$node_dir/node.sh" healthy "$cluster" 90
  client "$home" lease
  victim="$home"
  if [ "$fault" = holder ]; then victim="$(index_of "$(client "$home" holder)")"; fi
  mkdir "$folder"
  clients_pids=()
  for ((i = 0; i < ${#ids[@]}; i++)); do
    client "$i" watch --rate "$rate" --seconds-max $((2 * fault_seconds + 300)) --while "$(watch_file "$i")" \
      > "$folder/${regions[i]}.json" &
    clients_pids+=("$!")
  done
  await_watchers "$folder"
  sleep 2 # records the normal latency before the fault
  [ "$fault" = transfer ] || gone="$victim"
  case "$fault" in
    crash | holder) moments="$(timed_on_node "$victim" kill)" ;;
    silence) moments="$(timed_on_node "$victim" pause)" ;;
    stop) moments="$(timed_on_node "$victim" stop)" ;;
    transfer) moments="$(client "$other" lead)" ;;
  esac
  { read -r strike && read -r struck; } <<< "$moments"
  sleep "$fault_seconds"
  next="$(client "$other" leader)"
  case "$fault" in
    transfer) moments="$(client "$home" lead)" ;;
    silence) moments="$(timed_on_node "$victim" resume)" ;;
    *) moments="$(timed_on_node "$victim" start)" ;;
  esac
  gone=""
  read -r mended <<< "$moments"
  sleep "$fault_seconds"
  for ((i = 0; i < ${#ids[@]}; i++)); do on_host "$i" rm -f "$(watch_file "$i")"; done
  printf '{"fault":"%s","leader":"%s","victim":"%s","strike":%s,"struck":%s,"mended":%s,"next":"%s"}\n' \
    "$fault" "$leader" "${regions[victim]}" "$strike" "$struck" "$mended" "$next" > "$folder/fault.json"
  for i in "${clients_pids[@]}"; do wait "$i" || fail "a load client failed during $fault"; done
  clients_pids=()
}

# Sets $facts to the options that describe the setup in the report.
note_facts() {
  facts=(--fact "load=windows of $seconds s after $warmup s of warm-up")
  if [ -n "$faults" ] && [ "${#ids[@]}" -ge 3 ]; then
    facts+=(--fact "faults=each lasts $fault_seconds s, and is watched for $fault_seconds s more; $rate operations per second in each region")
  fi
  [ -z "$settings" ] || facts+=(--fact "further settings of the nodes=$(tr '\n' ';' < "$settings")")
  [ -z "$jvm" ] || facts+=(--fact "JVM options of the nodes=$jvm")
  [ "${#layout[@]}" -eq 0 ] || facts+=("${layout[@]}" --fact "layout=with ${layout[*]}")
  local commit
  if commit="$(git -C "$root" rev-parse --short=12 HEAD 2> /dev/null)"; then facts+=(--fact "commit=$commit"); fi
}

# Runs the load in all regions and writes the report. It starts again if the leader changes, because results with
# different leaders cannot be combined.
measure_load() {
  local attempt code
  for attempt in 1 2 3; do
    on_every_host load --seconds "$seconds" --warmup "$warmup" --run "$(date +%s)-$attempt"
    code=0
    bench geo-report --out "$out" "${facts[@]}" "$@" > "$results/report" || code=$?
    # An election before the load began also leaves the leader in another region.
    if [ "$code" -eq 0 ] && ! grep -q "^## .*, leader in $leader\$" "$out/geo.md"; then code=3; fi
    [ "$code" -ne 0 ] || return 0
    [ "$code" -eq 3 ] || fail "the report could not be written"
    [ "$attempt" -lt 3 ] || break
    say "measuring again"
    client "$(index_of "$leader")" lead > /dev/null
  done
  fail "the leader changed each time"
}

measure() {
  local files=() file
  if [ -z "$leader" ]; then
    leader="$(client 0 settle)"
    say "the cluster has placed its leader in $leader"
  else
    say "the leader goes to $leader"
  fi
  client "$(index_of "$leader")" lease
  say "measuring: about $(printf '%s %s\n' "$seconds" "$warmup" | awk '{ print int(12 * ($1 + $2) + 10) }') s"
  while IFS= read -r file; do files+=("$file"); done <<< "$(answers load)"
  note_facts
  # The load is measured first, so that its report exists even if a fault aborts the run.
  measure_load "${files[@]}"
  if [ -n "$faults" ] && [ "${#ids[@]}" -lt 3 ]; then
    say "nothing is done to the leader: with fewer than three nodes nobody can take its place"
  elif [ -n "$faults" ]; then
    mkdir "$results/faults"
    for value in ${faults//,/ }; do
      for ((round = 1; round <= times; round++)); do play "$value" "$round"; done
    done
    bench geo-report --out "$out" "${facts[@]}" --faults "$results/faults" --fault-seconds "$fault_seconds" "${files[@]}" > "$results/report"
  fi
  reported=yes
  cat "$results/report"
  say "results are in $out"
}

tidy_up() {
  local pid i
  if [ "${#clients_pids[@]}" -gt 0 ] && [ -d "$results/faults" ]; then
    # Cleans up after an error during a fault. Otherwise, the clients on the hosts would keep running.
    for ((i = 0; i < ${#ids[@]}; i++)); do on_host "$i" rm -f "$(watch_file "$i")" || true; done
  fi
  for pid in ${clients_pids[@]+"${clients_pids[@]}"}; do kill "$pid" 2> /dev/null || true; done
  if [ -n "$gone" ]; then
    say "bringing back the node that was taken away"
    on_host "$gone" bash "$node_dir/node.sh" start "${ids[gone]}" || say "it did not come back"
  fi
  [ -n "$results" ] || return 0
  rm -rf "$results/jar"
  if [ "$reported" = yes ] || [ -z "$(find "$results" -name '*.json')" ]; then
    rm -rf "$results"
  elif mkdir -p "$out/clients" && cp -R "$results/." "$out/clients"; then
    rm -rf "$results"
    say "the run is incomplete; what the load clients measured is in $out/clients"
  else
    say "the run is incomplete; what the load clients measured is in $results"
  fi
}
