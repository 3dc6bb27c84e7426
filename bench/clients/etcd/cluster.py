"""Three nodes on hosts of their own, which are network namespaces, and the faults that can strike them.

The current namespace routes between the hosts, and has the clients. bench/clients/etcd.sh creates it.
"""
import json
import os
import shlex
import signal
import subprocess
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from pathlib import Path
from typing import Any, TypeVar

T = TypeVar("T")
NODES = range(3)
HOSTS = [f"10.0.{node}.2" for node in NODES]
NAMES = [f"node{node}" for node in NODES]
SERVER, KV = (shlex.split(os.environ[name]) for name in ("CHECK_SERVER", "CHECK_KV"))
ROOT = Path(__file__).resolve().parents[3]

# Undoes everything that the check has started, in reverse order.
cleanup = ExitStack()


def run(*command: str, **options: Any) -> str:
    result = subprocess.run(command, capture_output=True, text=True, timeout=120, **options)
    assert result.returncode == 0, result
    return str(result.stdout)


def wait_until(what: str, probe: Callable[[], T | None], seconds: float = 90) -> T:
    deadline = time.monotonic() + seconds
    while not (result := probe()):
        assert time.monotonic() < deadline, f"timed out waiting until {what}"
        time.sleep(0.2)
    return result


def installed(package: str, program: str) -> list[str]:
    """Returns the program of each version that bench/clients/etcd.sh has taken from conda-forge, oldest first."""
    return [f"{folder}/bin/{program}" for folder in os.environ["CHECK_PACKAGES"].splitlines()
            if Path(folder).name.startswith(package)]


class Program:
    """A child process, whose output goes to NAME.out and NAME.log."""

    def __init__(self, name: str, command: Sequence[str], **options: Any) -> None:
        self.name = name
        with open(f"{name}.out", "a") as out, open(f"{name}.log", "a") as log:
            self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=out, stderr=log, **options)
        cleanup.callback(self.stop, signal.SIGKILL)

    def send(self, line: str) -> None:
        self.require_alive()
        assert self.process.stdin
        os.write(self.process.stdin.fileno(), f"{line}\n".encode())

    def lines(self) -> list[str]:
        return Path(f"{self.name}.out").read_text().split("\n")[:-1]

    def log(self) -> str:
        return Path(f"{self.name}.log").read_text()

    def require_alive(self) -> None:
        assert self.process.poll() is None, f"{self.name} has exited: {self.log()[-1500:]}"

    def await_output(self, what: str, probe: Callable[[list[str]], T | None]) -> T:
        def look() -> T | None:
            self.require_alive()
            return probe(self.lines())
        return wait_until(f"{self.name} prints {what}", look)

    def finish(self) -> None:
        self.process.communicate(timeout=120)
        assert self.process.returncode == 0, f"{self.name} has failed: {self.log()[-1500:]}"

    def stop(self, how: signal.Signals = signal.SIGTERM) -> None:
        self.process.send_signal(how)
        self.process.wait(60)


def create_host(node: int) -> list[str]:
    """Returns the words that run a command on the new host."""
    holder = Program(f"host{node}", ["unshare", "--net", "sh", "-c", "echo created; exec cat"])
    holder.await_output("that it exists", bool)
    enter = ["nsenter", f"--net=/proc/{holder.process.pid}/ns/net"]
    run("ip", "link", "add", f"to{node}", "up", "type", "veth", "peer", "name", "eth", "netns", str(holder.process.pid))
    run("ip", "address", "add", f"10.0.{node}.1/24", "dev", f"to{node}")
    run(*enter, "ip", "-batch", "-", input=f"link set lo up\nlink set eth up\naddress add {HOSTS[node]}/24 dev eth\n"
        f"route add default via 10.0.{node}.1\n")
    return enter


def mount_disks() -> None:
    """Gives each node a file system that can stall. It needs real root."""
    for node in NODES:
        run("mkfs.ext4", "-q", f"disk{node}.img", "2G")
        Path(f"disk{node}").mkdir()
        run("mount", "-o", "loop", f"disk{node}.img", f"disk{node}")


