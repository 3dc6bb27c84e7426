package io.tenure.storage.snapshot;

import io.tenure.model.snapshot.SessionRecord;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.entry.EncodedField;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.KeptTtl;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.LineFormat;
import io.tenure.storage.entry.Operation;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/**
 * Writes {@code snapshot.tmp}, which the journal later makes the current snapshot. It holds a header, the sessions,
 * least recently used first, then the values in key order. The writer runs on any one thread, and shares no state or
 * open file with the journal.
 *
 * <p>It syncs about every 256 KiB, or every MiB if the values are large, so that the log's fsync never waits behind
 * much snapshot data. A disk error is fatal only for this file: close the writer and start a new snapshot later.
 */
public final class SnapshotWriter implements AutoCloseable {
    /** The file's name until the journal makes it the current snapshot. */
    public static final String TEMPORARY = "snapshot.tmp";

    static final String SWITCH = "switchIndex ";
    static final String TIME = " time ";
    static final String LAST = "last ";
    static final String LEASE = "leasePromisedMillisMax ";
    static final String EVICTED = "evictedUpTo ";
    static final String TAGS_LOST = "tagsLostUpTo ";
    static final String SESSION = "session ";
    public static final String SET = "SET ";
    public static final String PART = "part ";
    public static final String END = "end ";

    private static final int PART_BYTES = 64 << 10;
    private static final int CHUNK_BYTES = 256 << 10;

    /** Large values make the log's own fsyncs long, so a snapshot of them may sync less often. */
    private static final int LARGE_VALUE_BYTES = 2 << 10;

    private static final int UNSYNCED_BYTES_MAX = 1 << 20;

    private final DiskFile file;
    private final long revisionsIndex;
    private final EncodedField encoded = new EncodedField();
    private final CRC32C partCrc = new CRC32C();
    private final CRC32C wholeCrc = new CRC32C();

    private byte[] buffer = new byte[CHUNK_BYTES + PART_BYTES];
    private int size;
    private int partStart;
    private int wholeStart;
    private long written;
    private long syncedBytes;
    private long values;
    private byte[] lastValue;

    /**
     * Starts a snapshot in the node's data directory, and discards any unfinished one. The header must have the latest
     * storage format.
     */
    public SnapshotWriter(Disk disk, String directory, SnapshotHeader header) throws IOException {
        this(disk.openNew(directory + '/' + TEMPORARY), header);
    }

    /** Like the other constructor, but writes into an empty file of the caller's choice, which it then owns. */
    public SnapshotWriter(DiskFile file, SnapshotHeader header) {
        if (!header.format().isLatest()) {
            throw new IllegalArgumentException("a snapshot of data that is not converted yet: " + header.format());
        }
        this.file = file;
        revisionsIndex = header.format().revisionsIndex();
        ascii(Format.SNAPSHOT).number(Format.LATEST).line();
        ascii(LAST)
                .number(header.last().index())
                .ascii(" ")
                .number(header.last().term())
                .line();
        ascii(LEASE).number(header.leasePromisedMillisMax()).line();
        ascii(EVICTED).number(header.evictedUpTo()).line();
        ascii(TAGS_LOST).number(header.tagsLostUpTo()).line();
        ascii(SWITCH).number(revisionsIndex);
        if (header.timeMillis() > 0) {
            ascii(TIME).number(header.timeMillis());
        }
        line();
        byte[] lines = ClusterHeader.textOf(header).getBytes(StandardCharsets.UTF_8);
        add(lines, 0, lines.length);
    }

    /** Adds a session; all of them come before the first value. */
    public void session(SessionRecord session) throws IOException {
        if (lastValue != null) {
            throw new IllegalStateException("a session after a value");
        }
        ascii(SESSION).number(session.id());
        ascii(" ").number(session.forgottenUpTo());
        ascii(" ").number(session.highest());
        ascii(" ").number(session.lastIndex());
        for (int below = 0; below < session.indexes().size(); below++) {
            ascii(" ").number(session.indexes().get(below));
            if (!session.receipts().isEmpty()) {
                ascii(ReceiptText.of(session.receipts().get(below)));
            }
        }
        line();
        flushIfFull();
    }

