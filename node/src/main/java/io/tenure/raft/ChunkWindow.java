package io.tenure.raft;

import java.util.ArrayDeque;

/**
 * Decides how much of a snapshot may be in flight. A distant follower needs a large window. On a narrow link or a slow
 * disk, that would only build a queue and delay the heartbeats behind it. So the window grows while chunks are stored
 * about as quickly as ever, and shrinks when they take twice as long.
 */
final class ChunkWindow {
    /** The window starts with this many chunks, and shrinks no further. Every version queues twice as many. */
    static final int CHUNKS_MIN = 8;

    static final int CHUNKS_MAX = 256;

    private record Chunk(long endOffset, long sentNanos) {}

    private final ArrayDeque<Chunk> inflight = new ArrayDeque<>();
    private final int chunkBytes;
    private final int chunksMax;
    private int chunks;
    private long quickestNanos = Long.MAX_VALUE;
    /** The end of the last chunk that filled the window. A window that is not filled has no reason to grow. */
    private long filledAtOffset;

    ChunkWindow(int chunkBytes, long inflightBytesMax) {
        this.chunkBytes = chunkBytes;
        chunksMax = (int) Math.max(1, Math.min(CHUNKS_MAX, inflightBytesMax / chunkBytes));
        restart();
    }

    long bytes() {
        return (long) chunks * chunkBytes;
    }

    void onSent(long now, long endOffset) {
        inflight.add(new Chunk(endOffset, now));
        if (inflight.size() >= chunks) {
            filledAtOffset = endOffset;
        }
    }

    void onStored(long now, long offset) {
        while (!inflight.isEmpty() && inflight.peek().endOffset <= offset) {
            Chunk stored = inflight.remove();
            long tookNanos = now - stored.sentNanos;
            quickestNanos = Math.min(quickestNanos, tookNanos);
            if (tookNanos > 2 * quickestNanos) {
                resize(chunks - 1);
            } else if (stored.endOffset <= filledAtOffset) {
                resize(chunks + 1);
            }
        }
    }

    /** Forgets the chunks in flight, because they will be sent again. */
    void restart() {
        inflight.clear();
        filledAtOffset = 0;
        resize(CHUNKS_MIN);
    }

    private void resize(int wanted) {
        chunks = Math.min(chunksMax, Math.max(CHUNKS_MIN, wanted));
    }
}
