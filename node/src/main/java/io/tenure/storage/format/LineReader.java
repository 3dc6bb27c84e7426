package io.tenure.storage.format;

import io.tenure.storage.disk.DiskFile;
import io.tenure.storage.entry.LineFormat;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Reads a log file line by line, into arrays of usually 256 KiB. The arrays are never reused, so entries can keep
 * references to them.
 */
final class LineReader {
    /** The result of {@link #next}. */
    enum Found {
        /** A line that ends in a line feed and holds no NUL. */
        LINE,
        /** Bytes that do not form a line; {@link #problem} says why. Only {@link #seek} gets past them. */
        BROKEN,
        /** The end of the file, with no partial line before it. */
        END
    }

    private static final int CHUNK_BYTES = 256 << 10;

    private final DiskFile file;
    private final long size;

    private byte[] bytes = {};
    private int limit;
    private long limitPosition;
    private int start;
    private int end;
    private String problem = "";

    LineReader(DiskFile file) throws IOException {
        this.file = file;
        this.size = file.size();
    }

    Found next() throws IOException {
        start = end;
        int at = start;
        while (true) {
            at = LineFormat.endOfText(bytes, at, limit);
            if (at < limit) {
                if (bytes[at] == 0) {
                    return broken("a NUL in column " + (at - start + 1));
                }
                end = at + 1;
                return Found.LINE;
            }
            if (limitPosition == size) {
                return at == start ? Found.END : broken("the line is incomplete");
            }
            if (at - start > LineFormat.LINE_BYTES_MAX) {
                return broken("the line is longer than " + LineFormat.LINE_BYTES_MAX + " bytes");
            }
            at = refill(at);
        }
    }

    /**
     * Checks a malformed line for padding that a write failed to replace. Like zeros, it may cover line feeds, so the
     * line is then {@code BROKEN}. No valid line has a space at its start or after another space, so only malformed
     * lines need this second pass.
     */
    Found checkForPadding() {
        for (int at = start; at < end; at++) {
            if (bytes[at] == ' ' && (at == start || bytes[at - 1] == ' ')) {
                return broken("an extra space in column " + (at - start + 1));
            }
        }
        return Found.LINE;
    }

    /** Continues at {@code position}, which must be the start of a line. */
    void seek(long position) {
        bytes = new byte[0];
        limit = 0;
        start = 0;
        end = 0;
        limitPosition = position;
    }

    byte[] bytes() {
        return bytes;
    }

    int start() {
        return start;
    }

    int length() {
        return end - start;
    }

    /** Returns the file offset of whatever {@link #next} found last. */
    long position() {
        return limitPosition - (limit - start);
    }

    String problem() {
        return problem;
    }

    private Found broken(String why) {
        problem = why;
        return Found.BROKEN;
    }

    /** Moves the partial line into a new array and reads more. Returns the position of {@code at} in the new array. */
    private int refill(int at) throws IOException {
        int kept = limit - start;
        byte[] next = new byte[(int) Math.min(Math.max(CHUNK_BYTES, 2L * kept), kept + size - limitPosition)];
        System.arraycopy(bytes, start, next, 0, kept);
        file.readFully(limitPosition, ByteBuffer.wrap(next, kept, next.length - kept));
        limitPosition += next.length - kept;
        int moved = at - start;
        bytes = next;
        limit = next.length;
        start = 0;
        return moved;
    }
}
