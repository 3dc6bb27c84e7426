"""Checks that kube-apiserver writes and watches through a kill -9 of the leader. There is no kubelet."""
import json
import secrets
import ssl
import time
from http.client import HTTPResponse
from pathlib import Path
from typing import Any
from urllib.error import HTTPError
from urllib.request import Request, urlopen

from cluster import Cluster, Program, run, wait_until

MAPS = "/api/v1/namespaces/kube-system/configmaps"
TOKEN = secrets.token_hex()


def request(path: str, body: object = None) -> HTTPResponse:
    headers = {"Authorization": "Bearer " + TOKEN, "Content-Type": "application/json"}
    sent = Request("https://127.0.0.1:6443" + path, json.dumps(body).encode() if body else None, headers)
    response: HTTPResponse = urlopen(sent, timeout=60, context=ssl.create_default_context(cafile="api.pem"))
    return response


def start_server(cluster: Cluster) -> None:
    run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=check", "-keyout", "api.key",
        "-addext", "subjectAltName=IP:127.0.0.1", "-out", "api.pem")
    Path("tokens.csv").write_text(f"{TOKEN},admin,admin,system:masters\n")
    server = Program("kube-apiserver", [
        "kube-apiserver", "--etcd-servers=" + ",".join(cluster.urls), "--bind-address=127.0.0.1",
        "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.96.0.0/24",
        "--tls-cert-file=api.pem", "--tls-private-key-file=api.key", "--token-auth-file=tokens.csv",
        "--service-account-key-file=api.key", "--service-account-signing-key-file=api.key",
        "--service-account-issuer=check"])

    def is_ready() -> bool:
        server.require_alive()
        try:
            return request("/readyz").status == 200
        except OSError:
            return False
    wait_until("kube-apiserver is ready", is_ready, 180)


def create(name: str) -> float:
    """Returns how many seconds it took. A write that was in flight at the killed node has an unknown outcome."""
    began, config_map = time.monotonic(), {"metadata": {"name": name, "labels": {"check": "yes"}}}
    try:
        request(MAPS, config_map).read()
    except HTTPError:
        try:
            request(MAPS, config_map).read()
        except HTTPError as error:
            assert error.code == 409, error.read()
    return time.monotonic() - began


def identify(item: dict[str, Any]) -> tuple[int, str]:
    return int(item["metadata"]["resourceVersion"]), item["metadata"]["name"]


def check() -> None:
    cluster = Cluster()
    start_server(cluster)
    ours = MAPS + "?labelSelector=check"
    since = json.load(request(ours))["metadata"]["resourceVersion"]
    names = [f"map-{number}" for number in range(90)]
    with request(f"{ours}&watch=1&resourceVersion={since}") as watch:
        seconds = [create(name) for name in names[:30]]
        with cluster.killed(cluster.leader()):
            seconds += [create(name) for name in names[30:60]]
        cluster.await_all()
        seconds += [create(name) for name in names[60:]]
        events = [json.loads(watch.readline()) for _ in names]
    stored = sorted(map(identify, json.load(request(ours))["items"]))
    assert [name for _, name in stored] == names, stored
    assert [identify(event["object"]) for event in events] == stored, events
    print(f"ok kube-apiserver {json.load(request('/version'))['gitVersion']}: one watch had each of {len(names)} writes"
          f" once, and the slowest write took {max(seconds):.1f} s")
