package io.tenure.protocol;

import java.util.OptionalLong;

/**
 * The request numbers by which an undo records the revision that it restores. Every node version stores a write's
 * request number in its log, so this needs no new kind of entry. A number consists of a marker bit, the revision's low
 * 32 bits, and 26 bits that count the requests. It is above {@link Limits#UNDO_NUMBER_MIN}.
 */
public final class UndoNumbers {
    private static final int COUNTER_BITS = 26;
    private static final long REVISION_MASK = (1L << Integer.SIZE) - 1;
    private static final long MARKER = 1L << (Integer.SIZE + COUNTER_BITS);

    private UndoNumbers() {}

    /** Returns the first request number of a session that restores keys to their state at this revision. */
    public static long first(long restoredRevision) {
        return MARKER | (restoredRevision & REVISION_MASK) << COUNTER_BITS;
    }

    /** Returns the revision that the log entry at {@code index} has restored, if its request number records one. */
    public static OptionalLong restoredRevision(long number, long index) {
        long previous = index - 1;
        long revision = previous - ((previous - (number >> COUNTER_BITS)) & REVISION_MASK);
        return Long.highestOneBit(number) == MARKER && revision >= 0 ? OptionalLong.of(revision) : OptionalLong.empty();
    }
}
