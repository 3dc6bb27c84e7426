package io.tenure.raft;

/**
 * Sends a snapshot to one follower (paper, 7), at a limited rate, from the offset that the follower requests. Chunks
 * are pipelined, because a round trip for each would take hours between regions. Only one is in flight at the start and
 * after a timeout.
 */
final class SnapshotSending {
    private static final int CHUNK_BYTES_MAX = 256 << 10;

    private static final long NANOS_PER_SECOND = 1_000_000_000;

    /** The rate limiter makes up for delays of up to this length, because many chunks are late on a busy machine. */
    private static final long LATE_NANOS_MAX = 50_000_000;

    private final long bytesPerSecondMax;
    private final long replyTimeoutNanos;
    private final long leastIndex;
    private final int chunkBytes;
    private final ChunkWindow window;
    private EntryId last = EntryId.NONE;
    private long totalBytes;
    /** The number of bytes that the follower has stored. */
    private long stored;
    /** The file offset of the next chunk. */
    private long offset;

    private boolean fetching;
    /** Whether the follower has made progress since the start or the last timeout. */
    private boolean isMoving;
    /** The sequence number of the last chunk while it may still be queued on the link, and 0 afterwards. */
    private long queuedSeq;

    /** When a chunk was last sent, left the link, or was acknowledged. */
    private long movedNanos;

    private long nextNanos;
    /**
     * When the last chunk was due. The next is scheduled from this time, so that timer and disk delays do not lower the
     * rate.
     */
    private long askedNanos;

    /**
     * {@code leastIndex} is the index from which the data fits into the follower's memory again, or 0 if any snapshot
     * will do.
     */
    SnapshotSending(Parameters parameters, Timing timing, long now, long leastIndex) {
        this.leastIndex = leastIndex;
        this.bytesPerSecondMax = parameters.snapshotBytesPerSecondMax();
        this.replyTimeoutNanos = timing.electionTimeoutMinNanos();
        this.nextNanos = now;
        this.chunkBytes = Math.min(parameters.batchBytesMax(), CHUNK_BYTES_MAX);
        this.window = new ChunkWindow(chunkBytes, parameters.inflightBytesMax());
    }

    /** Whether the snapshot is for a follower that is out of memory. */
    boolean freesMemory() {
        return leastIndex > 0;
    }

    /** Returns the request to read the next chunk, or null if none is due. */
    Output.SnapshotFetch fetch(long now, int peer) {
        if (isBlocked() || now - dueNanos() < 0) {
            return null;
        }
        if (!maySendMore()) {
            isMoving = false;
            offset = stored;
            window.restart();
        }
        fetching = true;
        askedNanos = Math.max(nextNanos, now - LATE_NANOS_MAX);

        return new Output.SnapshotFetch(peer, last, offset, chunkBytes, leastIndex);
    }

    /** Returns when the next chunk is due, or {@code never} while that depends on the disk or the link. */
    long dueNanos(long never) {
        return isBlocked() ? never : dueNanos();
    }

    /** A chunk that is only slow must not be sent again, because the copy would queue behind it. */
    private boolean isBlocked() {
        return fetching || (queuedSeq > 0 && !maySendMore());
    }

    void onSent(long seq) {
        queuedSeq = seq;
    }

    /** A reply to a later message proves that the last chunk has arrived or was lost. Its timeout starts then. */
    void onAnswered(long now, long seq) {
        if (queuedSeq > 0 && seq > queuedSeq) {
            queuedSeq = 0;
            movedNanos = now;
        }
    }

    /**
     * Records a chunk that was read from disk. Returns whether to send it, which is false if it is missing or no longer
     * needed.
     */
    boolean onFetched(long now, Input.SnapshotFetched fetched) {
        SnapshotChunk chunk = fetched.chunk();
        if (!fetching) {
            return false;
        }
        fetching = false;
        if (chunk == null || chunk.last().index() < leastIndex) {
            nextNanos = now + replyTimeoutNanos;
            return false;
        }
        if (!chunk.last().equals(last)) {
            last = chunk.last();
            stored = 0;
            window.restart();
        }
        totalBytes = chunk.totalBytes();
        offset = Math.max(stored, chunk.offset() + chunk.bytes().length);
        window.onSent(now, chunk.offset() + chunk.bytes().length);
        movedNanos = now;
        long bytesPerSecond = Math.min(bytesPerSecondMax, fetched.bytesPerSecondMax());
        nextNanos = askedNanos + chunk.bytes().length * NANOS_PER_SECOND / bytesPerSecond;
        return true;
    }

    /**
     * Records the offset that the follower wants next. It jumps if the follower resumes an earlier transfer or finds
     * corruption.
     */
    void onWanted(long now, EntryId of, long wantedOffset) {
        if (!of.equals(last) || wantedOffset > totalBytes || wantedOffset == stored) {
            return;
        }
        if (wantedOffset < stored) {
            window.restart();
        }
        window.onStored(now, wantedOffset);
        offset = wantedOffset < stored ? wantedOffset : Math.max(offset, wantedOffset);
        stored = wantedOffset;
        isMoving = true;
        movedNanos = now;
    }

    long storedBytes() {
        return stored;
    }

    long totalBytes() {
        return totalBytes;
    }

    /**
     * Whether all chunks have been sent and some were acknowledged. The follower must still verify and install the
     * snapshot.
     */
    boolean isSent() {
        return stored > 0 && offset == totalBytes;
    }

    /** Whether another chunk may be sent without waiting for an acknowledgement. */
    private boolean maySendMore() {
        long aheadMax = isMoving ? window.bytes() : 1;
        return last.equals(EntryId.NONE) || (offset < totalBytes && offset - stored < aheadMax);
    }

    private long dueNanos() {
        return maySendMore() ? nextNanos : Math.max(nextNanos, movedNanos + replyTimeoutNanos);
    }
}
