"""Runs redis-py with default settings, as a plain and a cluster client at once.

Each client holds a Lock through the failover. bench/clients/redis.sh describes the steps and the arguments.
"""
import itertools
import pathlib
import sys
import time
import traceback
from concurrent.futures import ThreadPoolExecutor

import redis
import redis.cluster

HOST = "127.0.0.1"
ROUNDS = 20
folder = pathlib.Path(sys.argv[1])
library, plain_port, *cluster_ports = sys.argv[2:]


def expect(what, expected, got):
    if expected != got:
        raise AssertionError(f"{what}: expected {expected!r}, got {got!r}")


def connect(mode):
    if mode == "plain":
        return redis.Redis(HOST, int(plain_port))
    return redis.RedisCluster(startup_nodes=[redis.cluster.ClusterNode(HOST, int(port)) for port in cluster_ports])


def usual_work(client, key):
    expect("pipeline", [True, 2, b"2"], client.pipeline().set(key, 1).incr(key).get(key).execute())
    expect("SCAN", [key.encode()], list(client.scan_iter(match=key + "*", count=1000)))
    lock = client.lock(key + ":lock", timeout=100)
    expect("acquire", True, lock.acquire(blocking=False))
    finish_with(client, lock)


def finish_with(client, lock):
    expect("acquire by another", False, client.lock(lock.name).acquire(blocking=False))
    lock.extend(1000)
    expect("extended", True, client.ttl(lock.name) > 1000)
    lock.extend(1000)
    expect("extended by a sum", True, client.ttl(lock.name) > 2000)
    lock.extend(900, replace_ttl=True)
    expect("given a new TTL", True, 800 < client.ttl(lock.name) <= 900)
    lock.reacquire()
    expect("reacquired", True, 0 < client.ttl(lock.name) <= lock.timeout)
    lock.release()
    expect("released", False, lock.locked())


def work(name, mode):
    client = connect(mode)
    written = []
    rounds = itertools.count()
    count = {"acknowledged": 0, "unknown": 0, "refused": 0, "anew": 0}

    def on_error(error):
        nonlocal client
        traceback.print_exc()
        # Version 4.3 does not recover from a lost master ("cannot pickle '_thread.lock' object"), so it needs a new
        # client.
        if isinstance(error, redis.exceptions.RedisClusterException):
            client = held.redis = connect(mode)
            count["anew"] += 1

    def write_round():
        number = next(rounds)
        try:
            client.incr(f"{name}:counter")
            count["acknowledged"] += 1
        except (redis.RedisError, redis.exceptions.RedisClusterException) as error:
            on_error(error)
            not_done = str(error).startswith(("CLUSTERDOWN", "TRYAGAIN"))
            count["refused" if not_done else "unknown"] += 1
        try:
            client.set(f"{name}:{number}", number)
            written.append(number)
        except (redis.RedisError, redis.exceptions.RedisClusterException) as error:
            on_error(error)
        time.sleep(0.025)

    def write_rounds():
        enough = len(written) + ROUNDS
        while len(written) < enough:
            write_round()

    usual_work(client, f"{name}:before")
    held = client.lock(f"{name}:held", timeout=600)
    expect("acquire", True, held.acquire(blocking=False))
    write_rounds()
    (folder / f"{name}.ready").mkdir()
    while not (folder / "failed-over").exists():
        write_round()
    write_rounds()
    finish_with(client, held)
    usual_work(client, f"{name}:after")
    for number in written:
        expect("acknowledged SET", b"%d" % number, client.get(f"{name}:{number}"))
    counter = int(client.get(f"{name}:counter"))
    counts = (
        "counter {0} of {acknowledged} acknowledged and {unknown} unknown; {refused} refused; all {1} acknowledged SETs read back"
    ).format(counter, len(written), **count)
    doubled = counter - count["acknowledged"] - count["unknown"]
    expect(counts, True, counter >= count["acknowledged"] and doubled <= (mode == "cluster"))
    if doubled > 0:
        counts += "; the client sent one INCR twice"
    if count["anew"]:
        counts += "; the client had to be made anew"
    return counts + "; its Lock held"


def run(mode):
    name = f"{library}-{mode}"
    title = f"redis-py {redis.__version__}, {mode}"
    try:
        print(f"ok {title}: {work(name, mode)}\n", end="", flush=True)
        return True
    except Exception as error:
        print(f"FAILED {title}: {error!r}\n", end="", flush=True)
        traceback.print_exc()
        return False
    finally:
        (folder / f"{name}.ready").mkdir(exist_ok=True)


with ThreadPoolExecutor() as threads:
    sys.exit(0 if all(list(threads.map(run, ["plain", "cluster"]))) else 1)
