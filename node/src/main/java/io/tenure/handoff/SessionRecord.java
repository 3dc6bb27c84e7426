package io.tenure.handoff;

import java.util.AbstractList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntToLongFunction;

/**
 * What a snapshot holds of one client session.
 *
 * @param forgottenUpTo an older window of the session may have been evicted, with entries up to this index; 0 if not
 * @param highest largest request number seen
 * @param lastIndex largest log index of the session
 * @param indexes log index of the requests {@code highest}, {@code highest - 1}, ...; 0 for one that was never appended; nobody can tell of
 *     those further down, whatever window the reader has. Older nodes left zeros at the end out
 */
public record SessionRecord(long id, long forgottenUpTo, long highest, long lastIndex, List<Long> indexes) {
    /** Indexes without an object for each, as a table may have millions; {@code indexAt} must always tell the same. */
    public static List<Long> indexesOf(int count, IntToLongFunction indexAt) {
        return new AbstractList<>() {
            @Override
            public Long get(int below) {
                return indexAt.applyAsLong(Objects.checkIndex(below, count));
            }

            @Override
            public int size() {
                return count;
            }
        };
    }
}
