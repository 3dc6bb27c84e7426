"""Checks that the nodes steer Go's client, which knows nothing about leaders, around restarts and partitions."""
import json
import time
from typing import Any

from cluster import NODES, ROOT, Cluster, Program, mount_disks, wait_until

# A cut-off node needs an election timeout and 2 s to notice. The rest allows for a busy machine.
NOTICE_SECONDS_MAX = 8
# A watch that has not asked for a leader stays for 30 s instead of 2 s.
WATCH_SECONDS_MAX = NOTICE_SECONDS_MAX + 28
# A leader steps down after 5 s. After three election timeouts and 5 s more, it knows that it is behind.
STALL_SECONDS_MAX = 22


def start_load(kind: str) -> Program:
    load = Program(kind, [f"{ROOT}/bench/target/etcd-clients/load", kind])
    summarize(load)

    def is_warm() -> bool:  # On a busy machine, new JVMs are too slow at first.
        time.sleep(2)
        seen = summarize(load)
        return bool(seen["Calls"] and not seen["Failures"] and seen["WatchGapMax"] < 0.5)
    wait_until("the client's calls are quick", is_warm)
    return load


def summarize(load: Program) -> dict[str, Any]:
    """Returns what has happened since the last call."""
    count = len(load.lines())
    load.send("")
    return dict(json.loads(load.await_output("a summary", lambda lines: lines[count:])[0]))


def check_rolling_restart(cluster: Cluster) -> None:
    load = start_load("calls")
    cluster.restart_one_at_a_time()
    time.sleep(10)  # By then, each call has ended, and each lease that is no longer renewed.
    seen = summarize(load)
    load.finish()
    assert not seen["Failures"] and not seen["LostLeases"], seen
    print(f"ok rolling restart: none of {sum(seen['Calls'].values())} calls failed, no lease was lost, and watches"
          f" paused for at most {seen['WatchGapMax']:.1f} s")


def check_cut_off(cluster: Cluster, role: str) -> None:
    load = start_load("calls")  # After an earlier fault, one node would have no watches and no leases.
    node = (cluster.leader() + (role == "follower")) % len(NODES)
    summarize(load)
    with cluster.cut_off(node):
        time.sleep(WATCH_SECONDS_MAX + 4)
        seen = summarize(load)
        assert (cluster.status(node) or {}).get("errors") == ["etcdserver: no leader"], "endpoint status has failed"
    load.finish()
    cluster.await_all()
    assert seen["WatchGapMax"] > 1, f"no watch was at node {node}, so this run proves nothing"
    last = max((failure["Began"] for failure in seen["Failures"]), default=0)
    assert not seen["LostLeases"] and last < NOTICE_SECONDS_MAX and seen["WatchGapMax"] < WATCH_SECONDS_MAX, seen
    assert not [failure for failure in seen["Failures"] if failure["Error"].startswith("get")], seen
    print(f"ok a {role} is cut off for 40 s: no lease of 10 s was lost, watches paused for at most"
          f" {seen['WatchGapMax']:.1f} s, and {len(seen['Failures'])} of {sum(seen['Calls'].values())} calls failed:"
          f" writes that began in the first {last:.1f} s")


def check() -> None:
    cluster = Cluster()
    check_rolling_restart(cluster)
    check_cut_off(cluster, "follower")
    check_cut_off(cluster, "leader")


def check_stalled_disk() -> None:
    mount_disks()
    cluster = Cluster()
    load = start_load("calls")
    with cluster.stalled(cluster.leader()):
        time.sleep(STALL_SECONDS_MAX + 15)
        seen = summarize(load)
    last = max((failure["Began"] for failure in seen["Failures"]), default=0)
    assert max(last, seen["WatchGapMax"]) < STALL_SECONDS_MAX, seen
    print(f"ok the leader's disk stalls: {seen['LostLeases']} leases were lost, watches paused for at most"
          f" {seen['WatchGapMax']:.1f} s, and only calls that began in the first {last:.1f} s failed")


def check_locks() -> None:
    Cluster()
    load = start_load("locks")
    time.sleep(5)
    seen = summarize(load)
    assert not seen["Failures"] and min(seen["Calls"].get(kind, 0) for kind in ("mutex", "service")) >= 3, seen
    print(f"ok Go's mutex and the Lock service excluded each other in these turns: {seen['Calls']}")
