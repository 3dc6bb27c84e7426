package io.tenure.raft;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * Consecutive entries, stored as {@link EntryRange}s. The list grows at its end, and shrinks at both ends. {@link #get}
 * searches the ranges and creates an {@link Entry}, so code that runs for every write loops over {@link #range}
 * instead.
 *
 * <p>A list is not changed after it has been passed to another stage. Any number of threads may then read it.
 */
public final class EntryList extends AbstractList<Entry> {
    private static final EntryRange[] NO_RANGES = {};
    private static final long[] NO_ENDS = {};

    /** The ranges are those from {@link #head} up to, but not including, {@link #tail}. */
    private EntryRange[] ranges = NO_RANGES;

    /**
     * The position after each range. It includes the {@link #dropped} entries, so that dropping more does not change
     * it.
     */
    private long[] ends = NO_ENDS;

    private int head;
    private int tail;
    private long dropped;

    /** Returns the argument if it is stored as ranges, and otherwise a copy that is. */
    public static EntryList from(List<Entry> entries) {
        if (entries instanceof EntryList list) {
            return list;
        }
        EntryList list = new EntryList();
        entries.forEach(entry -> list.append(EntryRange.of(entry)));
        return list;
    }

    @Override
    public int size() {
        return head == tail ? 0 : (int) (ends[tail - 1] - dropped);
    }

    @Override
    public Entry get(int position) {
        int at = find(Objects.checkIndex(position, size()));
        return ranges[at].entry(position - startOf(at));
    }

    public int rangeCount() {
        return tail - head;
    }

    /** Returns a range by its number, counted from 0. */
    public EntryRange range(int number) {
        return ranges[head + Objects.checkIndex(number, rangeCount())];
    }

    /** The length of all lines together. */
    public long textBytes() {
        long bytes = 0;
        for (int at = head; at < tail; at++) {
            bytes += ranges[at].textBytes();
        }
        return bytes;
    }

    /** The sum of {@link Entry#memoryBytes} over all entries. */
    public long memoryBytes() {
        long bytes = 0;
        for (int at = head; at < tail; at++) {
            bytes += ranges[at].memoryBytes();
        }
        return bytes;
    }

    /**
     * Returns the entries from {@code from} up to, but not including, {@code to}. Later changes of this list do not
     * affect them.
     */
    EntryList slice(int from, int to) {
        return slice(from, to, Long.MAX_VALUE);
    }

    /**
     * Like {@link #slice(int, int)}, but ends before the text exceeds {@code bytesMax}. The first entry is included in
     * any case.
     */
    EntryList slice(int from, int to, long bytesMax) {
        Objects.checkFromToIndex(from, to, size());
        EntryList slice = new EntryList();
        long leftBytes = bytesMax;
        for (int at = find(from); slice.size() < to - from && leftBytes >= 0; at++) {
            int start = startOf(at);
            EntryRange wanted = ranges[at].part(Math.max(from - start, 0), Math.min(to - start, ranges[at].size()));
            int count = Math.max(wanted.countWithin(leftBytes), slice.isEmpty() ? 1 : 0);
            if (count > 0) {
                slice.append(wanted.part(0, count));
            }
            leftBytes -= wanted.textBytes();
        }
        return slice;
    }

    public void append(EntryRange range) {
        if (tail == ranges.length) {
            int count = rangeCount();
            int capacity = 2 * count + 2;
            ranges = Arrays.copyOfRange(ranges, head, head + capacity);
            ends = Arrays.copyOfRange(ends, head, head + capacity);
            head = 0;
            tail = count;
        }
        ends[tail] = dropped + size() + range.size();
        ranges[tail++] = range;
    }

    void append(EntryList later) {
        for (int at = later.head; at < later.tail; at++) {
            append(later.ranges[at]);
        }
    }

    /** Removes the first {@code count} entries. */
    public void dropFirst(int count) {
        dropped += Objects.checkIndex(count, size() + 1);
        while (head < tail && ends[head] <= dropped) {
            ranges[head++] = null;
        }
        if (head < tail) {
            ranges[head] = ranges[head].part(-startOf(head), ranges[head].size());
        } else {
            head = 0;
            tail = 0;
        }
    }

    /** Removes all but the first {@code count} entries. */
    public void keepFirst(int count) {
        Objects.checkIndex(count, size() + 1);
        while (head < tail && startOf(tail - 1) >= count) {
            ranges[--tail] = null;
        }
        if (head < tail) {
            ranges[tail - 1] = ranges[tail - 1].part(0, count - startOf(tail - 1));
            ends[tail - 1] = dropped + count;
        }
    }

    @Override
    public void clear() {
        dropFirst(size());
    }

    /** Returns where {@link #ranges} has the range with this position. Most searches are for the newest entries. */
    private int find(int position) {
        if (head < tail && position >= startOf(tail - 1)) {
            return tail - 1;
        }
        int found = Arrays.binarySearch(ends, head, tail, dropped + position);
        return found >= 0 ? found + 1 : -found - 1;
    }

    private int startOf(int at) {
        return (int) (ends[at] - dropped) - ranges[at].size();
    }
}
