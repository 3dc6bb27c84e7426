"""Holds python-etcd3's own kind of lock, and renews it for each line of its input. Its argument is a node's host."""
import sys

import etcd3  # type: ignore[import]

etcd = etcd3.client(sys.argv[1])
lock, rival = (etcd.lock("app/python", ttl=10) for _ in range(2))
assert lock.acquire(timeout=0)
print("acquired", flush=True)
for _ in sys.stdin:
    assert lock.refresh()[0].TTL == 10
assert lock.is_acquired() and not rival.acquire(timeout=0)
assert lock.release() and rival.acquire(timeout=0)
print(f"ok python-etcd3 {etcd3.__version__}: its class Lock")
