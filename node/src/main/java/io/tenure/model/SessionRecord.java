package io.tenure.model;

import java.util.AbstractList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;

/**
 * What a snapshot holds of one client session.
 *
 * @param forgottenUpTo an older window of the session may have been evicted, with entries up to this index; 0 if not
 * @param highest largest request number seen
 * @param lastIndex largest log index of the session
 * @param indexes log index of the requests {@code highest}, {@code highest - 1}, ...; 0 for one that was never appended; nobody can tell of
 *     those further down, whatever window the reader has. Older nodes left zeros at the end out
 * @param receipts one for each index; none if all are {@link Receipt#CHANGED}
 */
public record SessionRecord(
        long id, long forgottenUpTo, long highest, long lastIndex, List<Long> indexes, List<Receipt> receipts) {
    /** Of a session of plain SETs. */
    public SessionRecord(long id, long forgottenUpTo, long highest, long lastIndex, List<Long> indexes) {
        this(id, forgottenUpTo, highest, lastIndex, indexes, List.of());
    }

    /** A list without an object for each element, as a table may have millions; {@code elementAt} must always tell the same. */
    public static <T> List<T> listOf(int count, IntFunction<T> elementAt) {
        return new AbstractList<>() {
            @Override
            public T get(int below) {
                return elementAt.apply(Objects.checkIndex(below, count));
            }

            @Override
            public int size() {
                return count;
            }
        };
    }
}
