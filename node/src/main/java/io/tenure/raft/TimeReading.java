package io.tenure.raft;

/**
 * A reading of cluster time (docs/internals/lease.md, 14). With a log that ends in {@code term}, resuming from this
 * reading at any later moment expires no key early.
 *
 * @param term the term whose leader has counted at least this far, or -1 if unknown
 */
public record TimeReading(long term, long millis) {
    public static final TimeReading ZERO = new TimeReading(-1, 0);

    /** Higher than any real cluster time, and far from overflowing. */
    public static final long MILLIS_MAX = 1L << 56;

    /** Creates a reading. For 0 ms it returns {@link #ZERO}, which is valid in every term. */
    public static TimeReading of(long term, long millis) {
        return millis == 0 ? ZERO : new TimeReading(term, millis);
    }

    TimeReading atMost(long millisMax) {
        return millis <= millisMax ? this : of(term, millisMax);
    }
}
