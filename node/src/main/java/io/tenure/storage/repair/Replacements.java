package io.tenure.storage.repair;

import io.tenure.raft.Entry;
import io.tenure.storage.disk.Disk;
import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.entry.LineParser;
import io.tenure.storage.entry.MalformedLineException;
import io.tenure.storage.format.LogDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * Holds the replacements of corrupt entries until their segment is rewritten. There may be a whole segment of them, so
 * those that overflow a buffer go to temporary files, which the next start deletes after a crash. Confined to one
 * thread.
 */
final class Replacements implements AutoCloseable {
    /**
     * The size of a stored record: position, length, checksum, session, request number, last synced index, end offset,
     * line CRC32C.
     */
    private static final int RECORD_BYTES = 52;

    private final Disk disk;
    private final String directory;
    private final EntryRanges indexes = new EntryRanges();
    private final EntryRanges unproven = new EntryRanges();
    /** Maps the first index of each run of consecutive entries to its slot in {@link #records}. */
    private final TreeMap<Long, Long> slots = new TreeMap<>();

    private final CRC32C crc = new CRC32C();
    private final Part lines;
    private final Part records;
    private long count;
    private long lastIndex;
    private Replacement last;

    Replacements(Disk disk, String directory) {
        this(disk, directory, 1 << 20);
    }

    /** Buffers about {@code bytes} in memory for each temporary file. */
    Replacements(Disk disk, String directory, int bytes) {
        this.disk = disk;
        this.directory = directory;
        this.lines = new Part(directory + '/' + LogDirectory.REPAIR_LINES, bytes);
        this.records = new Part(directory + '/' + LogDirectory.REPAIR_RECORDS, bytes);
    }

    EntryRanges indexes() {
        return indexes;
    }

    /** Whether each of these entries has a replacement that a checksum confirms. */
    boolean areProven(EntryRanges corrupt) {
        return indexes.containsAll(corrupt) && !unproven.intersects(corrupt);
    }

    /** Adds the replacement of an entry that has none. */
    void put(long index, Replacement replacement) throws IOException {
        if (count == 0 || index != lastIndex + 1) {
            slots.put(index, count);
        }
        Entry entry = replacement.entry();
        ByteBuffer line = ByteBuffer.wrap(entry.bytes(), entry.offset(), entry.length());
        ByteBuffer record = ByteBuffer.allocate(RECORD_BYTES)
                .putLong(lines.size())
                .putInt(entry.length())
                .putInt(replacement.checksum())
                .putLong(entry.session())
                .putLong(entry.number())
                .putLong(replacement.syncedUpTo())
                .putLong(replacement.endOffset())
                .putInt(crcOf(line.duplicate()));
        lines.append(line);
        records.append(record.flip());
        indexes.add(index);
        if (!replacement.proven()) {
            unproven.add(index);
        }
        count++;
        lastIndex = index;
        last = replacement;
    }

    /** Returns the entry's replacement, or null. */
    Replacement get(long index) throws IOException {
        if (!indexes.contains(index)) {
            return null;
        }
        if (index == lastIndex) {
            return last;
        }
        Map.Entry<Long, Long> run = slots.floorEntry(index);
        long slot = run.getValue() + index - run.getKey();
        ByteBuffer record = ByteBuffer.wrap(records.read(slot * RECORD_BYTES, RECORD_BYTES));
        long position = record.getLong();
        byte[] line = lines.read(position, record.getInt());
        int checksum = record.getInt();
        long session = record.getLong();
        long number = record.getLong();
        long syncedUpTo = record.getLong();
        long endOffset = record.getLong();
        LineParser parser = new LineParser();
        try {
            if (record.getInt() != crcOf(ByteBuffer.wrap(line))) {
                throw new IOException(
                        directory + '/' + LogDirectory.REPAIR_LINES + ": entry " + index + " is not what was written");
            }
            parser.parse(line, 0, line.length);
        } catch (MalformedLineException e) {
            throw new IOException(
                    directory + '/' + LogDirectory.REPAIR_LINES + ": entry " + index + ": " + e.getMessage(), e);
        }
        return new Replacement(
                parser.entry(session, number), syncedUpTo, checksum, endOffset, !unproven.contains(index));
    }

    void clear() throws IOException {
        indexes.clear();
        unproven.clear();
        slots.clear();
        count = 0;
        lastIndex = 0;
        last = null;
        close();
    }

    /** Deletes the files. */
    @Override
    public void close() throws IOException {
        try {
            lines.drop();
        } finally {
            records.drop();
        }
    }

    private int crcOf(ByteBuffer line) {
        crc.reset();
        crc.update(line);
        return (int) crc.getValue();
    }

    /** An append-only buffer that spills to a file when it is full. */
    private final class Part {
        private final String path;
        private ByteBuffer buffer;
        private DiskFile file;
        private long inFile;

        Part(String path, int bytes) {
            this.path = path;
            this.buffer = ByteBuffer.allocate(bytes);
        }

        long size() {
            return inFile + buffer.position();
        }

        void append(ByteBuffer bytes) throws IOException {
            if (bytes.remaining() > buffer.remaining()) {
                flush();
            }
            if (bytes.remaining() > buffer.capacity()) {
                buffer = ByteBuffer.allocate(bytes.remaining());
            }
            buffer.put(bytes);
        }

        /** Reads the bytes of one earlier append. They are never split between the file and memory. */
        byte[] read(long position, int length) throws IOException {
            byte[] bytes = new byte[length];
            if (position >= inFile) {
                buffer.get((int) (position - inFile), bytes);
            } else {
                file.readFully(position, ByteBuffer.wrap(bytes));
            }
            return bytes;
        }

        void drop() throws IOException {
            buffer.clear();
            inFile = 0;
            if (file != null) {
                file.close();
                file = null;
                disk.delete(path);
            }
        }

        private void flush() throws IOException {
            if (file == null) {
                file = disk.openNew(path);
            }
            int bytes = buffer.position();
            // A full disk leaves the buffer as it is, for another attempt.
            file.write(inFile, buffer.duplicate().flip());
            inFile += bytes;
            buffer.clear();
        }
    }
}
