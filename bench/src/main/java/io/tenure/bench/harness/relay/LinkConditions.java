package io.tenure.bench.harness.relay;

import java.time.Duration;

/**
 * The network conditions in one direction between two sites.
 *
 * @param delay the one-way delay
 * @param jitter the largest random extra delay; the bytes of a connection stay in order
 * @param bytesPerSecond the bandwidth that all connections share; 0 for no limit
 * @param meanLife the mean of the random time after which a new connection breaks; zero if connections never break
 */
public record LinkConditions(Duration delay, Duration jitter, long bytesPerSecond, Duration meanLife, Cut cut) {
    /** A link without delay, bandwidth limit or faults. */
    public static final LinkConditions FREE = new LinkConditions(Duration.ZERO, Duration.ZERO, 0, Cut.NONE);

    public LinkConditions {
        if (delay.isNegative() || jitter.isNegative() || bytesPerSecond < 0 || meanLife.isNegative()) {
            throw new IllegalArgumentException("delay, jitter, bandwidth and connection lifetime must not be negative");
        }
    }

    /** Creates conditions in which connections never break by themselves. */
    public LinkConditions(Duration delay, Duration jitter, long bytesPerSecond, Cut cut) {
        this(delay, jitter, bytesPerSecond, Duration.ZERO, cut);
    }

    public static LinkConditions delayed(Duration delay) {
        return new LinkConditions(delay, Duration.ZERO, 0, Cut.NONE);
    }

    public LinkConditions with(Cut newCut) {
        return new LinkConditions(delay, jitter, bytesPerSecond, meanLife, newCut);
    }
}
