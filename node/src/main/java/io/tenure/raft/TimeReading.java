package io.tenure.raft;

/**
 * Cluster time at some moment (docs/internals/lease.md, 14). To count on from it, however much later, brings no deadline early that is in a log
 * which ends in {@code term}.
 *
 * @param term whose leader has counted so far at least; -1 if that is not known
 */
public record TimeReading(long term, long millis) {
    /** Where time begins. */
    public static final TimeReading ZERO = new TimeReading(-1, 0);

    /** Beyond what any cluster counts, and far from overflowing. */
    public static final long MILLIS_MAX = 1L << 56;

    /** Zero is true of every term. */
    public static TimeReading of(long term, long millis) {
        return millis == 0 ? ZERO : new TimeReading(term, millis);
    }

    TimeReading atMost(long millisMax) {
        return millis <= millisMax ? this : of(term, millisMax);
    }
}
