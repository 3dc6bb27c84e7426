package io.tenure.gateway;

import java.util.concurrent.TimeUnit;

/**
 * Translates the times on one connection's messages to this node's monotonic clock, as it would read if it had not
 * paused (docs/internals/lease.md, 17). It adds the time that the sender has counted since an earlier message, the
 * reference, to that message's arrival. So the two clocks need not agree. Confined to one thread.
 */
final class SenderClock {
    static final long UNKNOWN = Long.MIN_VALUE;

    /** The sender may have paused too since an older reference. */
    private static final long REFERENCE_AGE_MILLIS_MAX = TimeUnit.MINUTES.toMillis(1);

    /** It allows for clock rates that differ by 0.1%, as when NTP slews them in opposite directions. */
    private static final long NANOS_PER_SENDER_MILLI = 1_001_000;

    /** The sender's {@link io.tenure.protocol.MachineId}. */
    final long machineId;

    /** How far the latest request's time was ahead of this node's clock. This node's data may be that much older. */
    long leadNanos;

    // A time of 0 means that there is no such message.
    private long referenceSentMillis;
    private long referenceArrivedNanos;
    private long candidateSentMillis;
    private long candidateArrivedNanos;

    SenderClock(long machineId) {
        this.machineId = machineId;
    }

    /**
     * Records a message, and returns a time that is not before it was sent, or {@link #UNKNOWN}. The result reveals
     * every pause since {@code sinceNanos}, because the reference arrived before then.
     */
    long onMessage(long sentMillis, long nowNanos, long sinceNanos) {
        if (candidateSentMillis != 0 && candidateArrivedNanos < sinceNanos) {
            // A recent reference is best. An older one would hide the time that the sender has lost since.
            referenceSentMillis = candidateSentMillis;
            referenceArrivedNanos = candidateArrivedNanos;
            candidateSentMillis = 0;
        }
        if (candidateSentMillis == 0) {
            candidateSentMillis = sentMillis;
            candidateArrivedNanos = nowNanos;
        }
        long elapsedMillis = sentMillis - referenceSentMillis;
        boolean hasReference = referenceSentMillis != 0 && referenceArrivedNanos < sinceNanos;
        // The sender has rounded both times down.
        return hasReference && elapsedMillis >= 0 && elapsedMillis <= REFERENCE_AGE_MILLIS_MAX
                ? referenceArrivedNanos + (elapsedMillis + 1) * NANOS_PER_SENDER_MILLI
                : UNKNOWN;
    }
}
