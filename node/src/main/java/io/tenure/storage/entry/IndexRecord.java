package io.tenure.storage.entry;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;

/**
 * The record of one log entry in {@code logs.idx}. It has {@value #LENGTH} bytes, little-endian:
 *
 * <pre>
 *  0  offset      8  of the line's first byte, counted through all segments
 *  8  length      4  of the line, line feed included
 * 12  checksum    4  CRC32C over the previous record's checksum, the other fields of this one and the line
 * 16  session     8  client session with flags ({@link SessionTag}), 0 if none
 * 24  number      8  request number in the session, or the storage format in a birth entry ({@link Format})
 * 32  keyHash     8  {@link KeyHash} of the key; 0 for a NO-OP, Entry.MANY_KEYS for TXN, FORMAT, MEMBERS and USER
 * 40  syncedUpTo  8  last synced index of logs.txt when this was written; at most the entry's own index
 * </pre>
 *
 * <p>An instance is reusable and confined to one thread.
 */
public final class IndexRecord {
    public static final int LENGTH = 48;

    private static final int SECTOR_BYTES_MIN = 512;
    private static final int OFFSET = 0;
    private static final int LINE_LENGTH = 8;
    private static final int CHECKSUM = 12;
    private static final int SESSION = 16;
    private static final int NUMBER = 24;
    private static final int KEY_HASH = 32;
    private static final int SYNCED_UP_TO = 40;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    private final byte[] bytes = new byte[LENGTH];
    private final CRC32C crc = new CRC32C();

    /** Sets every field but the checksum, which {@link #seal} sets. */
    public void set(long offset, int length, long session, long number, long keyHash, long syncedUpTo) {
        LONGS.set(bytes, OFFSET, offset);
        INTS.set(bytes, LINE_LENGTH, length);
        LONGS.set(bytes, SESSION, session);
        LONGS.set(bytes, NUMBER, number);
        LONGS.set(bytes, KEY_HASH, keyHash);
        LONGS.set(bytes, SYNCED_UP_TO, syncedUpTo);
    }

    /** Sets the checksum for a line of {@link #length} bytes and returns it. */
    public int seal(int previousChecksum, byte[] line, int lineOffset) {
        int checksum = checksumAfter(previousChecksum, line, lineOffset);
        INTS.set(bytes, CHECKSUM, checksum);
        return checksum;
    }

    /** Whether the stored checksum matches the previous record's checksum and this line of {@link #length} bytes. */
    public boolean checksumMatches(int previousChecksum, byte[] line, int lineOffset) {
        int stored = checksum();
        boolean sealed = stored == checksumAfter(previousChecksum, line, lineOffset);
        INTS.set(bytes, CHECKSUM, stored);
        return sealed;
    }

    /**
     * Whether a checksum mismatch is due to a torn write of this record, rather than to a corrupt line. A lost sector
     * reads as zeros. Sector sizes are multiples of 16, so a record can tear only after byte 16 or 32. It then loses
     * either {@link #length}, which is never 0, or both {@link #keyHash} and {@link #syncedUpTo}.
     *
     * @param isWrite whether the line is a write, whose key hash is never 0
     * @param index the entry's index, which is the upper bound of {@link #syncedUpTo}
     */
    public boolean isTorn(
            int previousChecksum, long syncedBefore, byte[] line, int lineOffset, boolean isWrite, long index) {
        if (length() == 0) {
            return true;
        }
        if (keyHash() != KeyHash.NONE || syncedUpTo() != 0) {
            return false;
        }
        return isWrite || syncedBefore > 0 || matchesAnotherSyncedIndex(previousChecksum, line, lineOffset, index);
    }

    /**
     * Whether the checksum fits a nonzero {@link #syncedUpTo}. That distinguishes a torn record from a NO-OP whose
     * field really is 0.
     */
    private boolean matchesAnotherSyncedIndex(int previousChecksum, byte[] line, int lineOffset, long index) {
        boolean sealed = false;
        for (long syncedUpTo = 1; syncedUpTo <= index && !sealed; syncedUpTo++) {
            LONGS.set(bytes, SYNCED_UP_TO, syncedUpTo);
            sealed = checksumMatches(previousChecksum, line, lineOffset);
        }
        LONGS.set(bytes, SYNCED_UP_TO, 0L);
        return sealed;
    }

    /** Whether a sector starts at the request ID of the record at this position, and all fields from there are 0. */
    public boolean isZeroFromSectorStart(long position) {
        return (position + SESSION) % SECTOR_BYTES_MIN == 0 && (session() | number() | keyHash() | syncedUpTo()) == 0;
    }

    /** Reads the record at {@code position}, without advancing {@code source}. */
    public void readFrom(ByteBuffer source, int position) {
        source.get(position, bytes);
    }

    /** Appends the record to {@code target}. */
    public void writeTo(ByteBuffer target) {
        target.put(bytes);
    }

    public long offset() {
        return (long) LONGS.get(bytes, OFFSET);
    }

    /** Length of the line in bytes, line feed included. */
    public int length() {
        return (int) INTS.get(bytes, LINE_LENGTH);
    }

    public int checksum() {
        return (int) INTS.get(bytes, CHECKSUM);
    }

    public long session() {
        return (long) LONGS.get(bytes, SESSION);
    }

    public long number() {
        return (long) LONGS.get(bytes, NUMBER);
    }

    public long keyHash() {
        return (long) LONGS.get(bytes, KEY_HASH);
    }

    public long syncedUpTo() {
        return (long) LONGS.get(bytes, SYNCED_UP_TO);
    }

    /** Computes the checksum. As a side effect, the checksum field is overwritten with {@code previousChecksum}. */
    private int checksumAfter(int previousChecksum, byte[] line, int lineOffset) {
        INTS.set(bytes, CHECKSUM, previousChecksum);
        crc.reset();
        crc.update(bytes, 0, LENGTH);
        crc.update(line, lineOffset, length());
        return (int) crc.getValue();
    }
}
