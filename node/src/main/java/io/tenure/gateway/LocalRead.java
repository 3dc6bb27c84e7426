package io.tenure.gateway;

import io.tenure.model.StoreReader;
import io.tenure.raft.Freshness;
import io.tenure.stage.Clock;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A bounded-staleness or session read of this node's applied state, on any node (docs/internals/lease.md, 8.4, 8.5).
 * The clock is read last, so a pause makes the data count as older, never newer. One thread runs one read at a time.
 */
final class LocalRead {
    static final long ANY_AGE = Long.MAX_VALUE;
    static final long UNKNOWN_AGE = -1;

    private static final double NANOS_PER_MILLI = 1e6;

    private final Supplier<Freshness> published;
    private final StoreReader store;
    private final LongSupplier pausedAtNanos;
    private final Clock clock;
    private final double clockDriftMax;

    private StoreReader.Found found;
    private long ageMillis;

    /**
     * {@code published} returns null if the data's age is unknown. So is an age that counts from before
     * {@code pausedAtNanos}. {@code clockDriftMax} bounds the clock's rate error, as a fraction.
     */
    LocalRead(
            Supplier<Freshness> published,
            LongSupplier pausedAtNanos,
            StoreReader store,
            Clock clock,
            double clockDriftMax) {
        this.pausedAtNanos = pausedAtNanos;
        this.published = published;
        this.store = store;
        this.clock = clock;
        this.clockDriftMax = clockDriftMax;
    }

    /**
     * Reads the key. Returns false if {@code leastIndex} is not applied yet, or the data may be older than
     * {@code ageMillisMax}.
     */
    boolean read(byte[] key, long leastIndex, long ageMillisMax) {
        found = store.read(key, leastIndex);
        if (found == null) {
            return false;
        }
        ageMillis = ageMillis(found.appliedIndex());
        return ageMillisMax == ANY_AGE || (ageMillis != UNKNOWN_AGE && ageMillis <= ageMillisMax);
    }

    /** Whether the applied data is known to be at most this old. */
    boolean isWithin(long ageMillisMax) {
        long age = ageMillisNow();
        return age != UNKNOWN_AGE && age <= ageMillisMax;
    }

    /** An upper bound on the current age of the applied data, or {@link #UNKNOWN_AGE}. */
    long ageMillisNow() {
        return ageMillis(store.appliedIndex());
    }

    /**
     * Returns the age of the data at this index, rounded up and increased by the maximum drift, because the clock may
     * run slow.
     */
    private long ageMillis(long appliedIndex) {
        Freshness freshness = published.get();
        OptionalLong since = freshness == null ? OptionalLong.empty() : freshness.sinceNanos(appliedIndex);
        if (since.isEmpty() || since.getAsLong() <= pausedAtNanos.getAsLong()) {
            return UNKNOWN_AGE;
        }
        double nanos = (clock.nanoTime() - since.getAsLong()) / (1 - clockDriftMax);
        return Math.max(1, (long) Math.ceil(nanos / NANOS_PER_MILLI));
    }

    /** The record that was read, or null if the key is absent. */
    byte[] keyValue() {
        return found.keyValue();
    }

    /** Returns an upper bound on the log index that the value reflects. */
    long index() {
        return found.reflectedIndex();
    }

    /** An upper bound on the age of the data in the last read, or {@link #UNKNOWN_AGE}. */
    long ageMillis() {
        return ageMillis;
    }
}
