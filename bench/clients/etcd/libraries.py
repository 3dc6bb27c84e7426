"""Runs client libraries through a kill -9 of the leader. Each has a program like client/examples/go/report.go."""
import json
import os
import shlex
import subprocess
import time
from base64 import b64decode
from pathlib import Path

from cluster import HOSTS, KV, NAMES, NODES, ROOT, Cluster, Program, run, wait_until

TTL_SECONDS = 10
PYTHON = "/usr/bin/python3"  # It has Debian's packages.
BUILT = ROOT / "bench/target/etcd-clients"
COMMANDS = {
    "go": [f"{BUILT}/report"],
    "python": [PYTHON, f"{ROOT}/client/examples/python/report.py"],
    "javascript": ["node", f"{BUILT}/report.mjs"],
    "jetcd": shlex.split(os.environ["CHECK_JETCD"]),
}


def fencing_token(lines: list[str]) -> int | None:
    return next((int(line.split()[-1]) for line in lines if line.startswith("fencing token ")), None)


def events(lines: list[str]) -> list[str]:
    return [line for line in lines if line.startswith("revision ")]


class Rivals:
    """Two processes that want the same lock. The first gets it, and the second waits."""

    def __init__(self, library: str, mode: str, env: dict[str, str]) -> None:
        self.title, self.key = f"{library} {mode}", f"app/{library}/{mode}"
        self.sent: list[str] = []
        command = [*COMMANDS[library], mode, self.key]
        self.holder = Program(f"{library}-{mode}-holder", command, env=env)
        self.token = self.holder.await_output("its token", fencing_token)
        self.waiter = Program(f"{library}-{mode}-waiter", command, env=env)
        self.waiter.await_output("that it waits", lambda lines: "waiting" in lines)

    def write(self, writer: Program) -> None:
        self.sent.append(f"line {len(self.sent)}")
        writer.send(self.sent[-1])

    def await_last_line(self, watcher: Program) -> None:
        watcher.await_output("the last line", lambda lines: any(each.endswith(self.sent[-1]) for each in lines))

    def hand_over(self) -> None:
        self.await_last_line(self.holder)
        assert not fencing_token(self.waiter.lines()), f"{self.title}: there were two holders"
        self.holder.finish()
        token = self.waiter.await_output("its token", fencing_token)
        assert token > self.token, f"{self.title}: the fencing token {token} follows {self.token}"
        self.write(self.waiter)
        self.await_last_line(self.waiter)
        self.waiter.finish()

        stored = self.history()
        assert events(self.waiter.lines()) == stored, f"{self.title}: the waiter's watch differs from {stored}"
        assert events(self.holder.lines()) == stored[:-1], f"{self.title}: the holder's watch differs from {stored}"
        values = [each.partition(": ")[2] for each in stored]
        # A client that loses its own node cannot know the outcome, and repeats the write.
        assert list(dict.fromkeys(values)) == self.sent and len(values) <= len(self.sent) + 1, (self.title, values)
        print(f"ok {self.title}: {len(self.sent)} transactions, of which {len(values) - len(self.sent)} were repeated;"
              f" both watches had each change once; fencing tokens {self.token} and {token}")

    def history(self) -> list[str]:
        """Reads the key's past revisions, so that it does not depend on a watch."""
        found: list[str] = []
        revision = 0
        while kvs := json.loads(run("etcdctl", "get", self.key, f"--rev={revision}", "--write-out=json")).get("kvs"):
            found.insert(0, f"revision {kvs[0]['mod_revision']}: {b64decode(kvs[0]['value']).decode()}")
            revision = kvs[0]["mod_revision"] - 1
        return found


class Etcdctl:
    """A holder of a lock, a waiter and a watch, which begin before the crash."""

    def __init__(self) -> None:
        self.holder = Program("etcdctl-holder", ["etcdctl", "lock", "app/etcdctl.owner"])
        self.owner = self.holder.await_output("its key", lambda lines: lines)[0]
        self.waiter = Program("etcdctl-waiter", ["etcdctl", "lock", "app/etcdctl.owner"])
        self.watch = Program("etcdctl-watch", ["etcdctl", "watch", "app/etcdctl", "--rev=1"])
        run("etcdctl", "put", "app/etcdctl", "before")

    def hand_over(self) -> None:
        assert not self.waiter.lines(), "etcdctl lock had two holders"
        assert run("etcdctl", "get", self.owner, "--keys-only").strip(), "etcdctl has lost its lock"
        self.holder.stop()
        self.waiter.await_output("its key", bool)
        swap = 'value("app/etcdctl") = "before"\n\nput app/etcdctl after\n\n\n'
        assert [run("etcdctl", "txn", input=swap).split()[0] for _ in range(2)] == ["SUCCESS", "FAILURE"]
        self.watch.await_output("both values", lambda lines: lines[2::3] == ["before", "after"])
        print(f"ok etcdctl {run('etcdctl', 'version').split()[2]}: a lock, a watch and a transaction")


def with_host_names(env: dict[str, str]) -> dict[str, str]:
    """Checks that the JavaScript example refuses TLS to IP addresses, and returns variables with names instead."""
    refused = subprocess.run([*COMMANDS["javascript"], "lock", "app/key"], env=env, capture_output=True, timeout=60)
    assert refused.returncode == 1 and b"needs host names" in refused.stderr, refused
    Path("hosts").write_text("".join(f"{host} {name}\n" for host, name in zip(HOSTS, NAMES)))
    run("mount", "--bind", "hosts", "/etc/hosts")  # The check has a mount namespace of its own.
    endpoints = env["ETCDCTL_ENDPOINTS"]
    for host, name in zip(HOSTS, NAMES):
        endpoints = endpoints.replace(host, name)
    return env | {"ETCDCTL_ENDPOINTS": endpoints}


def check(libraries: list[str], is_secured: bool = False) -> None:
    cluster = Cluster(is_secured)
    leader = cluster.leader()
    survivor = (leader + 1) % len(NODES)
    # Clients that prefer their first endpoint are connected to the node that crashes.
    env = os.environ | {"ETCDCTL_ENDPOINTS": ",".join(cluster.urls[leader:] + cluster.urls[:leader])}
    own_env = {"javascript": with_host_names(env)} if is_secured else {}
    etcdctl = Etcdctl()
    all_rivals = [Rivals(library, mode, own_env.get(library, env)) for library in libraries
                  for mode in (["lock"] if library == "python" else ["lock", "elect"])]
    for rivals in all_rivals:
        rivals.write(rivals.holder)
        rivals.await_last_line(rivals.waiter)
    if cluster.leader() != leader:  # A busy machine has caused an election.
        run(*KV, "transfer", str(leader))
    # python-etcd3's Lock is bound to one node, and has no fencing token, so the example does not use it.
    command = [PYTHON, f"{ROOT}/bench/clients/etcd/python_lock.py", HOSTS[survivor]]
    python_locks = [Program("python-lock", command)] if libraries == ["python"] else []
    for lock in python_locks:
        lock.await_output("that it has the lock", bool)

    def work() -> None:
        for rivals in all_rivals:
            rivals.write(rivals.holder)
        for lock in python_locks:
            lock.send("renew")

    with cluster.killed(leader):
        work()
        wait_until("another node leads", lambda: cluster.leader(survivor) != leader)
        # The first election may start a TTL again, so only the time after it shows that the leases are renewed.
        for _ in range(TTL_SECONDS + 2):
            time.sleep(1)
            work()
        for lock in python_locks:
            lock.finish()
            print(lock.lines()[-1])
        etcdctl.hand_over()
        for rivals in all_rivals:
            rivals.hand_over()
