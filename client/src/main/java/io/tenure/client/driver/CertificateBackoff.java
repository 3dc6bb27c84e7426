package io.tenure.client.driver;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * The pauses of background work between failed certificate checks. They grow to ten seconds, because each attempt costs
 * every node a handshake, and an expired certificate shuts out all clients at once. It is thread-safe.
 */
public final class CertificateBackoff {
    private static final long FIRST_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private long boundNanos;

    public CertificateBackoff() {}

    /** Returns whether a check has failed since the last success, so that its cause was reported already. */
    public synchronized boolean isFailing() {
        return boundNanos > 0;
    }

    /** Records a failed check, and returns the pause before the next attempt. */
    public synchronized long nextPauseNanos() {
        boundNanos = Math.min(NANOS_MAX, Math.max(FIRST_NANOS, 2 * boundNanos));
        return ThreadLocalRandom.current().nextLong(boundNanos / 2, boundNanos);
    }

    /** Records a success, and returns whether it ends a series of failures. */
    public synchronized boolean reset() {
        boolean wasFailing = isFailing();
        boundNanos = 0;
        return wasFailing;
    }
}
