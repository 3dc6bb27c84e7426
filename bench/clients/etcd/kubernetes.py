"""Checks that kube-apiserver writes and watches through a kill -9 of the leader. There is no kubelet.

It has only the rights that docs/etcd.md names. Version 1.25 speaks only TLS 1.2.
"""
import json
import re
import secrets
import signal
import ssl
from http.client import HTTPResponse
from pathlib import Path
from typing import Any
from urllib.error import HTTPError
from urllib.request import Request, urlopen

from cluster import KV, SERVER, Cluster, Program, installed, run, wait_until

MAPS = "/api/v1/namespaces/kube-system/configmaps"
TOKEN = secrets.token_hex()


def request(path: str, body: object = None) -> HTTPResponse:
    headers = {"Authorization": "Bearer " + TOKEN, "Content-Type": "application/json"}
    sent = Request("https://127.0.0.1:6443" + path, json.dumps(body).encode() if body else None, headers)
    response: HTTPResponse = urlopen(sent, timeout=60, context=ssl.create_default_context(cafile="api.pem"))
    return response


def start_server(program: str, urls: list[str], ca: str, certificate: str) -> Program:
    run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=check", "-keyout", "api.key",
        "-addext", "subjectAltName=IP:127.0.0.1", "-out", "api.pem")
    Path("tokens.csv").write_text(f"{TOKEN},admin,admin,system:masters\n")
    server = Program(Path(program).parents[1].name, [
        program, "--etcd-servers=" + ",".join(urls), "--etcd-cafile=" + ca, "--etcd-certfile=" + certificate,
        f"--etcd-keyfile={Path(certificate).with_suffix('.key')}", "--etcd-compaction-interval=2s",
        "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none",
        "--service-cluster-ip-range=10.96.0.0/24", "--tls-cert-file=api.pem", "--tls-private-key-file=api.key",
        "--token-auth-file=tokens.csv", "--service-account-key-file=api.key",
        "--service-account-signing-key-file=api.key", "--service-account-issuer=check"])

    def is_ready() -> bool:
        server.require_alive()
        try:
            return request("/readyz").status == 200
        except OSError:
            return False
    wait_until("kube-apiserver is ready", is_ready, 180)
    return server


def create(name: str) -> None:
    """A write that was in flight at the killed node has an unknown outcome."""
    config_map = {"metadata": {"name": name, "labels": {"check": "yes"}}}
    try:
        request(MAPS, config_map).read()
    except HTTPError:
        try:
            request(MAPS, config_map).read()
        except HTTPError as error:
            assert error.code == 409, error.read()


def identify(item: dict[str, Any]) -> tuple[int, str]:
    return int(item["metadata"]["resourceVersion"]), item["metadata"]["name"]


def check_version(cluster: Cluster, program: str) -> None:
    server = start_server(program, cluster.urls, "certs/ca.pem", "certs/user-kube.pem")
    wait_until("a compaction is refused", lambda: re.search(r"(?i)compact.*permission denied", server.log()))
    ours = MAPS + "?labelSelector=check"
    since = json.load(request(ours))["metadata"]["resourceVersion"]
    names = [f"map-{number}" for number in range(90)]
    with request(f"{ours}&watch=1&resourceVersion={since}") as watch:
        slowest = cluster.write_through_failover(names, create)
        events = [json.loads(watch.readline()) for _ in names]
    stored = sorted(map(identify, json.load(request(ours))["items"]))
    assert [name for _, name in stored] == names, stored
    assert [identify(event["object"]) for event in events] == stored, events
    print(f"ok kube-apiserver {json.load(request('/version'))['gitVersion']}: its compactions were refused, one watch"
          f" had each of {len(names)} writes once, and the slowest write took {slowest:.1f} s")
    server.stop(signal.SIGKILL)


def check() -> None:
    cluster = Cluster(is_secured=True)
    run(*KV, "user", "add", "kube", "--write=/registry/", "--write=compact_rev_key")
    run(*SERVER, "certs", "--out=certs", "--user=kube")
    for program in installed("kubernetes-server", "kube-apiserver"):
        check_version(cluster, program)
        run(*KV, "delete-prefix", "/registry/")
