package io.tenure.explore;

import java.util.random.RandomGenerator;

/**
 * Draws nothing. Every election timeout has run out when it begins, so that the timer may fire at any time. Stamps begin at a given
 * number, so that equal runs send equal stamps.
 */
final class Draw implements RandomGenerator {
    /** The core draws its first stamp below this bound, which no timeout has. */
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
