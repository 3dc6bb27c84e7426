"""A distributed lock with a fencing token. See docs/other-languages.md."""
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


def txn(conditions: Json | list[Json], *steps: Json, seconds: float = 30) -> Json | None:
    """Returns None if a condition fails. Retries may apply the steps twice, and even after this call has returned."""
    request = json.dumps({"conditions": conditions if isinstance(conditions, list) else [conditions], "steps": steps})
    deadline = time.monotonic() + seconds
    while (wait := min(3, deadline - time.monotonic())) > 0:
        node = NODES[0]
        headers = {"Content-Type": "application/json"}
        connection = HTTPConnection(node, timeout=wait)
        if TOKEN_FILE:  # The token is read each time, because it may have been rotated.
            headers["Authorization"] = "Bearer " + Path(TOKEN_FILE).read_text().strip()
            connection = HTTPSConnection(node, timeout=wait, context=TLS)
        try:
            connection.request("POST", "/txn", request, headers)
            response = connection.getresponse()
            body = response.read().decode()
            if response.status in (200, 409):
                return json.loads(body) if response.status == 200 else None
            raise HTTPException(body) if response.status in (503, 504) else RuntimeError(body)
        except (OSError, HTTPException) as error:
            logging.warning("%s: %s", node, error)
            if NODES[0] == node:  # Another thread may have switched already.
                NODES.rotate(-1)
            time.sleep(0.2)
        finally:
            connection.close()
    raise TimeoutError("Tenure is unavailable; the outcome is unknown")


def acquire(key: str, ttl_millis: int) -> tuple[int, float]:
    """Waits for the lock. Returns its fencing token, and a time before its TTL began."""
    owned = {"key": key, "value": str(uuid.uuid4())}
    free = {"key": key, "exists": False}
    # A claim uses up its ticket, so a copy that a paused node applies later cannot take the lock for nobody.
    ticket = {"key": f"{key}.ticket-{owned['value']}"}
    while True:
        if issued := txn(free, {"op": "set", **ticket, "value": "", "ttlMillis": ttl_millis}):
            valid = {**ticket, "revision": issued["results"][0]["revision"]}
            txn([free, valid], {"op": "set", **owned, "ttlMillis": ttl_millis}, {"op": "delete", **ticket})
        # The unique value identifies the winner, even if a response was lost.
        sent = time.monotonic()
        if reply := txn(owned, {"op": "get", "key": key}, {"op": "expire", "key": key, "ttlMillis": ttl_millis}):
            if time.monotonic() - sent < ttl_millis / 3000:  # Otherwise too little of the TTL is left.
                return reply["results"][0]["revision"], sent
        time.sleep(0.2)


def terminate() -> None:
    os.kill(os.getpid(), signal.SIGTERM)
    if not callable(signal.getsignal(signal.SIGTERM)):  # Process 1 of a container ignores an unhandled signal.
        os._exit(128 + signal.SIGTERM)


@contextmanager
def lock(key: str, ttl_seconds: int = 15, on_lost: Callable[[], object] = terminate) -> Iterator[int]:
    """Waits for the lock, and yields its fencing token. A thread renews it, and calls on_lost if it cannot."""
    token, acquired = acquire(key, ttl_seconds * 1000)
    held = {"key": key, "revision": token}
    renewal = {"op": "expire", "key": key, "ttlMillis": ttl_seconds * 1000}
    released = threading.Event()

    def renew() -> None:
        sent = acquired
        try:
            while not released.wait(sent + ttl_seconds / 5 - time.monotonic()):
                deadline, sent = sent + ttl_seconds * 0.8, time.monotonic()
                if not txn(held, renewal, seconds=deadline - sent):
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
