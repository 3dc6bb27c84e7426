"""The jobs of django-redis, Celery and Traefik.

bench/clients/redis-libraries.sh passes the library, a directory and two ports.
"""
import http.client
import pathlib
import signal
import socket
import subprocess
import sys
import threading
import time
import uuid

import redis

library, directory, *ports = sys.argv[1:]
directory = pathlib.Path(directory)
urls = [f"redis://127.0.0.1:{port}/0" for port in ports]


def through_failover(one_round):
    """Repeats a round before, during and after the failover. Returns how many succeeded, and how many got an error from
    a node.
    """
    counts = [0, 0]

    def run_until(is_done):
        while not is_done():
            try:
                one_round()
                counts[0] += 1
            except redis.RedisError as error:
                counts[1] += 1
                print(repr(error), file=sys.stderr)
            time.sleep(0.02)

    run_until(lambda: counts[0] >= 10)
    (directory / f"{library}.ready").touch()
    run_until((directory / "failed-over").exists)
    enough = counts[0] + 10
    run_until(lambda: counts[0] >= enough)
    return counts


def django_redis():
    from django.conf import settings
    settings.configure(CACHES={name: {"BACKEND": "django_redis.cache.RedisCache", "LOCATION": url, "TIMEOUT": 3600}
                               for name, url in zip(("default", "other"), urls)})
    from django.core.cache import cache, caches
    many = {f"many{number}": number for number in range(1500)}
    cache.set_many(many)
    cache.set("count", 0)
    both = threading.Barrier(2)
    totals = []

    def count(name):
        both.wait()
        totals.append(through_failover(lambda: caches[name].incr("count")))

    threads = [threading.Thread(target=count, args=(name,)) for name in ("default", "other")]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    acknowledged, unknown = map(sum, zip(*totals))
    report = f"counted {cache.get('count')} of {acknowledged} acknowledged and {unknown} unknown"
    assert acknowledged <= cache.get("count") <= acknowledged + unknown, report
    assert caches["other"].get_many(many) == many
    return f"{report}; read back {len(many)} keys"


def celery():
    """One side stores results as a worker does. The other waits for each, which it learns of by a publication."""
    from celery import Celery
    worker, caller = (Celery(broker="memory://", backend=url) for url in urls)

    def store(task):
        time.sleep(0.05)
        while True:
            try:
                return worker.backend.store_result(task, task, "SUCCESS")
            except redis.RedisError as error:
                print(repr(error), file=sys.stderr)

    def one_round():
        task = str(uuid.uuid4())
        result = caller.AsyncResult(task)
        caller.backend.result_consumer.consume_from(task)
        threading.Thread(target=store, args=(task,), daemon=True).start()
        assert result.get(timeout=30) == task

    received, errors = through_failover(one_round)
    return f"received {received} results, and waited in vain for none; {errors} errors"


def traefik():
    """Adds and deletes a route to Traefik's own ping service, and waits until Traefik follows."""
    store = redis.Redis.from_url(urls[0])
    with socket.create_server(("127.0.0.1", 0)) as unused:
        web_port = unused.getsockname()[1]
    route = {"traefik/http/routers/job/rule": "Path(`/job`)", "traefik/http/routers/job/service": "ping@internal"}
    store.set("traefik/http/middlewares/unused/stripPrefix/prefixes/0", "/unused")
    process = subprocess.Popen(
        ["traefik", "--global.checkNewVersion=false", "--global.sendAnonymousUsage=false", "--ping.manualRouting=true",
         "--ping.entryPoint=web", f"--entryPoints.web.address=127.0.0.1:{web_port}",
         f"--providers.redis.endpoints=127.0.0.1:{ports[1]}", "--providers.providersThrottleDuration=50ms"], stdout=sys.stderr)

    def status():
        connection = http.client.HTTPConnection("127.0.0.1", web_port, timeout=5)
        try:
            connection.request("GET", "/job")
            return connection.getresponse().status
        except ConnectionError:
            return None
        finally:
            connection.close()

    def await_status(wanted):
        deadline = time.monotonic() + 40
        while status() != wanted:
            assert time.monotonic() < deadline, f"Traefik does not respond with {wanted}"
            time.sleep(0.05)

    def one_round():
        store.mset(route)
        await_status(200)
        store.delete(*route)
        await_status(404)

    try:
        followed, errors = through_failover(one_round)
    finally:
        process.kill()
    return f"added and deleted a route {followed} times; {errors} errors"


signal.signal(signal.SIGTERM, lambda *_: sys.exit("the job was stopped"))
print({"django-redis": django_redis, "celery": celery, "traefik": traefik}[library]())
