package io.tenure.raft;

/**
 * How a leader sends its snapshot to one follower (paper, 7): some pieces ahead of what the follower has stored, as a round trip for
 * each would take hours between regions; no faster than the limit; from where the follower says it stands. Until it has said so, and
 * whenever it stores nothing more for long, a single piece goes.
 */
final class SnapshotSending {
    private static final int CHUNK_BYTES_MAX = 256 << 10;
    /** So few that heartbeats which wait behind them on a slow line are not late. */
    static final int CHUNKS_AHEAD_MAX = 8;

    private static final long NANOS_PER_SECOND = 1_000_000_000;

    /** So much lost time is made up for: on a busy machine every other piece is late. */
    private static final long LATE_NANOS_MAX = 50_000_000;

    private final long bytesPerSecondMax;
    private final long answerNanosMax;
    private final long leastIndex;
    private EntryId last = EntryId.NONE;
    private long totalBytes;
    /** Up to here the follower has stored it. */
    private long stored;
    /** The next piece begins here. */
    private long offset;

    /** Largest piece that was asked for. */
    private long chunkBytes;

    private boolean fetching;
    /** Whether the follower has stored something since a piece was sent again. */
    private boolean isMoving;
    /** When something was sent, or stored there, for the last time. */
    private long movedNanos;

    private long nextNanos;
    /** When the last piece was due: what timer and disk take beyond that counts towards the limit. */
    private long askedNanos;

    /**
     * Begins to send one.
     *
     * @param leastIndex for a follower whose data have outgrown its memory: from here on they fit again; 0 if any snapshot will do
     */
    SnapshotSending(Parameters parameters, Timing timing, long now, long leastIndex) {
        this.leastIndex = leastIndex;
        this.bytesPerSecondMax = parameters.snapshotBytesPerSecondMax();
        this.answerNanosMax = timing.electionTimeoutMinNanos();
        this.nextNanos = now;
    }

    /** Whether it goes to a follower whose data have outgrown its memory. */
    boolean makesRoom() {
        return leastIndex > 0;
    }

    /** The snapshot's piece to read now; null if it is not time for one. */
    Output.SnapshotFetch fetch(long now, int peer, int batchBytesMax) {
        if (fetching || now - dueNanos() < 0) {
            return null;
        }
        if (!mayGoOn()) {
            isMoving = false;
            offset = stored;
        }
        fetching = true;
        askedNanos = Math.max(nextNanos, now - LATE_NANOS_MAX);
        int bytesMax = Math.min(batchBytesMax, CHUNK_BYTES_MAX);
        chunkBytes = bytesMax;
        return new Output.SnapshotFetch(peer, last, offset, bytesMax, leastIndex);
    }

    /** When the next piece is due; {@code never} while one is being read. */
    long dueNanos(long never) {
        return fetching ? never : dueNanos();
    }

    /** The disk has the piece, which leaves now; false if it could not be had, or is not wanted. */
    boolean onFetched(long now, SnapshotChunk chunk) {
        if (!fetching) {
            return false;
        }
        fetching = false;
        if (chunk == null || chunk.last().index() < leastIndex) {
            nextNanos = now + answerNanosMax;
            return false;
        }
        if (!chunk.last().equals(last)) {
            last = chunk.last();
            stored = 0;
        }
        totalBytes = chunk.totalBytes();
        offset = Math.max(stored, chunk.offset() + chunk.bytes().length);
        movedNanos = now;
        nextNanos = askedNanos + chunk.bytes().length * NANOS_PER_SECOND / bytesPerSecondMax;
        return true;
    }

    /** The follower has stored a piece, or wants another one: it may have begun before, or have found damage. */
    void onWanted(long now, EntryId of, long wantedOffset) {
        if (!of.equals(last) || wantedOffset > totalBytes || wantedOffset == stored) {
            return;
        }
        offset = wantedOffset < stored ? wantedOffset : Math.max(offset, wantedOffset);
        stored = wantedOffset;
        isMoving = true;
        movedNanos = now;
    }

    /** How much of it the follower has stored. */
    long storedBytes() {
        return stored;
    }

    long totalBytes() {
        return totalBytes;
    }

    /** Whether all of it has been sent, and pieces do arrive: the follower has yet to look through it and put it in its place. */
    boolean isSent() {
        return stored > 0 && offset == totalBytes;
    }

    /** With all of it under way, or too much, the follower is to be heard of first. */
    private boolean mayGoOn() {
        long aheadMax = isMoving ? CHUNKS_AHEAD_MAX * chunkBytes : 1;
        return last.equals(EntryId.NONE) || (offset < totalBytes && offset - stored < aheadMax);
    }

    private long dueNanos() {
        return mayGoOn() ? nextNanos : Math.max(nextNanos, movedNanos + answerNanosMax);
    }
}
