#!/usr/bin/env bash
# Writes the settings of one node of a test cluster on loopback, and replaces this process with the node. The caller can
# therefore pause or kill the node by this PID. The tests of the alerts, the console and Redis clients all use it.
#
#   bench/start-node.sh DIR ID MEMBERS SETTINGS JAVA_COMMAND...
#
#   DIR           receives nodeID.yaml and the directory data
#   MEMBERS       one word ID:PEER_PORT:CLIENT_PORT[:REGION] for each member
#   SETTINGS      all other lines of the settings file, such as clusterId
#   JAVA_COMMAND  runs the server, as in: java -jar node.jar
set -euo pipefail
[ $# -ge 5 ] || { sed -n '2,/^set /s/^# \{0,1\}//p' "$0" >&2 && exit 2; }
{
  printf '%s\n' "nodeId: $2" "dataDir: \"$1/data\"" "$4" "members:"
  for member in $3; do
    IFS=: read -r id peer client region <<< "$member"
    echo "  - {id: $id, peer: \"127.0.0.1:$peer\", client: \"127.0.0.1:$client\"${region:+, region: $region}}"
  done
} > "$1/node$2.yaml"
exec "${@:5}" --conf "$1/node$2.yaml"
