# shellcheck shell=bash disable=SC2154,SC2034
# The procedures that change a running cluster. up.sh and deploy/ssh/cluster.sh share them. It runs on bash 3.2 and later.
#
# The script that sources this file provides $wait_seconds and these functions:
#   await_leader        waits until all nodes have caught up and sets $leader, or prints the status table and returns 1
#   await_vote ID       waits until that node is not rejoining, or returns 1
#   restart_node ID     installs the current version for that node, and starts or restarts it

# Prints the IDs of the first list that are not in the second.
ids_except() { # IDS IDS
  local id rest=""
  for id in $1; do
    has_id "$2" "$id" || rest="$rest${rest:+ }$id"
  done
  printf '%s' "$rest"
}

has_id() { # IDS ID
  case " $1 " in *" $2 "*) return 0 ;; esac
  return 1
}

# Starts the stopped nodes, and then restarts the running ones one at a time. The leader is last, so that leadership moves only once.
rolling_restart() { # STOPPED_IDS RUNNING_IDS
  local id left="$2"
  for id in $1; do restart_node "$id"; done
  [ -n "$left" ] || return 0
  await_leader || stop_rolling_restart "the cluster is not healthy after $wait_seconds s" "$left"
  # The status table shows a rejoining node as a follower, but it does not count for a majority.
  for id in $1 $2; do
    await_vote "$id" || stop_rolling_restart "node $id is still rejoining after $wait_seconds s, so it cannot vote" "$left"
  done
  while [ -n "$left" ]; do
    id="$(ids_except "$left" "$leader")"
    id="${id:-$leader}"
    id="${id%% *}"
    restart_node "$id"
    left="$(ids_except "$left" "$id")"
    await_leader || stop_rolling_restart "the cluster is not healthy $wait_seconds s after the restart of node $id" "$left"
  done
}

stop_rolling_restart() { # REASON IDS_LEFT
  fail "$1.${2:+ These nodes were not restarted: $2.}
A node is restarted only while all members respond, have caught up and follow one leader.
To recover, repair or stop the unhealthy node, or allow more time with --wait. Then run this command again; it starts stopped nodes first."
}
