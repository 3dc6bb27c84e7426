package io.tenure.kv.store;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * A page of sorted keys in one array: two-byte offsets grow from the front, and length-prefixed keys from the back. The
 * array is rarely replaced, so the GC has little to copy. Not thread-safe.
 */
final class KeyPage {
    /** The overhead of a key: its offset and its length. */
    static final int KEY_OVERHEAD_BYTES = 2 * Character.BYTES;

    /** The size of a full page. */
    static final int BYTES = 2048;

    /** A page accepts this many keys even if they exceed its size. */
    private static final int KEYS_MIN = 4;

    private static final VarHandle CHARS = MethodHandles.byteArrayViewVarHandle(char[].class, ByteOrder.LITTLE_ENDIAN);

    private byte[] bytes = {};
    private int count;
    private int backBytes;

    int count() {
        return count;
    }

    int usedBytes() {
        return count * Character.BYTES + backBytes;
    }

    int heldBytes() {
        return bytes.length;
    }

    boolean hasRoom(int keyLength) {
        return count < KEYS_MIN || usedBytes() + KEY_OVERHEAD_BYTES + keyLength <= BYTES;
    }

    /** Returns the key's position, or {@code -insertionPoint - 1} if it is absent. */
    int search(byte[] key, int from, int to) {
        int low = 0;
        int high = count - 1;
        // Try the last key first, because snapshot keys and expiry times arrive in ascending order.
        for (int middle = high; low <= high; middle = (low + high) >>> 1) {
            int start = startOf(middle);
            int order = Arrays.compareUnsigned(bytes, start, start + lengthAt(start), key, from, to);
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }

    /** Whether the page is not empty, and all its keys sort before the given one. */
    boolean endsBefore(byte[] key, int from, int to) {
        int start = count == 0 ? -1 : startOf(count - 1);
        return start >= 0 && Arrays.compareUnsigned(bytes, start, start + lengthAt(start), key, from, to) < 0;
    }

    /** Returns a copy of the key at this position in sort order. */
    byte[] key(int position) {
        int start = startOf(position);
        return Arrays.copyOfRange(bytes, start, start + lengthAt(start));
    }

    void insert(int position, byte[] key, int from, int to) {
        int needed = usedBytes() + KEY_OVERHEAD_BYTES + to - from;
        if (needed > bytes.length) {
            resize(Math.max(needed, Math.min(BYTES, 2 * needed)));
        }
        backBytes += Character.BYTES + to - from;
        int at = bytes.length - backBytes;
        CHARS.set(bytes, at, (char) (to - from));
        System.arraycopy(key, from, bytes, at + Character.BYTES, to - from);
        System.arraycopy(
                bytes,
                position * Character.BYTES,
                bytes,
                (position + 1) * Character.BYTES,
                (count - position) * Character.BYTES);
        setDepth(position, backBytes);
        count++;
    }

    void remove(int position) {
        int depth = depthOf(position);
        int freed = Character.BYTES + lengthAt(startOf(position));
        System.arraycopy(bytes, bytes.length - backBytes, bytes, bytes.length - backBytes + freed, backBytes - depth);
        backBytes -= freed;
        count--;
        System.arraycopy(
                bytes,
                (position + 1) * Character.BYTES,
                bytes,
                position * Character.BYTES,
                (count - position) * Character.BYTES);
        for (int i = 0; i < count; i++) {
            if (depthOf(i) > depth) {
                setDepth(i, depthOf(i) - freed);
            }
        }
        shrink();
    }

    /** Appends the keys of {@code source} at positions {@code from} (inclusive) to {@code to} (exclusive). */
    void append(KeyPage source, int from, int to) {
        for (int position = from; position < to; position++) {
            int start = source.startOf(position);
            insert(count, source.bytes, start, start + source.lengthAt(start));
        }
    }

    /** Drops the keys from that position on. */
    void truncateAt(int position) {
        if (position == count - 1) {
            remove(position); // Dropping only the last key is the common case while a snapshot loads.
            return;
        }
        KeyPage before = new KeyPage();
        before.bytes = bytes.clone();
        count = 0;
        backBytes = 0;
        append(before, 0, position);
        shrink();
    }

    /** Keeps the array at most about twice as large as its contents. */
    private void shrink() {
        int used = usedBytes();
        if (bytes.length > Math.max(BYTES, used) || 9 * used < 4 * bytes.length) {
            resize(Math.max(used, Math.min(BYTES, used + used / 2)));
        }
    }

    private void resize(int length) {
        byte[] other = new byte[length];
        System.arraycopy(bytes, 0, other, 0, count * Character.BYTES);
        System.arraycopy(bytes, bytes.length - backBytes, other, length - backBytes, backBytes);
        bytes = other;
    }

    /** Returns the distance of a key's length prefix from the end of the array. */
    private int depthOf(int position) {
        return (char) CHARS.get(bytes, position * Character.BYTES);
    }

    private void setDepth(int position, int depth) {
        CHARS.set(bytes, position * Character.BYTES, (char) depth);
    }

    private int startOf(int position) {
        return bytes.length - depthOf(position) + Character.BYTES;
    }

    private int lengthAt(int start) {
        return (char) CHARS.get(bytes, start - Character.BYTES);
    }
}
