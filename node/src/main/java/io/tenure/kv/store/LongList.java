package io.tenure.kv.store;

/**
 * A fixed-size list of longs, stored in lazily allocated slab-sized arrays. G1 never copies an array that fills a
 * region, however long it lives. Confined to one thread.
 */
final class LongList {
    private static final int ARRAY_HEADER_BYTES = 16;

    private final int size;
    private final int partLength;
    private final long[][] parts;

    LongList(int size, int partBytes) {
        this.size = size;
        this.partLength = (partBytes - ARRAY_HEADER_BYTES) / Long.BYTES;
        this.parts = new long[size / partLength + 1][];
    }

    long get(int at) {
        return parts[at / partLength][at % partLength];
    }

    void set(int at, long value) {
        int part = at / partLength;
        if (parts[part] == null) {
            parts[part] = new long[Math.min(partLength, size - part * partLength)];
        }
        parts[part][at % partLength] = value;
    }

    /** Frees the arrays that hold only elements before {@code end}. */
    void forgetBefore(int end) {
        for (int part = end / partLength - 1; part >= 0 && parts[part] != null; part--) {
            parts[part] = null;
        }
    }
}
