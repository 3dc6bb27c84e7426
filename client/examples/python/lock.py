"""A distributed lock with a fencing token. See docs/http.md."""
import itertools
import json
import logging
import os
import signal
import ssl
import threading
import time
import uuid
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from http.client import HTTPConnection, HTTPException, HTTPSConnection
from pathlib import Path
from typing import Any

Json = dict[str, Any]
NODES = deque(os.environ["TENURE_HTTP"].replace(",", " ").split())
TOKEN_FILE = os.environ.get("TENURE_TOKEN_FILE")
TLS = ssl.create_default_context(cafile=os.environ.get("TENURE_CA"))
# The session and its request numbers, by process ID, because a forked child must not repeat its parent's numbers.
SESSIONS: dict[int, tuple[str, Iterator[int]]] = {}


def post(path: str, request: Json, deadline: float) -> tuple[int, Json, bool]:
    """Tries one node after another. Returns the status, the response, and whether the request was retried."""
    retried = False
    while (wait := min(3, deadline - time.monotonic())) > 0:
        node = NODES[0]
        headers = {"Content-Type": "application/json"}
        connection = HTTPConnection(node, timeout=wait)
        if TOKEN_FILE:  # The token is read each time, because it may have been rotated.
            headers["Authorization"] = "Bearer " + Path(TOKEN_FILE).read_text().strip()
            connection = HTTPSConnection(node, timeout=wait, context=TLS)
        try:
            connection.request("POST", path, json.dumps(request), headers)
            response = connection.getresponse()
            body = response.read().decode()
            if response.status in (200, 409, 410):
                return response.status, json.loads(body), retried
            raise HTTPException(body) if response.status in (503, 504) else RuntimeError(body)
        except (OSError, HTTPException) as error:
            logging.warning("%s: %s", node, error)
            retried = True
            if NODES[0] == node:  # Another thread may have switched already.
                NODES.rotate(-1)
            time.sleep(0.2)
        finally:
            connection.close()
    raise TimeoutError("Tenure is unavailable; the outcome is unknown")


def txn(conditions: Json | list[Json], *steps: Json, seconds: float = 30) -> Json | None:
    """Applies the steps once, or returns None if a condition fails. After an exception, they may still be applied."""
    request = {"conditions": conditions if isinstance(conditions, list) else [conditions], "steps": steps}
    deadline = time.monotonic() + seconds
    while True:
        if not (current := SESSIONS.get(os.getpid())):
            current = SESSIONS[os.getpid()] = post("/sessions", {}, deadline)[1]["session"], itertools.count(1)
        session, numbers = current
        status, reply, retried = post(f"/txn?requestId={session}.{next(numbers)}", request, deadline)
        if status != 410:
            return reply if status == 200 else None
        SESSIONS.pop(os.getpid(), None)  # The cluster has forgotten the session.
        if retried or not reply["attemptRefused"]:
            raise RuntimeError(reply["error"])


def extend(key: str, token: int, ttl_millis: int, seconds: float = 30) -> bool:
    """Renews the lock, unless it is lost. A delayed copy is harmless, and a request ID would cost a log entry."""
    renewal = {"op": "expire", "key": key, "ttlMillis": ttl_millis, "keep": True}
    request = {"conditions": [{"key": key, "revision": token}], "steps": [renewal]}
    return post("/txn", request, time.monotonic() + seconds)[0] == 200


def acquire(key: str, ttl_millis: int) -> tuple[int, float]:
    """Waits for the lock. Returns its fencing token, and a time before its TTL began."""
    free = {"key": key, "exists": False}
    while True:
        while not txn(free):  # Wait with reads, because even a claim that fails adds an entry to the log.
            time.sleep(0.2)
        sent = time.monotonic()
        if reply := txn(free, {"op": "set", "key": key, "value": str(uuid.uuid4()), "ttlMillis": ttl_millis}):
            token, is_held = reply["revision"], True
            while is_held and time.monotonic() - sent > ttl_millis / 3000:  # Retries have used up much of the TTL.
                sent = time.monotonic()
                is_held = extend(key, token, ttl_millis)
            if is_held:
                return token, sent


def terminate() -> None:
    os.kill(os.getpid(), signal.SIGTERM)
    if not callable(signal.getsignal(signal.SIGTERM)):  # Process 1 of a container ignores an unhandled signal.
        os._exit(128 + signal.SIGTERM)


@contextmanager
def lock(key: str, ttl_seconds: int = 15, on_lost: Callable[[], object] = terminate) -> Iterator[int]:
    """Waits for the lock, and yields its fencing token. A thread renews it, and calls on_lost if it cannot."""
    token, acquired = acquire(key, ttl_seconds * 1000)
    held = {"key": key, "revision": token}
    released = threading.Event()

    def renew() -> None:
        sent = acquired
        try:
            while not released.wait(sent + ttl_seconds / 5 - time.monotonic()):
                deadline, sent = sent + ttl_seconds * 0.8, time.monotonic()
                if not extend(key, token, ttl_seconds * 1000, deadline - sent):
                    break
        except Exception as error:
            logging.warning("the renewal failed: %s", error)
        if not released.is_set():
            logging.error("the lock %s was lost", key)
            on_lost()

    threading.Thread(target=renew, daemon=True).start()
    try:
        yield token
    finally:
        released.set()
        txn(held, {"op": "delete", "key": key})


if __name__ == "__main__":
    with lock("app/lock") as token:
        if not txn({"key": "app/lock", "revision": token}, {"op": "set", "key": "app/report", "value": "done"}):
            raise SystemExit("the lock was lost")
        print("wrote app/report with fencing token", token)