    /** Adds a {@link KeyValue}. Keys must ascend in the order of their bytes. */
    public void value(byte[] keyValue) throws IOException {
        if (lastValue != null && KeyValue.compareKeys(lastValue, keyValue) >= 0) {
            throw new IllegalArgumentException(
                    "keys must ascend; this one does not: " + LineFormat.escape(KeyValue.key(keyValue)));
        }
        lastValue = keyValue;
        int valueStart = KeyValue.valueStart(keyValue);
        ascii(SET).field(keyValue, KeyValue.keyStart(), valueStart, false);
        ascii(" ").field(keyValue, valueStart, keyValue.length, true);
        long deadlineMillis = KeyValue.deadlineMillis(keyValue);
        if (KeyValue.lease(keyValue) != 0) {
            ascii(" ").ascii(Operation.LEASE).ascii(HexFormat.of().toHexDigits(KeyValue.lease(keyValue)));
            ascii(" ").number(KeptTtl.in(deadlineMillis));
        } else if (KeptTtl.in(deadlineMillis) > 0) {
            ascii(" ").ascii(Operation.KEPT).number(KeptTtl.in(deadlineMillis));
        } else if (deadlineMillis > 0) {
            ascii(" ").ascii(Operation.UNTIL).number(deadlineMillis);
        }
        if (KeyValue.version(keyValue) > 1) {
            ascii(" ").ascii(Operation.CREATED).number(KeyValue.createRevision(keyValue));
            ascii(" ").ascii(Operation.VERSION).number(KeyValue.version(keyValue));
        }
        ascii(" ").number(Math.max(revisionsIndex, KeyValue.revision(keyValue)));
        line();
        values++;
        flushIfFull();
    }

    /**
     * Writes the trailer, fsyncs the file and closes it. The directory is synced later, when the journal renames the
     * file.
     */
    public void finish() throws IOException {
        if (size > partStart) {
            endPart();
        }
        wholeCrc.update(buffer, wholeStart, size - wholeStart);
        wholeStart = size;
        ascii(END).number(values).ascii(" ").hex(wholeCrc).line();
        write(size);
        file.sync();
        file.close();
    }

    /** Bytes written so far, those in memory included. */
    public long bytes() {
        return written + size;
    }

    /** Closes the file. An unfinished snapshot is never used. */
    @Override
    public void close() throws IOException {
        file.close();
    }

    private void flushIfFull() throws IOException {
        if (size - partStart >= PART_BYTES) {
            endPart();
            if (size >= CHUNK_BYTES) {
                wholeCrc.update(buffer, wholeStart, size - wholeStart);
                write(size);
                wholeStart = 0;
                partStart = 0;
            }
        }
    }

    private void endPart() {
        partCrc.reset();
        partCrc.update(buffer, partStart, size - partStart);
        ascii(PART).hex(partCrc).line();
        partStart = size;
    }

    private void write(int bytes) throws IOException {
        for (int at = 0; at < bytes; at += CHUNK_BYTES) {
            int length = Math.min(CHUNK_BYTES, bytes - at);
            file.write(written, ByteBuffer.wrap(buffer, at, length));
            written += length;
            boolean hasLargeValues = values > 0 && written / values >= LARGE_VALUE_BYTES;
            if (written - syncedBytes >= (hasLargeValues ? UNSYNCED_BYTES_MAX : CHUNK_BYTES)) {
                file.sync();
                syncedBytes = written;
            }
        }
        size = 0;
    }

    private SnapshotWriter ascii(String text) {
        reserve(text.length());
        for (int i = 0; i < text.length(); i++) {
            buffer[size++] = (byte) text.charAt(i);
        }
        return this;
    }

    private SnapshotWriter number(long number) {
        return ascii(Long.toString(number));
    }

    private SnapshotWriter hex(CRC32C crc) {
        return ascii(HexFormat.of().toHexDigits((int) crc.getValue()));
    }

    private void line() {
        reserve(1);
        buffer[size++] = '\n';
    }

    private SnapshotWriter field(byte[] bytes, int from, int to, boolean isValue) {
        if (from < to && LineFormat.endOfPlain(bytes, from, to) == to) {
            add(bytes, from, to);
        } else {
            int length = isValue ? encoded.encodeValue(bytes, from, to) : encoded.escape(bytes, from, to);
            reserve(length);
            encoded.copyTo(buffer, size);
            size += length;
        }
        return this;
    }

    private void add(byte[] bytes, int from, int to) {
        reserve(to - from);
        System.arraycopy(bytes, from, buffer, size, to - from);
        size += to - from;
    }

    private void reserve(int bytes) {
        if (bytes > buffer.length - size) {
            buffer = Arrays.copyOf(buffer, Math.max(buffer.length * 2, size + bytes));
        }
    }
}
