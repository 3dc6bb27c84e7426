"""A distributed lock with a fencing token. See docs/other-languages.md."""
import json
import logging
import os
import ssl
import threading
import time
import uuid
from collections import deque
from collections.abc import Iterator
from contextlib import contextmanager
from http.client import HTTPConnection, HTTPException, HTTPSConnection
from pathlib import Path
from typing import Any

Json = dict[str, Any]
NODES = deque(os.environ["TENURE_HTTP"].split(","))
TOKEN_FILE = os.environ.get("TENURE_TOKEN_FILE")
TOKEN = TOKEN_FILE and Path(TOKEN_FILE).read_text().strip()
TLS = ssl.create_default_context(cafile=os.environ.get("TENURE_CA"))
HEADERS = {"Content-Type": "application/json"} | ({"Authorization": f"Bearer {TOKEN}"} if TOKEN else {})


def txn(condition: Json, *steps: Json) -> Json | None:
    """Returns None if the condition fails. Retries may apply the steps twice."""
    deadline = time.monotonic() + 30
    while time.monotonic() < deadline:
        node = NODES[0]
        connection = HTTPSConnection(node, timeout=3, context=TLS) if TOKEN else HTTPConnection(node, timeout=3)
        try:
            connection.request("POST", "/txn", json.dumps({"conditions": [condition], "steps": steps}), HEADERS)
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


@contextmanager
def lock(key: str, ttl_seconds: int = 15) -> Iterator[int]:
    """Waits for the lock, yields its fencing token, and renews it in the background."""
    owned = {"key": key, "value": str(uuid.uuid4())}
    renewal = {"op": "expire", "key": key, "ttlMillis": ttl_seconds * 1000}
    while True:
        txn({"key": key, "exists": False}, {"op": "set", **owned, "ttlMillis": ttl_seconds * 1000})
        # The unique value identifies the winner, even if a response was lost.
        if reply := txn(owned, {"op": "get", "key": key}):
            break
        time.sleep(0.2)
    token = reply["results"][0]["revision"]
    held = {"key": key, "revision": token}
    released = threading.Event()

    def renew() -> None:
        while txn(held, renewal):
            if released.wait(ttl_seconds / 3):
                return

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
