package io.tenure.explore;

import java.util.random.RandomGenerator;

/**
 * Replaces the core's randomness with constants. Election timeouts are zero, so the timer may fire at any time. Stamps
 * start at a given number, so equal runs send equal stamps.
 */
final class Draw implements RandomGenerator {
    /**
     * The bound with which the core draws its first timestamp. No timeout uses this bound, so it identifies that call.
     */
    private static final long STAMP_BOUND = Long.MAX_VALUE / 2;

    private final long firstStamp;

    Draw(long firstStamp) {
        this.firstStamp = firstStamp;
    }

    @Override
    public long nextLong() {
        return 0;
    }

    @Override
    public long nextLong(long origin, long bound) {
        return bound == STAMP_BOUND ? firstStamp : 0;
    }
}
