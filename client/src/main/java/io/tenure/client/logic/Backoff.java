package io.tenure.client.logic;

import java.util.random.RandomGenerator;

/** Exponential backoff with jitter, so that clients that failed together do not retry together. */
final class Backoff {
    private final RandomGenerator random;
    private final long firstNanos;
    private final long lastNanos;

    Backoff(RandomGenerator random, long firstNanos, long lastNanos) {
        this.random = random;
        this.firstNanos = firstNanos;
        this.lastNanos = Math.max(firstNanos, lastNanos);
    }

    /** Returns the delay after this many consecutive failures, counted from 1. Jitter shortens it by up to half. */
    long nanos(int failures) {
        long doubled = firstNanos << Math.min(failures - 1, 16);
        long wait = Math.min(doubled, lastNanos);
        return wait - random.nextLong(wait / 2 + 1);
    }
}
