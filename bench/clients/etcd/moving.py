"""Moves Patroni and kube-apiserver from a secured etcd by snapshot, as docs/moving.md says.

The node gets etcd's address and certificate, so the clients change nothing but a password.
"""
import json
import os
import re
import shutil
import signal
import subprocess
import time
from pathlib import Path
from textwrap import dedent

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
    os.environ.update(ETCDCTL_CACERT="etcd/ca.crt", ETCDCTL_CERT="etcd/root.crt", ETCDCTL_KEY="etcd/root.key")


def await_server() -> None:
    wait_until("the port serves", lambda: subprocess.run([*ETCDCTL, "get", "any"], capture_output=True).returncode == 0)


def start_etcd() -> Program:
    etcd = Program("etcd", [
        "etcd", "--listen-client-urls=" + URLS[0], "--advertise-client-urls=" + URLS[0], "--client-cert-auth",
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


def replace(etcd: Program) -> list[str]:
    """Returns what the restore has printed."""
    before = keys(URLS, "/")
    restored = type_in(block_with("snapshot save"), FROM=URLS[0])
    etcd.stop()
    Program("node", [*SERVER, "--conf", "tenure.yaml"])
    os.environ.update(ETCDCTL_CERT="certs/root.pem", ETCDCTL_KEY="certs/root.key")
    await_server()
    after = keys(URLS, "/")
    lasting = {key: each for key, each in before.items() if "lease" not in each}
    assert lasting.items() <= after.items() <= before.items(), "keys have changed"
    assert "/service/db/leader" in after, "the leader has lost its key"
    print(f"ok {len(after)} keys kept their values, revisions and leases")
    return restored


def create_users(restored: list[str]) -> str:
    """Returns Patroni's new password."""
    commands = [line for line in restored if line.startswith("  kv user ")]
    tokens = type_in("\n".join([block_with("TENURE_CERT").replace("db0", HOST), *commands]))
    by_command = zip(commands, re.findall(r"tenure_[0-9a-f]+", "\n".join(tokens)), strict=True)
    return next(str(token) for command, token in by_command if "patroni" in command)


def check() -> None:
    issue_old_certificates()
    etcd = start_etcd()
    api_server = start_kube_apiserver()
    for number in range(20):
        kubernetes.create(f"map-{number}")
    maps = config_maps()
    database = Database(ADDRESSES, patroni_login("old"))
    prepare_node()

    type_in(block_with("patronictl pause"))
    began = time.monotonic()
    database.stop_patroni()
    api_server.stop(signal.SIGKILL)
    password = create_users(replace(etcd))
    database.start(ADDRESSES, patroni_login(password))
    type_in(block_with("patronictl resume"))
    database.require_no_failover(keys(URLS, "/service/"))
    print(f"ok Patroni moved in {time.monotonic() - began:.0f} s with its old certificate, and one SQL session wrote"
          " throughout")

    start_kube_apiserver()
    assert config_maps() == maps and len(maps) == 20, maps
    kubernetes.create("later")
    assert config_maps()[-1][1] == "later", "the resourceVersion has fallen"
    print(f"ok kube-apiserver logged in with its old certificate, and {len(maps)} objects kept their resourceVersion")
