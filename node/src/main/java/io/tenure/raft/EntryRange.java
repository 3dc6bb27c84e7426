package io.tenure.raft;

import java.util.Objects;

/**
 * One or more consecutive entries of one term, whose lines are adjacent in one array. Entries move between stages in
 * this form, so a stage allocates nothing for each of them. The accessors are those of {@link Entry}, with a position
 * in the range. Immutable.
 *
 * @param firstSlot the slot of the first entry in {@code batch}
 */
public record EntryRange(EntryBatch batch, int firstSlot, int size) {
    public EntryRange {
        if (size < 1) {
            throw new IllegalArgumentException("a range of " + size + " entries");
        }
    }

    public static EntryRange of(Entry entry) {
        return new EntryRange(entry.batch(), entry.slot(), 1);
    }

    /**
     * Returns the entries from {@code from} up to, but not including, {@code to}. They share the arrays of this range.
     */
    public EntryRange part(int from, int to) {
        Objects.checkFromToIndex(from, to, size);
        return to - from == size ? this : new EntryRange(batch, firstSlot + from, to - from);
    }

    /**
     * Like {@link #part}, for a caller that discards the other entries. The result does not retain the discarded
     * entries' memory, because no limit would count that memory.
     */
    EntryRange keepOnly(int from, int to) {
        return to - from == size ? this : new EntryRange(batch.copy(slot(from), to - from), 0, to - from);
    }

    public Entry entry(int position) {
        return new Entry(batch, slot(position));
    }

    public long term() {
        return batch.term();
    }

    public long keyHash(int position) {
        return batch.keyHash(slot(position));
    }

    public long session(int position) {
        return batch.session(slot(position));
    }

    public long number(int position) {
        return batch.number(slot(position));
    }

    /** The shared array that holds the lines. Never write to it. */
    public byte[] bytes() {
        return batch.text();
    }

    public int offset(int position) {
        return batch.lineOffset(slot(position));
    }

    public int length(int position) {
        return batch.lineLength(slot(position));
    }

    /** The length of all lines together. */
    public int textBytes() {
        return offset(size - 1) + length(size - 1) - offset(0);
    }

    /**
     * Returns how many entries, from the first on, have at most {@code bytesMax} of text together. That may be none.
     */
    int countWithin(long bytesMax) {
        if (textBytes() <= bytesMax) {
            return size;
        }
        int count = 0;
        for (long bytes = length(0); bytes <= bytesMax; bytes += length(count)) {
            count++;
        }
        return count;
    }

    /** The sum of {@link Entry#memoryBytes} over all entries. */
    public long memoryBytes() {
        long bytes = 0;
        for (int position = 0; position < size; position++) {
            bytes += memoryBytes(position);
        }
        return bytes;
    }

    long memoryBytes(int position) {
        return Entry.OVERHEAD_BYTES + batch.lineMemoryBytes(slot(position)) + changesBytes(position);
    }

    private long changesBytes(int position) {
        return keyHash(position) == Entry.MANY_KEYS ? entry(position).changesBytes() : 0;
    }

    private int slot(int position) {
        return firstSlot + Objects.checkIndex(position, size);
    }
}
