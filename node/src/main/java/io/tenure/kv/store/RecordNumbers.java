package io.tenure.kv.store;

import io.tenure.storage.entry.KeyValue;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * The numbers of a record in {@link Slabs}. Every record has a revision, whose top three bits say which others follow
 * the value: the creation revision with the version, the lease, and the expiry time, in that order. An instance holds
 * the numbers of the record that is being written, and is confined to the writer's thread.
 */
final class RecordNumbers {
    /** What the creation revision and the version add to a key whose version is above 1. */
    static final int COUNTS_BYTES = 2 * Long.BYTES;

    private static final long DEADLINE_BIT = 1L << 63;
    private static final long LEASE_BIT = 1L << 62;
    private static final long COUNTS_BIT = 1L << 61;
    private static final int REVISION_AT = Integer.BYTES;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private long revisionAndBits;
    private long deadlineMillis;
    private long lease;
    private long createRevision;
    private long version;

    /** Takes the numbers of a key that has version 1. */
    RecordNumbers of(long revision, long newDeadlineMillis, long newLease) {
        revisionAndBits = revision | (newDeadlineMillis == 0 ? 0 : DEADLINE_BIT) | (newLease == 0 ? 0 : LEASE_BIT);
        deadlineMillis = newDeadlineMillis;
        lease = newLease;
        createRevision = revision;
        version = 1;
        return this;
    }

    /** Takes the numbers of a {@link KeyValue}. */
    RecordNumbers of(byte[] keyValue) {
        of(KeyValue.revision(keyValue), KeyValue.deadlineMillis(keyValue), KeyValue.lease(keyValue));
        createRevision = KeyValue.createRevision(keyValue);
        version = KeyValue.version(keyValue);
        revisionAndBits |= version == 1 ? 0 : COUNTS_BIT;
        return this;
    }

    /** Makes this the next version of a stored record, whose revision counts as at least {@code revisionMin}. */
    void follow(byte[] slab, int offset, long revisionMin) {
        long bits = bitsAt(slab, offset);
        if ((bits & COUNTS_BIT) == 0) {
            createRevision = Math.max(revisionMin, revisionOf(bits));
            version = 2;
        } else {
            int valueEnd = endOf(slab, offset) - bytesOf(bits);
            createRevision = (long) LONGS.get(slab, valueEnd);
            version = (long) LONGS.get(slab, valueEnd + Long.BYTES) + 1;
        }
        revisionAndBits |= COUNTS_BIT;
    }

    /** Writes the numbers into a {@link KeyValue} that is not shared yet, and returns it. */
    byte[] copyTo(byte[] made) {
        KeyValue.stamp(made, revisionOf(revisionAndBits), deadlineMillis);
        return KeyValue.count(KeyValue.attach(made, lease), createRevision, version);
    }

    /** The size of the numbers that follow the value. */
    int bytes() {
        return bytesOf(revisionAndBits);
    }

    int countsBytes() {
        return countsBytesOf(revisionAndBits);
    }

    /** Writes the numbers into the record at {@code offset}, whose value ends at {@code valueEnd}. */
    void put(byte[] slab, int offset, int valueEnd) {
        LONGS.set(slab, offset + REVISION_AT, revisionAndBits);
        if ((revisionAndBits & COUNTS_BIT) != 0) {
            LONGS.set(slab, valueEnd, createRevision);
            LONGS.set(slab, valueEnd + Long.BYTES, version);
        }
        if ((revisionAndBits & LEASE_BIT) != 0) {
            LONGS.set(slab, valueEnd + countsBytes(), lease);
        }
        if ((revisionAndBits & DEADLINE_BIT) != 0) {
            LONGS.set(slab, valueEnd + bytes() - Long.BYTES, deadlineMillis);
        }
    }

    /**
     * Returns a copy of a stored record as a {@link KeyValue}. It reads the bits only once, so an overwrite that
     * overlaps the call garbles the copy, but never leads outside the record.
     */
    static byte[] copyOut(byte[] slab, int offset, int valueBytesMax) {
        long bits = bitsAt(slab, offset);
        int keyLength = Slabs.keyLength(slab, offset);
        int valueLength = Slabs.valueLength(slab, offset) - bytesOf(bits);
        int valueEnd = offset + Slabs.HEADER_BYTES + keyLength + valueLength;
        byte[] copy =
                KeyValue.copyOf(slab, offset + Slabs.HEADER_BYTES, keyLength, Math.min(valueLength, valueBytesMax));
        if ((bits & COUNTS_BIT) != 0) {
            KeyValue.count(copy, (long) LONGS.get(slab, valueEnd), (long) LONGS.get(slab, valueEnd + Long.BYTES));
        }
        if ((bits & LEASE_BIT) != 0) {
            KeyValue.attach(copy, (long) LONGS.get(slab, valueEnd + countsBytesOf(bits)));
        }
        boolean expires = (bits & DEADLINE_BIT) != 0;
        return KeyValue.stamp(
                copy, revisionOf(bits), expires ? (long) LONGS.get(slab, valueEnd + bytesOf(bits) - Long.BYTES) : 0);
    }

    static long revision(byte[] slab, int offset) {
        return revisionOf(bitsAt(slab, offset));
    }

    /** Returns a stored record's expiry time, or 0 if it has none. */
    static long deadlineMillis(byte[] slab, int offset) {
        if ((bitsAt(slab, offset) & DEADLINE_BIT) == 0) {
            return 0;
        }
        return (long) LONGS.get(slab, endOf(slab, offset) - Long.BYTES);
    }

    /** Returns the ID of a stored record's lease, or 0 if it has none. */
    static long lease(byte[] slab, int offset) {
        long bits = bitsAt(slab, offset);
        return (bits & LEASE_BIT) == 0
                ? 0
                : (long) LONGS.get(slab, endOf(slab, offset) - bytesOf(bits) + countsBytesOf(bits));
    }

    private static int endOf(byte[] slab, int offset) {
        return offset + Slabs.HEADER_BYTES + Slabs.keyLength(slab, offset) + Slabs.valueLength(slab, offset);
    }

    /** Whether a stored record has a lease, or a version above 1. */
    static boolean hasLeaseOrCounts(byte[] slab, int offset) {
        return (bitsAt(slab, offset) & (LEASE_BIT | COUNTS_BIT)) != 0;
    }

    /** Returns the size of the numbers that follow a stored record's value. */
    static int bytes(byte[] slab, int offset) {
        return bytesOf(bitsAt(slab, offset));
    }

    static int countsBytes(byte[] slab, int offset) {
        return countsBytesOf(bitsAt(slab, offset));
    }

    private static long bitsAt(byte[] slab, int offset) {
        return (long) LONGS.get(slab, offset + REVISION_AT);
    }

    private static long revisionOf(long bits) {
        return bits & (COUNTS_BIT - 1);
    }

    private static int bytesOf(long bits) {
        return countsBytesOf(bits) + Long.BYTES * Long.bitCount(bits & (LEASE_BIT | DEADLINE_BIT));
    }

    private static int countsBytesOf(long bits) {
        return (bits & COUNTS_BIT) == 0 ? 0 : COUNTS_BYTES;
    }
}