class Cluster:
    """Sets the variables with which etcdctl, kv and the example programs find the cluster."""

    def __init__(self, is_secured: bool = False) -> None:
        Path("/proc/sys/net/ipv4/ip_forward").write_text("1")
        self.enter = [create_host(node) for node in NODES]
        self.urls = [f"{'https' if is_secured else 'http'}://{host}:2379" for host in HOSTS]
        self.nodes: dict[int, Program] = {}
        self.security = "security: none"
        os.environ.update(ETCDCTL_ENDPOINTS=",".join(self.urls), TENURE_CLUSTER=",".join(f"{h}:7200" for h in HOSTS))
        if is_secured:
            run(*SERVER, "certs", "--out=certs", "--realm=check", "--nodes=" + ",".join(HOSTS),
                "--extra-names=" + ",".join(NAMES))
            self.security = "security: {ca: certs/ca.pem, certificate: certs/HOST.pem, key: certs/HOST.key}"
            os.environ.update(TENURE_CA="certs/ca.pem", TENURE_CERT="certs/root.pem", TENURE_KEY="certs/root.key")
        for node in NODES:
            self.start(node)
        run(*KV, "init", "--timeout=90s")
        if is_secured:
            # The elections of npm's etcd3 have a prefix of their own.
            run(*KV, "user", "add", "alice", "--write=app/", "--write=election/", "--token-out=token", "--timeout=90s")
            os.environ.update(ETCDCTL_CACERT="certs/ca.pem", ETCDCTL_USER="alice:" + Path("token").read_text().strip())
        self.await_all()

    def start(self, node: int) -> None:
        members = [dict(id=each, peer=f"{HOSTS[each]}:7100", client=f"{HOSTS[each]}:7200") for each in NODES]
        Path(f"node{node}.yaml").write_text("\n".join([
            f"nodeId: {node}", "clusterId: check", f"dataDir: disk{node}", f"profile: {os.environ['CHECK_PROFILE']}",
            "etcd: {port: 2379, bindAddress: 0.0.0.0}", f"members: {json.dumps(members)}",
            self.security.replace("HOST", HOSTS[node])]))
        self.nodes[node] = Program(f"node{node}", [*self.enter[node], *SERVER, "--conf", f"node{node}.yaml"])

    def status(self, node: int) -> dict[str, Any] | None:
        command = ["etcdctl", "endpoint", "status", "--write-out=json", "--command-timeout=2s"]
        result = subprocess.run(command, capture_output=True, env=os.environ | {"ETCDCTL_ENDPOINTS": self.urls[node]})
        return json.loads(result.stdout)[0]["Status"] if result.returncode == 0 else None

    def await_all(self) -> None:
        def know_a_leader() -> bool:
            for node in self.nodes.values():
                node.require_alive()
            return all((self.status(node) or {}).get("leader") for node in NODES)
        wait_until("all nodes know a leader", know_a_leader)

    def leader(self, asked: int = 0) -> int:
        member = int(wait_until("there is a leader", lambda: (self.status(asked) or {}).get("leader")))
        return int(f"{member:x}"[-4:])

    def restart_one_at_a_time(self) -> None:
        for node in NODES:
            self.nodes[node].stop()
            self.start(node)
            self.await_all()

    def write_through_failover(self, names: list[str], write: Callable[[str], None]) -> float:
        """Writes a third of the names while the leader is dead. Returns the seconds of the slowest write."""
        def timed(name: str) -> float:
            began = time.monotonic()
            write(name)
            return time.monotonic() - began
        third = len(names) // 3
        seconds = [timed(name) for name in names[:third]]
        with self.killed(self.leader()):
            seconds += [timed(name) for name in names[third:2 * third]]
        self.await_all()
        return max(seconds + [timed(name) for name in names[2 * third:]])

    @contextmanager
    def killed(self, node: int) -> Iterator[None]:
        self.nodes[node].stop(signal.SIGKILL)
        yield
        self.start(node)

    @contextmanager
    def paused(self, node: int) -> Iterator[None]:
        self.nodes[node].process.send_signal(signal.SIGSTOP)
        yield
        self.nodes[node].process.send_signal(signal.SIGCONT)

    @contextmanager
    def stalled(self, node: int) -> Iterator[None]:
        """Every write to the node's disk blocks. This makes one, because renewals alone would not need the disk."""
        run("fsfreeze", "--freeze", f"disk{node}")
        try:
            write = Program("write", [*KV, "set", "stalled", "yes", "--timeout=30s"])
            yield
            write.finish()
        finally:
            run("fsfreeze", "--unfreeze", f"disk{node}")

    @contextmanager
    def cut_off(self, node: int) -> Iterator[None]:
        """The router drops all packets between the node and its peers. The clients still reach it."""
        rules = [f"from {HOSTS[a]} to {HOSTS[b]} blackhole" for a in NODES for b in NODES if (a == node) != (b == node)]
        run("ip", "-batch", "-", input="".join(f"rule add {rule}\n" for rule in rules))
        try:
            yield
        finally:
            run("ip", "-batch", "-", input="".join(f"rule delete {rule}\n" for rule in rules))

    @contextmanager
    def silent(self, node: int) -> Iterator[None]:
        """All packets from and to the host get a wrong Ethernet address, so they vanish without an error."""
        def change_neighbors(verb: str, *address: str) -> None:
            run("ip", "neighbor", verb, HOSTS[node], "dev", f"to{node}", *address)
            run(*self.enter[node], "ip", "neighbor", verb, f"10.0.{node}.1", "dev", "eth", *address)
        change_neighbors("replace", "lladdr", "02:00:00:00:00:01")
        yield
        change_neighbors("delete")
