"""Tests the example programs. bench/clients/other-languages.sh runs it in the directory of the cluster's certificates.

The arguments are the examples' directory, the leader's process ID and the command for kv. The leader is the first
address in TENURE_HTTP, so every program is connected to the node that crashes.
"""
import json
import os
import signal
import ssl
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from urllib.error import HTTPError
from urllib.request import Request, urlopen

from lock import NODES, SESSIONS, TLS, Json, lock, txn

EXAMPLES, LEADER_PID, *KV = sys.argv[1:]
LOCK = [sys.executable, f"{EXAMPLES}/python/lock.py"]
WATCH = ["node", f"{EXAMPLES}/javascript/watch.mjs", "app/"]
SURVIVOR = NODES[-1]
ALWAYS = {"key": "app/absent", "exists": False}
CLAIM = b'"op": "set", "key": "app/lock",'
SEEDED_KEYS = 1200  # A listing of more than 1,000 keys takes several events.


def request(path: str, body: bytes | None = None) -> Json:
    headers = {"Content-Type": "application/json", "Authorization": "Bearer " + Path("token").read_text().strip()}
    with urlopen(Request(f"https://{SURVIVOR}{path}", body, headers), timeout=30, context=TLS) as response:
        return dict(json.load(response))


def run(*command: str, status: int = 0, **env: str) -> str:
    result = subprocess.run(command, env=os.environ | env, capture_output=True, text=True, timeout=90)
    assert result.returncode == status, result
    return result.stderr if status else result.stdout


def wait_until(what: str, condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline, f"timed out waiting until {what}"
        time.sleep(0.1)


def lines(file: str) -> list[str]:
    return Path(file).read_text("utf-8").split("\n")[:-1]


@contextmanager
def silent_node(marker: bytes, on_request: Callable[[str, bytes], object]) -> Iterator[str]:
    """Yields addresses, with spaces, whose first is a proxy that does not respond to a request with the marker."""
    class Proxy(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers["Content-Length"]))
            if marker in body:
                on_request(self.path, body)
                return
            try:
                self.wfile.write(b"HTTP/1.0 200 OK\r\n\r\n" + json.dumps(request(self.path, body)).encode())
            except HTTPError as error:
                self.wfile.write(b"HTTP/1.0 %d Error\r\n\r\n" % error.code + error.read())

    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain("127.0.0.1.pem", "127.0.0.1.key")
    with HTTPServer(("127.0.0.1", 0), Proxy) as proxy:
        proxy.socket = tls.wrap_socket(proxy.socket, server_side=True)
        threading.Thread(target=proxy.serve_forever, args=[0.05], daemon=True).start()
        yield f"127.0.0.1:{proxy.server_port}, {SURVIVOR} "
        proxy.shutdown()


def check_lost_responses() -> None:
    dropped: list[Json] = []
    with silent_node(b'"add"', lambda path, body: dropped.append(request(path, body))) as nodes:
        assert run("./add", "app/once", "5", TENURE_HTTP=nodes) == "5\n"
        assert dropped[0]["changed"] and request("/keys/app/once")["value"] == "5", "a retry added again"
    with silent_node(CLAIM, lambda path, body: dropped.append(request(path, body))) as nodes:
        token = int(run(*LOCK, TENURE_HTTP=nodes).split()[-1])
        assert token == dropped[1]["results"][0]["revision"], "the lock did not recognize its own claim"
    request_id = request("/sessions", b"")["session"] + ".1"
    assert [run("./add", "app/once", "1", request_id) for _ in range(2)] == ["6\n"] * 2, "a second run added again"


def check_sessions() -> None:
    """Python replaces a session that the cluster has forgotten, and does not share one with a forked child."""
    step = {"op": "add", "key": "app/sessions", "amount": 1}
    request(f"/txn?requestId={SESSIONS[os.getpid()][0]}.1000000", json.dumps({"steps": [step]}).encode())
    assert txn([], step)
    run(sys.executable, "-Bc", f"from lock import *\ntxn([], {step})\nos.fork() and os.wait()\ntxn([], {step})")
    assert request("/keys/app/sessions")["value"] == "5", "a write was taken for a retry"


def check_abandoned_claim() -> None:
    """Delivers a claim after its sender has exited, as a paused leader does."""
    delayed: list[tuple[str, bytes]] = []
    with silent_node(CLAIM, lambda path, body: delayed.append((path, body))) as nodes:
        run(*LOCK, TENURE_HTTP=nodes)
    request(*delayed[0])
    assert txn({"key": "app/lock", "exists": False}), "the lock was taken for nobody"


def check_lost_locks() -> None:
    """A holder is stopped if its key is deleted, and if no node responds to its renewal."""
    holder = "from lock import *\nwith lock('app/%s', 2):\n %s\n threading.Event().wait(20)"
    delete = f"txn({ALWAYS}, dict(op='delete', key='app/deleted'))"
    assert "was lost" in run(sys.executable, "-Bc", holder % ("deleted", delete), status=-signal.SIGTERM)
    renewals: list[str] = []
    with silent_node(b'[{"op": "expire"', lambda path, body: renewals.append(path)) as nodes:
        run(sys.executable, "-Bc", holder % ("cut", "pass"), status=-signal.SIGTERM, TENURE_HTTP=nodes.split(",")[0])
    assert set(renewals) == {"/txn"}, "a renewal with a request ID adds an entry to the log"


