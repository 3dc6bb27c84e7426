package io.tenure.replica.placement;

import java.util.function.LongSupplier;

/** Measures the traffic on the link to one peer, and whether that traffic is queuing. This class has no clock. */
final class LinkLoad {
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final long BUSY_BYTES = 128 << 10;
    /** Traffic that waits for this long, in this node or in the network, counts as queued. */
    private static final long QUEUED_NANOS = 40_000_000;

    private static final int LAST_FIVE = (1 << 5) - 1;
    private static final int QUEUED_TO_BE_SATURATED = 3;

    private final LongSupplier carriedBytes;
    private final LongSupplier queuedBytes;
    private long sampledNanos;
    private long sampledBytes;
    private long bytesPerSecond;
    /** One bit for each recent second, which is set if the link was busy and its traffic was queued. */
    private int queuedSeconds;

    private boolean isSaturated;

    /** {@code carriedBytes} is a running total of both directions, and {@code queuedBytes} is what is not sent yet. */
    LinkLoad(long now, LongSupplier carriedBytes, LongSupplier queuedBytes) {
        this.carriedBytes = carriedBytes;
        this.queuedBytes = queuedBytes;
        sampledNanos = now;
        sampledBytes = carriedBytes.getAsLong();
    }

    /**
     * Call it about once a second or more often, with the time by which the newest ping's round trip exceeded the
     * link's minimum.
     */
    void sample(long now, long delayNanos) {
        if (now - sampledNanos < SECOND_NANOS) {
            return;
        }
        boolean wasBusy = isBusy();
        long total = carriedBytes.getAsLong();
        bytesPerSecond = (long) (Math.max(0, total - sampledBytes) * (double) SECOND_NANOS / (now - sampledNanos));
        sampledNanos = now;
        sampledBytes = total;
        boolean isQueued = delayNanos >= QUEUED_NANOS || queuedBytes() > bytesPerSecond / (SECOND_NANOS / QUEUED_NANOS);
        queuedSeconds = ((queuedSeconds << 1) | (wasBusy && isQueued ? 1 : 0)) & LAST_FIVE;
        isSaturated = Integer.bitCount(queuedSeconds) >= (isSaturated ? 1 : QUEUED_TO_BE_SATURATED);
    }

    /** Whether the traffic of this second and the last one could explain a late pong. */
    boolean isBusy() {
        return bytesPerSecond + carriedBytes.getAsLong() - sampledBytes >= BUSY_BYTES;
    }

    boolean isSaturated() {
        return isSaturated;
    }

    long bytesPerSecond() {
        return bytesPerSecond;
    }

    long queuedBytes() {
        return queuedBytes.getAsLong();
    }
}
