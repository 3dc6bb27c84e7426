package io.tenure.storage.snapshot;

import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.entry.LineFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/**
 * Verifies a snapshot file's parts (runs of lines with one checksum) just before they are sent to a peer; the receiver
 * validates the contents. It can start at any offset, and then leaves the first incomplete part to the receiver too.
 * Confined to one thread.
 */
public final class SnapshotParts {
    private static final int READ_BYTES = 64 << 10;

    /** How much of each line is kept. It is enough for a whole {@code part} or {@code end} line. */
    private static final int LINE_START_BYTES = 64;

    private static final byte[] SET = SnapshotWriter.SET.getBytes(StandardCharsets.US_ASCII);

    private final DiskFile file;
    private final String path;
    private final long totalBytes;
    private final CRC32C part = new CRC32C();
    private final CRC32C whole = new CRC32C();
    private final ByteBuffer buffer = ByteBuffer.allocate(READ_BYTES);
    private final byte[] lineStart = new byte[LINE_START_BYTES];

    private long verifiedBytes;
    private long at;
    private final boolean isWhole;
    private long lines;
    private long values;

    /** The checksums of the current part and of the whole file, up to the start of the current line. */
    private long partBefore;

    private long wholeBefore;
    private int lineBytes;
    private boolean isPartAligned;
    private boolean isEnded;

    /** Verifies the file from offset {@code from} on. The caller keeps the file open, and closes it. */
    public SnapshotParts(DiskFile file, String path, long totalBytes, long from) {
        this.file = file;
        this.path = path;
        this.totalBytes = totalBytes;
        this.at = from;
        this.verifiedBytes = from;
        this.isWhole = from == 0;
        this.isPartAligned = isWhole;
    }

    /** Returns the offset up to which the file was verified or skipped. */
    public long verifiedBytes() {
        return verifiedBytes;
    }

    /**
     * Verifies everything before offset {@code end}, reading at least to the end of the part that contains it.
     *
     * @throws CorruptSnapshotException if the file is corrupt
     */
    public void verifyTo(long end) throws IOException {
        while (verifiedBytes < end) {
            if (at == totalBytes) {
                boolean beganInLastLine = !isWhole && lines == 1 && lineBytes == 0;
                if (!isEnded && !beganInLastLine) {
                    throw corrupt("the end line is missing");
                }
                verifiedBytes = totalBytes;
                return;
            }
            int count = (int) Math.min(READ_BYTES, totalBytes - at);
            file.readFully(at, buffer.clear().limit(count));
            take(buffer.array(), count);
        }
    }

    private void take(byte[] bytes, int count) {
        int from = 0;
        while (from < count) {
            int lineFeed = LineFormat.endOfLine(bytes, from, count);
            int to = Math.min(lineFeed + 1, count);
            int kept = Math.min(to - from, LINE_START_BYTES - lineBytes);
            System.arraycopy(bytes, from, lineStart, lineBytes, kept);
            lineBytes += kept;
            update(bytes, from, to);
            if (lineFeed < count) {
                endLine(at + to);
            }
            from = to;
        }
        at += count;
    }

    private void update(byte[] bytes, int from, int to) {
        part.update(bytes, from, to - from);
        whole.update(bytes, from, to - from);
    }

    /** Processes a complete line; {@code end} is the file offset after it. */
    private void endLine(long end) {
        lines++;
        boolean isValue = lineBytes > SET.length && Arrays.equals(lineStart, 0, SET.length, SET, 0, SET.length);
        String text = isValue ? "" : new String(lineStart, 0, lineBytes, StandardCharsets.ISO_8859_1);
        lineBytes = 0;
        if (isEnded) {
            throw corrupt(SnapshotReader.DATA_AFTER_END);
        }
        if (!isWhole && lines == 1) {
            return; // Reading may have started inside this line, so its prefix means nothing.
        }
        if (text.startsWith(SnapshotWriter.PART)) {
            if (isPartAligned && !text.equals(SnapshotWriter.PART + hex(partBefore) + '\n')) {
                throw corrupt("the checksum of the preceding lines is wrong");
            }
            isPartAligned = true;
            part.reset();
            verifiedBytes = end;
        } else if (text.startsWith(SnapshotWriter.END)) {
            isEnded = true;
            if (isWhole && !text.equals(SnapshotWriter.END + values + ' ' + hex(wholeBefore) + '\n')) {
                throw corrupt("the checksum of the whole file, or the number of values, is wrong");
            }
        }
        values += isValue ? 1 : 0;
        partBefore = part.getValue();
        wholeBefore = whole.getValue();
    }

    private static String hex(long checksum) {
        return HexFormat.of().toHexDigits((int) checksum);
    }

    private CorruptSnapshotException corrupt(String problem) {
        return new CorruptSnapshotException(path, isWhole ? lines : 0, problem);
    }
}