def rotate_token() -> None:
    as_root = [*KV, "--cert=root.pem", "--key=root.key", "--timeout=60s", "user", "token"]
    run(*as_root, "add", "alice", "--token-out=new-token")
    os.replace("new-token", "token")
    run(*as_root, "remove", "alice")


def check_refusals() -> None:
    assert "not an integer" in run("./add", "app/report", "1", status=1)
    Path("invalid").write_text("tenure_0")
    for command in (LOCK, WATCH, ["./add", "app/once", "1"]):
        assert "token" in run(*command, status=1, TENURE_TOKEN_FILE="invalid").split("Error: ")[-1]
    lost = threading.Event()
    with lock("app/lost", 3, on_lost=lost.set) as token:
        assert txn(ALWAYS, {"op": "set", "key": "app/lost", "value": "next holder"})
        assert not txn({"key": "app/lost", "revision": token}, {"op": "delete", "key": "app/report"})
        assert lost.wait(60), "the holder was not told"
    assert txn({"key": "app/lost", "value": "next holder"}), "a former holder released the lock"
    ignores_sigterm = "import lock, signal; signal.signal(signal.SIGTERM, signal.SIG_IGN); lock.terminate()"
    run(sys.executable, "-c", ignores_sigterm, status=143, PYTHONPATH=f"{EXAMPLES}/python")


def hold_lock(work: Callable[[], object]) -> None:
    with lock("app/lock") as token, open("holders", "a", buffering=1) as holders:
        holders.write(f"enter {token}\n")
        work()
        assert txn({"key": "app/lock", "revision": token}), "the lock was lost"
        holders.write(f"leave {token}\n")


def add_until(stop: threading.Event) -> int:
    count = 0
    while not stop.wait(0.1):
        count += 1
        assert int(run("./add", "app/count", "1")) == count, "an addition was lost or repeated"
        assert txn(ALWAYS, *({"op": "add", "key": key, "amount": 1} for key in ("app/left", "app/right")))
    return count


def check_leader_crash() -> None:
    """Python holds the lock through a token rotation, the crash and beyond its TTL, while other holders wait."""
    script = 'for event in enter leave; do echo "$event $TENURE_FENCING_TOKEN" >> holders; sleep 0.5; done'
    stop = threading.Event()
    with ThreadPoolExecutor(5) as pool:
        added = pool.submit(add_until, stop)
        waiters: list[Callable[[], object]] = []

        def crash() -> None:
            assert txn(ALWAYS, {"op": "set", "key": "app/timer", "value": "", "ttlMillis": 15000})
            rotate_token()
            waiters.append(pool.submit(run, *KV, "lock", "--timeout=60s", "app/lock", "--", "sh", "-c", script).result)
            waiters.extend(pool.submit(hold_lock, lambda: request("/whoami")).result for _ in range(2))
            wait_until("the counter exists", lambda: txn({"key": "app/count", "exists": True}))
            wait_until("the counter is in use", lambda: int(request("/keys/app/count")["value"]) >= 5)
            os.kill(int(LEADER_PID), signal.SIGKILL)
            wait_until("one TTL has passed", lambda: txn({"key": "app/timer", "exists": False}))

        try:
            hold_lock(crash)
        finally:
            stop.set()
        for wait in waiters:
            wait()
    assert int(request("/keys/app/count")["value"]) == added.result() > 5, "an addition was lost or repeated"
    assert int(request("/keys/app/left")["value"]) == added.result(), "a transaction was lost or repeated"
    tokens = sorted({int(line.split()[1]) for line in lines("holders")})
    assert len(tokens) == 4, tokens
    assert lines("holders") == [f"{event} {token}" for token in tokens for event in ("enter", "leave")], "overlap"
    print(f"ok Go: {added.result()} additions were applied once each")
    print(f"ok Python: the holders had the fencing tokens {tokens}")


def check_watcher() -> None:
    def equals_store() -> bool:
        page = request("/keys?prefix=app/")
        stored = page["keys"]
        while page.get("next"):
            page = request(page["next"])
            stored += page["keys"]
        return sorted(json.loads(lines("states")[-1]), key=str) == sorted(stored, key=str)

    wait_until("the watcher's state equals the store", equals_store)
    for line in lines("states"):
        state = {entry.get("key", ""): entry.get("value") for entry in json.loads(line)}
        assert sum(key.startswith("app/seed/") for key in state) == SEEDED_KEYS, "a partial listing"
        assert state.get("app/left") == state.get("app/right"), "a partial transaction"
    print(f"ok JavaScript: {len(lines('states'))} states were complete, and the last one equals the store")


def main() -> None:
    seeds = [{"op": "set", "key": f"app/seed/{i}", "value": "é: \n\n\u2028"} for i in range(SEEDED_KEYS)]
    assert txn(ALWAYS, *seeds[:1000])
    assert txn(ALWAYS, *seeds[1000:], {"op": "set", "keyBase64": "YXBwL/8=", "valueBase64": "/w=="})
    with open("states", "w") as states, subprocess.Popen(WATCH, stdout=states) as watcher:
        try:
            wait_until("the watcher has listed the keys", lambda: lines("states"))
            check_lost_responses()
            check_sessions()
            check_refusals()
            check_abandoned_claim()
            check_lost_locks()
            check_leader_crash()
            check_watcher()
        finally:
            watcher.kill()


if __name__ == "__main__":
    main()
