package io.tenure.client.logic;

import java.util.random.RandomGenerator;

/**
 * The delays before a client tries again. Each is random, and grows with the number of clients, so that a crowd does
 * not overwhelm a cluster that is recovering.
 */
final class Pacing {
    private static final long MILLIS = 1_000_000;

    /** With this pause for each of its connections, a crowd of any size sends about 1,800 retries a second. */
    private static final long NANOS_PER_CONNECTION = 750_000;

    private static final long CROWD_NANOS_MAX = 3_000 * MILLIS;

    /** Just below the interval of {@link MemberRefresh}, so that each refresh can lower the estimate of the crowd. */
    private static final long FALL_INTERVAL_NANOS = 7_000 * MILLIS;

    // What two shared cores need for a crowd, in multiples of its pause.
    private static final int COLD_LATENCY_PAUSES = 3;
    private static final int SLOW_RECOVERY_PAUSES = 8;
    private static final int OUTAGE_RECOVERY_PAUSES = 24;

    private static final long GRACE_NANOS_MAX = 10_000 * MILLIS;
    /** No distance explains this latency. */
    private static final long SLOW_NANOS_MIN = 1_000 * MILLIS;

    /** When the cluster last seemed overloaded. */
    long slowAtNanos = Long.MIN_VALUE;

    private long outageAtNanos = Long.MIN_VALUE;

    ConnectionPolicy policy;

    private final RandomGenerator random;
    private long crowdNanos;
    private long fallsAtNanos = Long.MIN_VALUE;
    private long graceNanos;

    Pacing(ConnectionPolicy policy, RandomGenerator random) {
        this.policy = policy;
        this.random = random;
    }

    boolean isSdk() {
        return policy != ConnectionPolicy.FORWARDER;
    }

    /**
     * Takes the number of connections that a node has stated. A node that has just restarted has few, so the estimate
     * falls slowly, however many refusals state a lower number.
     */
    void onCrowd(long now, int connections) {
        if (now >= fallsAtNanos) {
            crowdNanos = Math.max(0, crowdNanos - crowdNanos / 8 - 10 * MILLIS);
            fallsAtNanos = now + FALL_INTERVAL_NANOS;
        }
        long statedNanos = isSdk() ? Math.min(connections * NANOS_PER_CONNECTION, CROWD_NANOS_MAX) : 0;
        crowdNanos = Math.max(statedNanos, crowdNanos);
    }

    boolean isCrowded() {
        return crowdNanos > 0;
    }

    /** The pause that the other clients call for, which is 0 if they are few. */
    long crowdNanos() {
        return crowdNanos;
    }

    /**
     * What a crowd adds to its timeouts while responses are slow. With fixed timeouts, its retries and handshakes would
     * keep a slow cluster slow.
     */
    long graceNanos() {
        return Math.min(graceNanos, 2 * coldLatencyNanos());
    }

    /** Takes the time that a response or a handshake took, or that the next ones are expected to take. */
    void onLatency(long now, long nanos) {
        graceNanos = Math.min(Math.max(2 * nanos, graceNanos / 2), GRACE_NANOS_MAX);
        slowAtNanos = isCrowded() && nanos >= Math.max(crowdNanos, SLOW_NANOS_MIN) ? now : slowAtNanos;
    }

    /**
     * A request without any response shows that a slow cluster is still slow. Otherwise, its connection may be dead.
     */
    void onTimeout(long now, long waitedNanos) {
        if (graceNanos >= 2 * SLOW_NANOS_MIN) {
            onLatency(now, waitedNanos);
        }
    }

    /** The latency to expect of a node that has just started, if the whole crowd dials it. */
    long coldLatencyNanos() {
        return COLD_LATENCY_PAUSES * crowdNanos;
    }

    /** All nodes are down. They will start cold, and all clients will dial them. */
    void onOutage(long now) {
        outageAtNanos = now;
        onLatency(now, coldLatencyNanos());
    }

    /** When a crowd may begin to dial spares, because the handshakes that requests need are probably done. */
    long sparesAtNanos(long now, boolean lacksLeader) {
        return Math.max(
                (lacksLeader ? now : slowAtNanos) + SLOW_RECOVERY_PAUSES * crowdNanos,
                outageAtNanos + OUTAGE_RECOVERY_PAUSES * crowdNanos);
    }

    /** The delay of a request after this many refusals. */
    long retryNanos(int refusals) {
        return backoffNanos(5 * MILLIS + crowdNanos / 4, refusals, 250 * MILLIS + crowdNanos);
    }

    /** The delay before a node that requests need is dialed again, after this many failures. */
    long redialNanos(int failures) {
        return backoffNanos(20 * MILLIS + crowdNanos, failures, 1_000 * MILLIS + 2 * crowdNanos);
    }

    /** The delay before a node is dialed again although no request needs it. */
    long spareNanos(long spreadNanos) {
        return random.nextLong(Math.max(spreadNanos, 16 * crowdNanos));
    }

    /** A pause is 1/16 of the search so far, so that a new leader is found soon after its election. */
    long searchPauseNanos(long searchedNanos) {
        return jittered(Math.max(10 * MILLIS, Math.min(searchedNanos / 16, 250 * MILLIS)) + crowdNanos);
    }

    private long backoffNanos(long firstNanos, int count, long lastNanos) {
        return jittered(Math.min(firstNanos << Math.min(count - 1, 16), lastNanos));
    }

    private long jittered(long nanos) {
        return nanos - random.nextLong(nanos / 2 + 1);
    }
}
