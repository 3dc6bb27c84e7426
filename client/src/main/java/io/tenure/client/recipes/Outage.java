package io.tenure.client.recipes;

import io.tenure.client.TenureClient;
import java.time.Duration;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * Remembers that a deletion of one client's recipes has just timed out, so that a service that stops during an outage
 * waits for that timeout once, and not for each recipe. It is thread-safe.
 */
final class Outage {
    private static final Map<TenureClient, Outage> BY_CLIENT = new WeakHashMap<>();

    private final long timeoutNanos;
    private volatile long assumedUntilNanos = System.nanoTime();

    private Outage(Duration timeout) {
        timeoutNanos = timeout.toNanos();
    }

    /** All KeepAlives of a client share the result, because a service may have one for each TTL. */
    static synchronized Outage of(TenureClient client) {
        return BY_CLIENT.computeIfAbsent(client, key -> new Outage(key.options().timeout()));
    }

    /** A quick failure is a response, and so does not count. The assumption lasts until a retry has its result. */
    void onFailure(long sentNanos) {
        long now = System.nanoTime();
        if (now - sentNanos > timeoutNanos / 2) {
            assumedUntilNanos = now + timeoutNanos + KeepAlive.BRIEFLY.toNanos();
        }
    }

    void onSuccess() {
        assumedUntilNanos = System.nanoTime();
    }

    boolean isAssumed() {
        return assumedUntilNanos - System.nanoTime() > 0;
    }
}
