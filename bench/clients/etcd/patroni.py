"""Checks that no fault of one node demotes Patroni's primary. Patroni has its default timing."""
import json
import os
import re
import shutil
import signal
import time
from base64 import b64decode
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from statistics import mode
from typing import Any
from urllib.request import urlopen

from cluster import HOSTS, KV, NODES, Cluster, Program, cleanup, mount_disks, run, wait_until

# A fault outlasts Patroni's lease of 30 s, and its loop of 10 s.
FAULT_SECONDS = 42
# Patroni would replace an empty configuration with its previous one, and so could not resume after a pause.
DEFAULT_TIMING = {"ttl": 30, "loop_wait": 10, "retry_timeout": 10}
BINARIES = max(Path("/usr/lib/postgresql").glob("*/bin"), default=None)


class Member:
    """One Patroni with its PostgreSQL."""

    def __init__(self, name: str, number: int) -> None:
        self.name, self.api, self.port = name, f"127.0.0.1:{8008 + number}", 5432 + number
        self.home = Path(name).resolve()
        self.home.mkdir()
        shutil.chown(self.home, "postgres")
        cleanup.callback(self.stop_postgresql)

    def start(self, etcd3: dict[str, object]) -> None:
        address = f"127.0.0.1:{self.port}"
        (self.home / "patroni.yml").write_text(json.dumps({
            "scope": "db", "name": self.name, "etcd3": etcd3,
            "restapi": {"listen": self.api, "connect_address": self.api},
            "bootstrap": {"dcs": DEFAULT_TIMING, "initdb": [{"auth": "trust"}, "no-sync"]},
            "watchdog": {"mode": "off"},
            "postgresql": {
                "listen": address, "connect_address": address, "bin_dir": str(BINARIES),
                "data_dir": f"{self.home}/data", "pgpass": f"{self.home}/pgpass",
                "parameters": {"unix_socket_directories": "", "fsync": "off", "shared_buffers": "16MB"},
                "authentication": {"superuser": {"username": "postgres"}, "replication": {"username": "replicator"}}}}))
        self.patroni = Program(self.name, ["patroni", f"{self.home}/patroni.yml"], user="postgres", group="postgres")

    def stop_postgresql(self) -> None:
        with suppress(FileNotFoundError, ProcessLookupError):
            os.kill(int((self.home / "data/postmaster.pid").read_text().split()[0]), signal.SIGQUIT)

    def acts_as(self, role: str) -> bool:
        self.patroni.require_alive()
        try:
            with urlopen(f"http://{self.api}/{role}", timeout=10):
                return True
        except OSError:
            return False

    def sql(self, statement: str) -> str:
        return run("psql", "-XAt", "-h127.0.0.1", f"-p{self.port}", "-Upostgres", "-c", statement).strip()


class Database:
    """A primary and a replica. A session on the primary would end with a demotion or a restart."""

    def __init__(self, endpoints: list[str], login: dict[str, str] | None = None) -> None:
        self.primary, self.replica = Member("primary", 0), Member("replica", 1)
        os.environ["PATRONICTL_CONFIG_FILE"] = f"{self.primary.home}/patroni.yml"
        self.start(endpoints, login)
        self.primary.sql("create table written (at timestamp)")
        self.session = Program("session", ["psql", "-XAt", "-vON_ERROR_STOP=1", "-h127.0.0.1", "-Upostgres"])
        self.session.send("insert into written values (now()) \\watch 0.5")

    def start(self, endpoints: list[str], login: dict[str, str] | None = None) -> None:
        etcd3: dict[str, object] = {"hosts": endpoints, **(login or {})}
        self.primary.start(etcd3)
        wait_until("there is a primary", lambda: self.primary.acts_as("primary"))
        self.replica.start(etcd3)
        wait_until("there is a replica", lambda: self.replica.acts_as("replica"))

    def stop_patroni(self) -> None:
        for member in self.primary, self.replica:
            member.patroni.stop()

    def require_no_failover(self, keys: dict[str, Any]) -> None:
        """Checks the end of a move, after which the new cluster has these keys."""
        assert "pause" not in json.loads(b64decode(keys["/service/db/config"]["value"])), "it is still paused"
        assert "lease" in keys["/service/db/leader"]
        self.require_same_roles()
        self.require_replication()
        assert self.primary.sql("select timeline_id from pg_control_checkpoint()") == "1"

    def require_same_roles(self) -> None:
        self.session.require_alive()
        assert self.primary.acts_as("primary") and self.replica.acts_as("replica"), "the roles have changed"
        assert not re.findall(r"(?i).*demot.*", self.primary.patroni.log()), "the primary was demoted"

    def require_replication(self) -> None:
        count = int(self.primary.sql("select count(*) from written"))
        wait_until("the replica gets new rows", lambda: int(self.replica.sql("select count(*) from written")) > count)


def nodes_of(member: Member) -> list[int]:
    """Returns the node of each connection that the member has."""
    sockets = run("ss", "-Htnp", "state", "established", "dport = :2379").splitlines()
    return [node for line in sockets for node in NODES
            if f"pid={member.patroni.process.pid}," in line and f"{HOSTS[node]}:" in line]


def leader_key() -> object:
    return json.loads(run("etcdctl", "get", "/service/db/leader", "--write-out=json"))["kvs"]


def check() -> None:
    mount_disks()
    cluster = Cluster()
    database = Database([f"{host}:2379" for host in HOSTS])
    key = leader_key()

    @contextmanager
    def restarted(_: int) -> Iterator[None]:
        cluster.restart_one_at_a_time()
        yield

    faults = {"a killed leader": cluster.killed, "a paused leader": cluster.paused, "a rolling restart": restarted,
              "a leader whose disk stalls": cluster.stalled, "a leader that is cut off": cluster.cut_off,
              "a leader whose host goes silent": cluster.silent}
    for name, fault in faults.items():
        # In the worst case, the primary loses the leader and its own node at once.
        node = mode(wait_until("the primary is connected", lambda: nodes_of(database.primary)))
        if cluster.leader() != node:
            run(*KV, "transfer", str(node))
        with fault(node):
            end = time.monotonic() + FAULT_SECONDS
            while time.monotonic() < end:
                database.require_same_roles()
                time.sleep(1)
        cluster.await_all()
        database.require_replication()
        assert leader_key() == key, "the primary has lost its key"
        print(f"ok {run('patroni', '--version').strip()}: the primary kept its role and its key through {name}")
