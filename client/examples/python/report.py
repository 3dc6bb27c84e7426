"""Takes a lock, and then stores each line of its input under that protection.

It also prints every stored line, whoever wrote it. See docs/etcd.md.
"""
import logging
import os
import sys
import threading
import time
from collections import deque
from collections.abc import Callable
from typing import Any
from urllib.parse import urlsplit

import etcd3  # type: ignore[import]
import grpc  # type: ignore[import]

TTL_SECONDS = 10
NODE_FAULTS = etcd3.exceptions.ConnectionFailedError, etcd3.exceptions.ConnectionTimeoutError, grpc.RpcError


class Cluster:
    """python-etcd3 connects to one node, so this moves on to the next one when a call fails."""

    def __init__(self) -> None:
        endpoints = os.environ["ETCDCTL_ENDPOINTS"].split(",")
        self.urls = deque(urlsplit(each if "//" in each else "//" + each) for each in endpoints)
        self.client: Any = None

    def connect(self) -> Any:
        user, _, token = os.environ.get("ETCDCTL_USER", "").partition(":")
        return etcd3.client(self.urls[0].hostname, self.urls[0].port, ca_cert=os.environ.get("ETCDCTL_CACERT"),
                            user=user or None, password=token or None, timeout=2)

    def retry(self, call: Callable[[Any], Any]) -> Any:
        """The outcome of a failed attempt is unknown, so the call must be harmless to repeat."""
        deadline = time.monotonic() + 30
        while True:
            try:
                self.client = self.client or self.connect()
                return call(self.client)
            except NODE_FAULTS as error:
                if isinstance(error, grpc.RpcError) and error.code().name not in ("UNAVAILABLE", "DEADLINE_EXCEEDED"):
                    raise
                if time.monotonic() > deadline:
                    raise
                logging.warning("%s: %s", self.urls[0].netloc, type(error).__name__)
                self.urls.rotate(-1)
                self.client = None
                time.sleep(0.2)


def say(line: str) -> None:
    os.write(1, f"{line}\n".encode())


def print_changes(key: str, seen: int) -> None:
    cluster = Cluster()
    while True:
        events, _ = cluster.retry(lambda etcd: etcd.watch(key, start_revision=seen + 1))
        try:
            for event in events:
                seen = event.mod_revision
                say(f"revision {seen}: {event.value.decode()}")
        except NODE_FAULTS:
            logging.warning("resuming the watch after revision %d", seen)


def renew(lease: int) -> None:
    cluster = Cluster()
    while cluster.retry(lambda etcd: list(etcd.refresh_lease(lease)))[0].TTL > 0:
        time.sleep(TTL_SECONDS / 5)


def try_lock(etcd: Any, key: str, lease: int) -> int | None:
    """Returns the fencing token, also if an earlier attempt has taken the lock."""
    tx = etcd.transactions
    etcd.transaction(compare=[tx.create(key) == 0], success=[tx.put(key, "", lease)], failure=[])
    _, holder = etcd.get(key)
    return holder.create_revision if holder and holder.lease_id == lease else None


def store(etcd: Any, owner: str, token: int, key: str, line: str) -> None:
    tx = etcd.transactions
    is_held, _ = etcd.transaction(compare=[tx.create(owner) == token], success=[tx.put(key, line)], failure=[])
    if not is_held:
        raise SystemExit("the lock was lost")


def main(key: str) -> None:
    cluster, owner = Cluster(), key + ".owner"
    now = cluster.retry(lambda etcd: etcd.get_response(key)).header.revision
    threading.Thread(target=print_changes, args=(key, now), daemon=True).start()

    lease = cluster.retry(lambda etcd: etcd.lease(TTL_SECONDS)).id
    threading.Thread(target=renew, args=(lease,), daemon=True).start()
    say("waiting")
    while not (token := cluster.retry(lambda etcd: try_lock(etcd, owner, lease))):
        time.sleep(0.5)
    say(f"fencing token {token}")
    for line in sys.stdin:
        cluster.retry(lambda etcd: store(etcd, owner, token, key, line.rstrip("\n")))
    cluster.retry(lambda etcd: etcd.revoke_lease(lease))


if __name__ == "__main__":
    if len(sys.argv) != 3 or sys.argv[1] != "lock" or "ETCDCTL_ENDPOINTS" not in os.environ:
        raise SystemExit("usage: ETCDCTL_ENDPOINTS=URL,... python3 report.py lock KEY")
    main(sys.argv[2])
