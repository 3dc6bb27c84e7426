package io.tenure.client.driver;

import io.tenure.protocol.Denial;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Pauses the handshakes on a route whose certificate checks keep failing. Each costs the node CPU time, and an expired
 * certificate shuts out all clients at once. During a pause, a dial fails with the last denial and opens no socket, so
 * callers need no backoff of their own. Confined to the event loop.
 */
final class CertificateBackoff {
    /** A balancer may choose a node with a valid certificate next. */
    private static final int FAILURES_WITHOUT_PAUSE = 3;

    private static final long FIRST_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long NANOS_MAX = TimeUnit.SECONDS.toNanos(10);
    private static final int ROUTES_MAX = 256;

    /** {@code wasReached} tells the denial of a tunnel's member from that of its entrance. */
    record Failure(Denial denial, boolean wasReached) {}

    private record Pause(Failure last, int failures, long untilNanos) {}

    private final Map<String, Pause> pauses = new HashMap<>();
    private int credentialsVersion;

    /** Returns the last failure of a route that must not be dialed now, or null. New credentials end all pauses. */
    Failure during(long now, String route, int newCredentialsVersion) {
        if (credentialsVersion != newCredentialsVersion) {
            credentialsVersion = newCredentialsVersion;
            pauses.clear();
        }
        Pause pause = pauses.get(route);
        return pause != null && now < pause.untilNanos ? pause.last : null;
    }

    /**
     * Records a failed check. The random pause doubles up to ten seconds, or up to {@code nanosMax} if that is less.
     */
    void onFailure(long now, String route, Failure failure, long nanosMax) {
        int failures = pauses.containsKey(route) ? pauses.get(route).failures + 1 : 1;
        int doublings = Math.min(failures - FAILURES_WITHOUT_PAUSE - 1, 16);
        long nanos = doublings < 0 ? 0 : Math.min(FIRST_NANOS << doublings, Math.min(NANOS_MAX, nanosMax));
        if (pauses.size() == ROUTES_MAX) {
            pauses.clear();
        }
        pauses.put(
                route,
                new Pause(
                        failure,
                        failures,
                        now + nanos - ThreadLocalRandom.current().nextLong(nanos / 2 + 1)));
    }

    void onSuccess(String route) {
        pauses.remove(route);
    }
}
