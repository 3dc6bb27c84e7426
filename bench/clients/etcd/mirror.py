"""Copies a prefix from etcd to Tenure and back as docs/moving.md says, and checks what the page claims."""
import os
import subprocess
import time

from cluster import HOSTS, Cluster, Program, wait_until
from manual import block_with, etcdctl, keys, open_shell, type_in
from patroni import Database

ETCD, TENURE = ["127.0.0.1:2379"], [f"{host}:2379" for host in HOSTS]
START_MIRROR, FINISH_MIRROR = block_with("make-mirror"), block_with("kill $mirror")
WRITER = """for ((i = 0; ; i++)); do
  printf '\\nput %s %s\\nput %s %s\\ndel %s\\n\\n\\n' "$1$i" $i "$1last" $i "$1$((i / 2 - 1))" | etcdctl txn || exit
  if read -rt 0.02; [ $? -eq 1 ]; then exit 0; fi
done"""
# With --keys-only, etcd 3.7 leaves out the leases. This makes the installed version do the same.
LIKE_ETCD_3_7 = """etcdctl() {
  if [[ " $* " = *" --keys-only "* ]]; then command etcdctl "$@" | sed -E 's/,"lease":[0-9]+//g'
  else command etcdctl "$@"; fi
}"""


def values(endpoints: list[str], prefix: str) -> dict[str, str]:
    return {key: each.get("value") for key, each in keys(endpoints, prefix).items()}


def variables(source: list[str], target: list[str], prefix: str) -> dict[str, str]:
    return {"FROM": ",".join(source), "TO": target[0], "PREFIX": prefix}


def check_mirror(source: list[str], target: list[str], prefix: str) -> None:
    env = os.environ | {"ETCDCTL_ENDPOINTS": ",".join(source)}
    lock = Program(prefix.replace("/", "-lock"), ["etcdctl", "lock", prefix + "lock"], env=env)
    owner = lock.await_output("its key", lambda lines: lines)[0]
    writer = Program("writer", ["bash", "-c", WRITER, "writer", prefix], env=env)
    bystander = Program(prefix.replace("/", "-bystander"), ["etcdctl", "lock", "elsewhere"], env=env)
    bystander.await_output("its key", lambda lines: lines)  # A lease outside the prefix must not hold up the move.
    wait_until("there are keys", lambda: len(keys(source, prefix)) > 20)
    shell = open_shell(**variables(source, target, prefix))
    shell.send(START_MIRROR)
    wait_until("the mirror follows the writer", lambda: len(keys(target, prefix)) > 60)
    assert "lease" in keys(source, prefix)[owner] and "lease" not in keys(target, prefix)[owner], "a lease was copied"

    writer.finish()
    lock.process.kill()  # Its lease must expire.
    shell.send(LIKE_ETCD_3_7)
    shell.send(FINISH_MIRROR)
    shell.finish()
    bystander.stop()
    copied = values(target, prefix)
    assert copied == values(source, prefix) and owner not in copied, copied
    print(f"ok make-mirror from {source[0]} to {target[0]}: {len(copied)} keys are equal, and the lock is gone")


def check_stored_revision() -> None:
    """A watch from a revision of etcd skips all changes until Tenure's revisions have reached it."""
    for _ in range(50):
        stored = etcdctl(ETCD, "put", "stored", "")["header"]["revision"]
    watch = Program("watch", ["etcdctl", "--endpoints", TENURE[0], "watch", "stored", f"--rev={stored}"])
    missed = 0
    while etcdctl(TENURE, "put", "stored", str(missed))["header"]["revision"] < stored:
        missed += 1
    assert missed and watch.await_output("an event", lambda lines: lines[2:]) == [str(missed)]
    print(f"ok as the page warns, a watch from etcd's revision {stored} silently missed {missed} changes")


def move_patroni(database: Database, source: list[str], target: list[str], copy: str) -> None:
    before = values(source, "/service/db/initialize")
    type_in(block_with("patronictl pause"))
    began = time.monotonic()
    database.stop_patroni()
    type_in(copy, **variables(source, target, "/service/"))
    assert not keys(target, "/service/db/leader"), "the leader's key was copied without its lease"
    database.start(target)
    type_in(block_with("patronictl resume"))
    seconds = time.monotonic() - began

    database.require_no_failover(keys(target, "/service/"))
    assert values(target, "/service/db/initialize") == before != {}
    print(f"ok Patroni moved from {source[0]} to {target[0]} in {seconds:.0f} s, and one SQL session wrote throughout")


def check() -> None:
    Cluster()
    del os.environ["ETCDCTL_ENDPOINTS"]  # etcdctl refuses it together with the flag.
    Program("etcd", ["etcd", "--listen-client-urls=http://" + ETCD[0], "--advertise-client-urls=http://" + ETCD[0]])
    wait_until("etcd serves", lambda: subprocess.run(["etcdctl", "get", "any"], capture_output=True).returncode == 0)
    check_stored_revision()
    check_mirror(ETCD, TENURE, "there/")
    check_mirror(TENURE, ETCD, "back/")

    move_patroni(Database(ETCD), ETCD, TENURE, block_with("kv import"))
