"""Moves Patroni and kube-apiserver from a secured etcd by snapshot, and back, as docs/moving.md says.

The node gets etcd's address and certificate, so the clients change nothing but a password.
"""
import json
import os
import re
import shutil
import signal
import subprocess
from pathlib import Path
from textwrap import dedent
from typing import Any

import kubernetes
from cluster import SERVER, Program, installed, run, wait_until
from manual import block_with, keys, type_in
from patroni import Database

HOST = "127.0.0.1"
ADDRESSES, URLS = [f"{HOST}:2379"], [f"https://{HOST}:2379"]
ETCDCTL = ["etcdctl", "--endpoints", URLS[0]]
KUBE = "kube-apiserver-etcd-client"


def issue(name: str, subject: str, *extensions: str) -> None:
    signer = [] if name == "ca" else ["-CA", "etcd/ca.crt", "-CAkey", "etcd/ca.key", "-addext=basicConstraints=CA:no"]
    run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", subject, "-keyout", f"etcd/{name}.key",
        "-out", f"etcd/{name}.crt", *signer, *(f"-addext={each}" for each in extensions))


def issue_old_certificates() -> None:
    Path("etcd").mkdir()
    issue("ca", "/CN=etcd-ca")
    issue("server", "/CN=etcd", f"subjectAltName=IP:{HOST}", "extendedKeyUsage=serverAuth,clientAuth")
    issue("root", "/CN=root", "extendedKeyUsage=clientAuth")
    issue("kube", f"/O=system:masters/CN={KUBE}", "extendedKeyUsage=clientAuth")
    issue("patroni", "/O=patroni", "extendedKeyUsage=clientAuth")  # etcd's JSON gateway refuses a common name.
    shutil.chown("etcd/patroni.key", "postgres")


def await_server() -> None:
    wait_until("the port serves", lambda: subprocess.run([*ETCDCTL, "get", "any"], capture_output=True).returncode == 0)


def start_etcd(directory: str) -> Program:
    os.environ.update(ETCDCTL_CACERT="etcd/ca.crt", ETCDCTL_CERT="etcd/root.crt", ETCDCTL_KEY="etcd/root.key")
    etcd = Program(directory, [
        "etcd", "--data-dir=" + directory,
        "--listen-client-urls=" + URLS[0], "--advertise-client-urls=" + URLS[0], "--client-cert-auth",
        "--trusted-ca-file=etcd/ca.crt", "--cert-file=etcd/server.crt", "--key-file=etcd/server.key"])
    await_server()
    for command in [
            "user add root --no-password", "user grant-role root root", "user add patroni:old", "role add patroni",
            "role grant-permission patroni --prefix readwrite /service/", "user grant-role patroni patroni",
            f"user add {KUBE} --no-password", "role add kube", "role grant-permission kube readwrite compact_rev_key",
            "role grant-permission kube --prefix readwrite /registry/", f"user grant-role {KUBE} kube", "auth enable"]:
        run(*ETCDCTL, *command.split())
    return etcd


def patroni_login(password: str) -> dict[str, str]:
    files = {"cacert": "etcd/ca.crt", "cert": "etcd/patroni.crt", "key": "etcd/patroni.key"}
    return {"protocol": "https", "username": "patroni", "password": password,
            **{setting: os.path.abspath(file) for setting, file in files.items()}}


def start_kube_apiserver() -> Program:
    oldest = installed("kubernetes-server", "kube-apiserver")[0]
    return kubernetes.start_server(oldest, URLS, "etcd/ca.crt", "etcd/kube.crt")


def config_maps() -> list[tuple[int, str]]:
    listed = json.load(kubernetes.request(kubernetes.MAPS + "?labelSelector=check"))
    return sorted(map(kubernetes.identify, listed["items"]))


def prepare_node() -> None:
    type_in(block_with("tenure certs").replace("db0", HOST))
    settings = dedent(block_with("nodeId")) + block_with("etcdCertificate", "etcd.md")
    Path("tenure.yaml").write_text(settings.replace("db0", HOST))


def require_kept(before: dict[str, Any]) -> None:
    after = keys(URLS, "/")
    lasting = {key: each for key, each in before.items() if "lease" not in each}
    assert lasting.items() <= after.items() <= before.items(), "keys have changed"
    assert "lease" in after["/service/db/leader"], "the leader has lost its lease"
    print(f"ok {len(after)} keys kept their values, revisions and leases")


def replace(etcd: Program) -> tuple[Program, list[str]]:
    """Returns the node, and what the restore has printed."""
    before = keys(URLS, "/")
    restored = type_in(block_with("snapshot save"), FROM=URLS[0])
    etcd.stop()
    node = Program("node", [*SERVER, "--conf", "tenure.yaml"])
    os.environ.update(ETCDCTL_CERT="certs/root.pem", ETCDCTL_KEY="certs/root.key")
    await_server()
    require_kept(before)
    return node, restored


def go_back(node: Program) -> None:
    before = keys(URLS, "/")
    converted = type_in(block_with("TENURE_CERT").replace("db0", HOST) + block_with("tenure to-etcd"))
    assert f"  the users {KUBE}, patroni" in "\n".join(converted), converted
    node.stop()
    type_in(block_with("etcdutl snapshot restore"))
    start_etcd("back.etcd")
    require_kept(before)


def create_users(restored: list[str]) -> str:
    """Returns Patroni's new password."""
    commands = [line for line in restored if line.startswith("  kv user ")]
    tokens = type_in("\n".join([block_with("TENURE_CERT").replace("db0", HOST), *commands]))
    by_command = zip(commands, re.findall(r"tenure_[0-9a-f]+", "\n".join(tokens)), strict=True)
    return next(str(token) for command, token in by_command if "patroni" in command)


def stop_clients(database: Database, api_server: Program) -> list[tuple[int, str]]:
    """Returns the objects of kube-apiserver."""
    maps = config_maps()
    type_in(block_with("patronictl pause"))
    database.stop_patroni()
    api_server.stop(signal.SIGKILL)
    return maps


def start_clients(database: Database, password: str, maps: list[tuple[int, str]], store: str) -> Program:
    """Returns kube-apiserver."""
    database.start(ADDRESSES, patroni_login(password))
    type_in(block_with("patronictl resume"))
    database.require_no_failover(keys(URLS, "/service/"))
    print(f"ok Patroni moved to {store} with its old certificate, and one SQL session wrote throughout")

    api_server = start_kube_apiserver()
    assert config_maps() == maps and len(maps) >= 20, maps
    later = "in-" + store.lower()
    kubernetes.create(later)
    assert config_maps()[-1][1] == later, "the resourceVersion has fallen"
    print(f"ok kube-apiserver moved to {store} with its old certificate, and {len(maps)} objects kept their"
          " resourceVersion")
    return api_server


def check() -> None:
    issue_old_certificates()
    etcd = start_etcd("first.etcd")
    api_server = start_kube_apiserver()
    for number in range(20):
        kubernetes.create(f"map-{number}")
    database = Database(ADDRESSES, patroni_login("old"))
    prepare_node()

    maps = stop_clients(database, api_server)
    node, restored = replace(etcd)
    api_server = start_clients(database, create_users(restored), maps, "Tenure")

    maps = stop_clients(database, api_server)
    go_back(node)
    start_clients(database, "old", maps, "etcd")
