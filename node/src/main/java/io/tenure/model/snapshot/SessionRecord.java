package io.tenure.model.snapshot;

import io.tenure.model.request.Receipt;
import java.util.AbstractList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;

/**
 * One client session as a snapshot stores it.
 *
 * @param forgottenUpTo an older window of the session may have been evicted, with entries up to this index; 0 if not
 * @param highest the largest request number seen
 * @param lastIndex the session's largest log index
 * @param indexes the log indexes of requests {@code highest}, {@code highest - 1} and so on, or 0 if never appended;
 *     lower numbers are unknown, whatever the reader's window size. Older versions omitted trailing zeros.
 * @param receipts one for each index; empty if all are {@link Receipt#CHANGED}
 */
public record SessionRecord(
        long id, long forgottenUpTo, long highest, long lastIndex, List<Long> indexes, List<Receipt> receipts) {

    /**
     * Returns a list view that stores no elements, as there may be millions. The results of {@code elementAt} must not
     * change.
     */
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
