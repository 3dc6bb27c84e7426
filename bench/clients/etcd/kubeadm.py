"""Checks that kubeadm accepts three nodes as its external etcd, and that kube-apiserver writes with its certificate.

The nodes keep the certificates that kubeadm issues for etcd, as docs/etcd.md says. Only loopback exists here.
"""
import json
import os
import re
import subprocess
from pathlib import Path

import kubernetes
from cluster import KV, NODES, SERVER, Program, installed, run, wait_until
from manual import block_with, type_in

HOST = "127.0.0.1"
URLS = [f"https://{HOST}:{2379 + node}" for node in NODES]
CA, CLIENT = "pki/etcd/ca.crt", "pki/apiserver-etcd-client"


def kubeadm(etcd: object, *arguments: str) -> subprocess.CompletedProcess[str]:
    """It finds no container runtime, and no program such as modprobe or systemctl, so it changes only this folder."""
    here = Path.cwd()
    program = installed("kubernetes-server", "kubeadm")[-1]
    environment = {"PATH": str(here / "absent"), "HOME": str(here), "KUBEADM_INIT_DRYRUN_DIR": str(here / "dry-run")}
    version = run(program, "version", "--output=short", env=environment).strip()
    node = {"name": "localhost", "criSocket": f"unix://{here}/absent.sock", "imagePullPolicy": "Never"}
    documents: list[dict[str, object]] = [
        # kubeadm never connects to this address, but would look for a default route without it.
        {"kind": "InitConfiguration", "nodeRegistration": node, "localAPIEndpoint": {"advertiseAddress": "192.0.2.1"}},
        {"kind": "ClusterConfiguration", "kubernetesVersion": re.split("[-+]", version)[0],
         "certificatesDir": str(here / "pki"), "etcd": etcd}]
    Path("kubeadm.yaml").write_text(
        "\n---\n".join(json.dumps({"apiVersion": "kubeadm.k8s.io/v1beta4", **each}) for each in documents))
    return subprocess.run([program, "init", "phase", *arguments, "--config=kubeadm.yaml"], env=environment,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=180)


def issue_certificates() -> None:
    for name in ["etcd-ca", "etcd-server", "etcd-healthcheck-client", "apiserver-etcd-client"]:
        result = kubeadm({"local": {}}, "certs", name)
        assert result.returncode == 0, result.stdout
    run(*SERVER, "certs", "--out=certs", "--realm=check", "--nodes=" + HOST)


def start_nodes() -> None:
    members = [dict(id=node, peer=f"{HOST}:{7100 + node}", client=f"{HOST}:{7200 + node}") for node in NODES]
    security = dict(ca="certs/ca.pem", certificate=f"certs/{HOST}.pem", key=f"certs/{HOST}.key", etcdCa=CA,
                    etcdCertificate="pki/etcd/server.crt", etcdKey="pki/etcd/server.key", etcdUser="etcd")
    for node in NODES:
        Path(f"node{node}.yaml").write_text(json.dumps(dict(
            nodeId=node, clusterId="check", dataDir=f"disk{node}", profile=os.environ["CHECK_PROFILE"],
            etcd=dict(port=2379 + node), members=members, security=security)))
        Program(f"node{node}", [*SERVER, "--conf", f"node{node}.yaml"])
    os.environ.update(TENURE_CLUSTER=",".join(str(member["client"]) for member in members),
                      TENURE_CA="certs/ca.pem", TENURE_CERT="certs/root.pem", TENURE_KEY="certs/root.key")
    run(*KV, "init", "--timeout=90s")


def all_probes_say(pattern: str) -> bool:
    command = ["etcdctl", "endpoint", "health", "--endpoints=" + ",".join(URLS), "--cacert=" + CA,
               "--cert=pki/etcd/healthcheck-client.crt", "--key=pki/etcd/healthcheck-client.key"]
    result = subprocess.run(command, capture_output=True, text=True)
    return len(re.findall(pattern, result.stdout + result.stderr)) == len(URLS)


def check_preflight() -> None:
    """The first run names what this machine lacks, such as a kubelet. Only that is then ignored."""
    external = {"external": {"endpoints": URLS, "caFile": os.path.abspath(CA),
                             "certFile": os.path.abspath(CLIENT + ".crt"), "keyFile": os.path.abspath(CLIENT + ".key")}}
    strict = kubeadm(external, "preflight", "--dry-run")
    assert "ExternalEtcd" not in strict.stdout, strict.stdout
    ignored = sorted(set(re.findall(r"\[ERROR (\S+)]", strict.stdout)))
    result = kubeadm(external, "preflight", "--dry-run", "--v=1", "--ignore-preflight-errors=" + ",".join(ignored))
    assert result.returncode == 0 and "validating the external etcd version" in result.stdout, result.stdout
    print(f"ok kubeadm's preflight accepted {len(URLS)} nodes, with these checks of the machine ignored: {ignored}")


def check() -> None:
    issue_certificates()
    start_nodes()
    wait_until("the probe asks for the user", lambda: all_probes_say("is unhealthy.*security.etcdUser"))
    type_in(block_with("kv user add etcd", "etcd.md").strip() + " --timeout=90s")
    wait_until("the probe passes", lambda: all_probes_say("is healthy"))
    check_preflight()

    kubernetes.start_server(installed("kubernetes-server", "kube-apiserver")[-1], URLS, CA, CLIENT + ".crt")
    kubernetes.create("written")
    stored = run(*KV, "scan", "/registry/configmaps/", "--keys-only", "--timeout=90s")
    assert "/registry/configmaps/kube-system/written" in stored, stored
    print("ok kube-apiserver wrote with kubeadm's certificate, which has no user of its own")
