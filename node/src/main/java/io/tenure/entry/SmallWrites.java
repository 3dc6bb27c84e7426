package io.tenure.entry;

/**
 * Gathers writes of a few bytes for {@link GrowingBytes}, where each costs a call with checks of its own. A value that is not text has
 * millions of them, on the thread that also renews the lease. Confined to one thread at a time.
 */
final class SmallWrites {
    private static final int BYTES_MAX = 512;

    private final GrowingBytes target;
    private final byte[] gathered = new byte[BYTES_MAX];
    private int size;

    SmallWrites(GrowingBytes target) {
        this.target = target;
    }

    SmallWrites write(byte value) {
        if (size == BYTES_MAX) {
            flush();
        }
        gathered[size++] = value;
        return this;
    }

    void write(byte[] source, int start, int length) {
        if (length > BYTES_MAX - size) {
            flush();
            target.write(source, start, length);
        } else if (length > 0) {
            System.arraycopy(source, start, gathered, size, length);
            size += length;
        }
    }

    /** Before the target is used again. */
    void flush() {
        target.write(gathered, 0, size);
        size = 0;
    }
}
