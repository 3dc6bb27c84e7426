package io.tenure.raft;

import java.util.Arrays;

/** A byte range of a snapshot file. Callers must not change the bytes. */
public final class SnapshotChunk {
    private final EntryId last;
    private final long totalBytes;
    private final long offset;
    private final byte[] bytes;

    /**
     * Makes a chunk.
     *
     * @param last position of the last entry that the snapshot includes, which identifies it
     * @param totalBytes size of the whole file
     * @param offset where in the file the chunk begins
     * @param bytes the data, which is not copied
     */
    public SnapshotChunk(EntryId last, long totalBytes, long offset, byte[] bytes) {
        this.last = last;
        this.totalBytes = totalBytes;
        this.offset = offset;
        this.bytes = bytes;
    }

    public EntryId last() {
        return last;
    }

    public long totalBytes() {
        return totalBytes;
    }

    public long offset() {
        return offset;
    }

    public byte[] bytes() {
        return bytes;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof SnapshotChunk chunk
                && chunk.last.equals(last)
                && chunk.totalBytes == totalBytes
                && chunk.offset == offset
                && Arrays.equals(chunk.bytes, bytes);
    }

    @Override
    public int hashCode() {
        return last.hashCode() * 31 + Long.hashCode(offset);
    }

    @Override
    public String toString() {
        return "SnapshotChunk[last=" + last + ", " + offset + "+" + bytes.length + " of " + totalBytes + ']';
    }
}
