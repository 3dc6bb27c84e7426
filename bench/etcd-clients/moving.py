"""Runs the commands of docs/moving-from-etcd.md, from etcd to Tenure and back, and checks what the page claims."""
import json
import os
import re
import shlex
import subprocess
import time
from base64 import b64decode
from typing import Any

from cluster import HOSTS, KV, ROOT, Cluster, Program, run, wait_until
from patroni import Database

ETCD, TENURE = ["127.0.0.1:2379"], [f"{host}:2379" for host in HOSTS]
PAGE = (ROOT / "docs/moving-from-etcd.md").read_text()
SNAPSHOT, START_MIRROR, FINISH_MIRROR, IMPORT, PAUSE, RESUME = re.findall(r"```sh\n(.*?)```", PAGE, re.DOTALL)
WRITER = """for ((i = 0; ; i++)); do
  printf '\\nput %s %s\\nput %s %s\\ndel %s\\n\\n\\n' "$1$i" $i "$1last" $i "$1$((i / 2 - 1))" | etcdctl txn || exit
  if read -rt 0.02; [ $? -eq 1 ]; then exit 0; fi
done"""


def etcdctl(endpoints: list[str], *arguments: str) -> Any:
    return json.loads(run("etcdctl", "--endpoints", ",".join(endpoints), "--write-out=json", *arguments))


def keys(endpoints: list[str], prefix: str) -> dict[str, Any]:
    found = etcdctl(endpoints, "get", "--prefix", prefix).get("kvs", [])
    return {b64decode(each["key"]).decode(): each for each in found}


def values(endpoints: list[str], prefix: str) -> dict[str, str]:
    return {key: each.get("value") for key, each in keys(endpoints, prefix).items()}


def open_shell(source: list[str], target: list[str], prefix: str) -> Program:
    env = os.environ | {"FROM": ",".join(source), "TO": target[0], "PREFIX": prefix}
    # Its end must not leave a mirror running.
    shell = Program("shell", ["unshare", "--pid", "--kill-child", "bash", "-eo", "pipefail"], env=env)
    shell.send(f'kv() {{ {shlex.join(KV)} "$@"; }}')
    return shell


def type_in(source: list[str], target: list[str], prefix: str, commands: str) -> None:
    shell = open_shell(source, target, prefix)
    shell.send(commands)
    shell.finish()


def check_mirror(source: list[str], target: list[str], prefix: str) -> None:
    env = os.environ | {"ETCDCTL_ENDPOINTS": ",".join(source)}
    lock = Program(prefix.replace("/", "-lock"), ["etcdctl", "lock", prefix + "lock"], env=env)
    owner = lock.await_output("its key", lambda lines: lines)[0]
    writer = Program("writer", ["bash", "-c", WRITER, "writer", prefix], env=env)
    bystander = Program(prefix.replace("/", "-bystander"), ["etcdctl", "lock", "elsewhere"], env=env)
    bystander.await_output("its key", lambda lines: lines)  # A lease outside the prefix must not hold up the move.
    wait_until("there are keys", lambda: len(keys(source, prefix)) > 20)
    shell = open_shell(source, target, prefix)
    shell.send(START_MIRROR)
    wait_until("the mirror follows the writer", lambda: len(keys(target, prefix)) > 60)
    assert "lease" in keys(source, prefix)[owner] and "lease" not in keys(target, prefix)[owner], "a lease was copied"

    writer.finish()
    lock.process.kill()  # Its lease must expire.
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
    os.environ["PATRONICTL_CONFIG_FILE"] = f"{database.primary.home}/patroni.yml"
    before = values(source, "/service/db/initialize")
    type_in(source, target, "/service/", PAUSE)
    began = time.monotonic()
    for member in database.primary, database.replica:
        member.patroni.stop()
    type_in(source, target, "/service/", copy)
    assert not keys(target, "/service/db/leader"), "the leader's key was copied without its lease"
    database.start(target)
    type_in(source, target, "/service/", RESUME)
    seconds = time.monotonic() - began

    assert "pause" not in json.loads(b64decode(values(target, "/service/")["/service/db/config"])), "it is still paused"
    database.require_same_roles()
    database.require_replication()
    assert "lease" in keys(target, "/service/")["/service/db/leader"]
    assert values(target, "/service/db/initialize") == before != {}
    assert database.primary.sql("select timeline_id from pg_control_checkpoint()") == "1"
    print(f"ok Patroni moved from {source[0]} to {target[0]} in {seconds:.0f} s, and one SQL session wrote throughout")


def check() -> None:
    Cluster()
    del os.environ["ETCDCTL_ENDPOINTS"]  # etcdctl refuses it together with the flag.
    Program("etcd", ["etcd", "--listen-client-urls=http://" + ETCD[0], "--advertise-client-urls=http://" + ETCD[0]])
    wait_until("etcd serves", lambda: subprocess.run(["etcdctl", "get", "any"], capture_output=True).returncode == 0)
    check_stored_revision()
    check_mirror(ETCD, TENURE, "there/")
    check_mirror(TENURE, ETCD, "back/")

    database = Database(ETCD)
    move_patroni(database, ETCD, TENURE, IMPORT)
    etcdctl(ETCD, "del", "--prefix", "/service/")
    move_patroni(database, TENURE, ETCD, START_MIRROR + FINISH_MIRROR)
