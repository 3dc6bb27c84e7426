"""Checks that SeaweedFS and Vault store and read their data through a kill -9 of the leader."""
import json
import os
from pathlib import Path
from typing import Any
from urllib.request import Request, urlopen

from cluster import HOSTS, Cluster, Program, installed, run, wait_until

NAMES = [f"item-{number}" for number in range(90)]


def call(url: str, body: object = None, token: str = "") -> Any:
    """Puts the body, or gets the URL. Returns None after a failure."""
    headers = {"X-Vault-Token": token} if token else {}
    sent = Request(url, json.dumps(body).encode(), headers, method="PUT") if body else Request(url, None, headers)
    try:
        with urlopen(sent, timeout=60) as response:
            return json.loads(response.read() or "true")
    except OSError:
        return None


def await_call(server: Program, url: str, body: object = None, token: str = "") -> Any:
    def attempt() -> Any:
        server.require_alive()
        return call(url, body, token)
    return wait_until(f"{server.name} serves {url}", attempt)


def put(url: str, body: object, token: str = "") -> None:
    """A write that was in flight at the killed node may fail, but not its retry."""
    assert call(url, body, token) or call(url, body, token), f"{url} has failed twice"


def require_stored(prefix: str) -> None:
    stored = run("etcdctl", "get", "--prefix", prefix, "--keys-only", errors="replace").split()
    assert all(any(key.endswith(name) for key in stored) for name in NAMES), stored


def check_seaweedfs() -> None:
    cluster = Cluster()
    weed, filer = installed("seaweedfs", "weed")[0], "http://127.0.0.1:8888/files/"
    Path("filer.toml").write_text(f'[etcd]\nenabled = true\nservers = "{",".join(f"{h}:2379" for h in HOSTS)}"\n'
                                  'key_prefix = "seaweedfs."\n')
    server = Program("weed", [weed, "server", "-filer", "-ip=127.0.0.1", "-dir=.", "-filer.localSocket=filer.sock",
                              "-master.telemetry=false"])
    await_call(server, filer + "first", "ready")
    slowest = cluster.write_through_failover(NAMES, lambda name: put(filer + name, name))
    require_stored("seaweedfs./files")
    assert [call(filer + name) for name in NAMES] == NAMES
    print(f"ok SeaweedFS: {len(NAMES)} files were stored and read, and the slowest write took {slowest:.1f} s")


def start_vault(cluster: Cluster, port: int) -> tuple[Program, str]:
    address = f"127.0.0.1:{port}"
    Path(f"vault{port}.json").write_text(json.dumps({
        "storage": {"etcd": {"address": ",".join(cluster.urls), "ha_enabled": "true"}},
        "listener": {"tcp": {"address": address, "tls_disable": True}}, "api_addr": "http://" + address,
        "telemetry": {"prometheus_retention_time": "0s", "usage_gauge_period": "none"}, "disable_mlock": True}))
    command = [installed("vault", "vault")[0], "server", f"-config=vault{port}.json"]
    server = Program(f"vault{port}", command, env=os.environ | {"CHECKPOINT_DISABLE": "1"})
    await_call(server, f"http://{address}/v1/sys/seal-status")
    return server, f"http://{address}/v1/"


def check_vault() -> None:
    """The standby has cached nothing, so it reads every secret from the cluster when it takes over."""
    cluster = Cluster()
    (active, first), (standby, second) = start_vault(cluster, 8200), start_vault(cluster, 8210)
    secrets = await_call(active, first + "sys/init", {"secret_shares": 1, "secret_threshold": 1})
    token, key = secrets["root_token"], {"key": secrets["keys"][0]}
    await_call(active, first + "sys/unseal", key)
    await_call(active, first + "sys/mounts/secret", {"type": "kv"}, token)
    await_call(standby, second + "sys/unseal", key)
    slowest = cluster.write_through_failover(NAMES, lambda name: put(f"{first}secret/{name}", {"is": name}, token))
    require_stored("/vault/logical/")
    assert "acquired lock" in active.log() and "acquired lock" not in standby.log(), "the active server has changed"
    active.stop()
    await_call(standby, second + "sys/health")
    assert [call(f"{second}secret/{name}", token=token)["data"]["is"] for name in NAMES] == NAMES
    print(f"ok Vault: the active server kept its lock, its successor read all {len(NAMES)} secrets, and the slowest"
          f" write took {slowest:.1f} s")
