package io.tenure.raft;

import java.util.ArrayDeque;

/** Counts the memory of entries that are committed but not yet applied. They accumulate while a snapshot is loaded. */
final class Unapplied {
    private record Commit(long index, long bytes) {}

    private final ArrayDeque<Commit> commits = new ArrayDeque<>();
    /**
     * The total memory of the entries committed since boot. {@link #appliedBytes} is the part that has been applied.
     */
    private long committedBytes;

    private long appliedBytes;

    void onCommit(long index, long bytes) {
        committedBytes += bytes;
        commits.add(new Commit(index, committedBytes));
    }

    void onApplied(long index) {
        while (!commits.isEmpty() && commits.peek().index <= index) {
            appliedBytes = commits.poll().bytes;
        }
    }

    /** Counts all entries as applied, because an installed snapshot includes them. */
    void clear() {
        commits.clear();
        appliedBytes = committedBytes;
    }

    long bytes() {
        return committedBytes - appliedBytes;
    }
}
