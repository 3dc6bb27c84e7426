"""Runs the check that its argument names. bench/clients/etcd.sh gives it a directory and namespaces of its own."""
import signal
import sys
from collections.abc import Callable
from functools import partial

import applications
import kubeadm
import kubernetes
import libraries
import mirror
import moving
import patroni
import routing
from cluster import cleanup, run

CHECKS: dict[str, Callable[[], None]] = {
    **{library: partial(libraries.check, [library]) for library in libraries.COMMANDS},
    "secured": partial(libraries.check, list(libraries.COMMANDS), is_secured=True),
    "routing": routing.check,
    "locks": routing.check_locks,
    "stall": routing.check_stalled_disk,
    "patroni": patroni.check,
    "kubernetes": kubernetes.check,
    "kubeadm": kubeadm.check,
    "seaweedfs": applications.check_seaweedfs,
    "vault": applications.check_vault,
    "moving": moving.check,
    "mirror": mirror.check,
}

if __name__ == "__main__":
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(2))
    run("ip", "link", "set", "lo", "up")
    with cleanup:
        CHECKS[sys.argv[1]]()
