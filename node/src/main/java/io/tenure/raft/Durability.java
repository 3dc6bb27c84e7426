package io.tenure.raft;

import java.util.ArrayDeque;

/**
 * Tracks which changes are durable. Changes accumulate in one {@link Persist} until the journal takes it, and messages
 * wait here until the hard state is durable. Completions carry a sequence number, so an index that was truncated and
 * rewritten is never mistaken for durable.
 */
final class Durability {
    /** Limits the messages that wait for the hard state. Further ones are dropped, as any network may do. */
    private static final int HELD_MAX = 1024;

    /** A write taken by the journal; {@code lastIndex} shrinks when its entries are truncated. */
    private static final class Outstanding {
        private final long seq;
        private final long sinceNanos;
        private long lastIndex;

        private Outstanding(long seq, long sinceNanos, long lastIndex) {
            this.seq = seq;
            this.sinceNanos = sinceNanos;
            this.lastIndex = lastIndex;
        }
    }

    private record Held(long seq, Output.Send send) {}

    private final ArrayDeque<Outstanding> outstanding = new ArrayDeque<>();
    private final ArrayDeque<Held> held = new ArrayDeque<>();

    private long pendingSeq = 1;
    private boolean pending;
    private long pendingSinceNanos;
    private HardState pendingHardState;
    private long pendingTruncateFrom;
    private EntryList pendingEntries = new EntryList();
    private EntryId pendingInstall;
    private long lastIndex;

    private long durableSeq;
    private long durableIndex;
    private long hardStateSeq;
    private long hardStateSinceNanos;

    /** The disk's deadline counts from this time at the earliest, because fsyncs have extended it. */
    private long countsFromNanos = Long.MIN_VALUE;

    /** Starts with a log that recovery has synced up to {@code durableIndex}. */
    Durability(long durableIndex) {
        this.durableIndex = durableIndex;
        this.lastIndex = durableIndex;
    }

    void append(long now, EntryRange entries) {
        open(now);
        pendingEntries.append(entries);
        lastIndex += entries.size();
    }

    /**
     * Schedules a truncation from {@code index} on. Those entries no longer count as durable, even if a write in flight
     * completes.
     */
    void truncateFrom(long now, long index) {
        open(now);
        long firstPending = lastIndex - pendingEntries.size() + 1;
        if (index >= firstPending) {
            pendingEntries.keepFirst((int) (index - firstPending));
        } else {
            pendingEntries.clear();
            pendingTruncateFrom = pendingTruncateFrom == 0 ? index : Math.min(pendingTruncateFrom, index);
        }
        lastIndex = index - 1;
        durableIndex = Math.min(durableIndex, lastIndex);
        for (Outstanding write : outstanding) {
            write.lastIndex = Math.min(write.lastIndex, lastIndex);
        }
    }

    /**
     * Schedules replacing the log with a snapshot, and returns the write's sequence number. Until that write completes,
     * no entry after {@code kept}, the commit index, counts as durable.
     */
    long install(long now, EntryId last, long kept) {
        open(now);
        pendingEntries.clear();
        pendingTruncateFrom = 0;
        pendingInstall = last;
        durableIndex = Math.min(durableIndex, kept);
        for (Outstanding write : outstanding) {
            write.lastIndex = Math.min(write.lastIndex, kept);
        }
        lastIndex = last.index();
        return pendingSeq;
    }

    /** The hard state changed: messages wait until it is durable. */
    void changeHardState(long now, HardState hardState) {
        open(now);
        pendingHardState = hardState;
        hardStateSeq = pendingSeq;
        hardStateSinceNanos = now;
    }

    /** Returns when the hard state last changed. */
    long hardStateSinceNanos() {
        return hardStateSinceNanos;
    }

    /** Passes the unchanged hard state to the journal, which then checks that the disk responds. */
    void checkDisk(long now, HardState hardState) {
        open(now);
        pendingHardState = hardState;
    }

    /** Returns the accumulated changes as one write for the journal, or null if there are none. */
    Persist take() {
        if (!pending) {
            return null;
        }
        long firstIndex = lastIndex - pendingEntries.size() + 1;
        EntryList entries = pendingEntries;
        pendingEntries = new EntryList();
        Persist persist =
                new Persist(pendingSeq, pendingHardState, pendingTruncateFrom, firstIndex, entries, pendingInstall);
        outstanding.add(new Outstanding(pendingSeq, pendingSinceNanos, lastIndex));
        pending = false;
        pendingSeq++;
        pendingHardState = null;
        pendingTruncateFrom = 0;
        pendingInstall = null;
        return persist;
    }

    /**
     * Records that all writes up to {@code seq} are synced, and moves the messages that waited for them to
     * {@code output}.
     */
    void persisted(long seq, Output output) {
        while (!outstanding.isEmpty() && outstanding.peek().seq <= seq) {
            durableIndex = Math.max(durableIndex, outstanding.poll().lastIndex);
        }
        durableSeq = Math.max(durableSeq, seq);
        while (!held.isEmpty() && held.peek().seq <= durableSeq) {
            output.messages.add(held.poll().send);
        }
    }

    /**
     * Sends once the hard state is durable, so no peer sees a term or vote that a crash could undo. Drops the message
     * if too many wait.
     */
    void send(int to, Message message, Output output) {
        Output.Send send = new Output.Send(to, message);
        if (isHardStateDurable()) {
            output.messages.add(send);
        } else if (held.size() < HELD_MAX) {
            held.add(new Held(hardStateSeq, send));
        }
    }

    boolean isDone(long seq) {
        return seq <= durableSeq;
    }

    boolean isHardStateDurable() {
        return hardStateSeq <= durableSeq;
    }

    /** Returns the last index up to which the log on disk matches the log in memory. */
    long durableIndex() {
        return durableIndex;
    }

    boolean isIdle() {
        return !pending && outstanding.isEmpty();
    }

    /** Returns the size of the entries that the journal has not taken yet. */
    long untakenBytes() {
        return pendingEntries.memoryBytes();
    }

    /** Returns when the wait for the oldest unfinished write began, or {@code now} if there is none. */
    long oldestSinceNanos(long now) {
        long sinceNanos = !outstanding.isEmpty() ? outstanding.peek().sinceNanos : pending ? pendingSinceNanos : now;
        return Math.max(sinceNanos, countsFromNanos);
    }

    /** Stops counting up to {@code nanos} of the time for which the unfinished writes have waited. */
    void extendDeadline(long now, long nanos) {
        countsFromNanos = Math.min(now, oldestSinceNanos(now) + nanos);
    }

    private void open(long now) {
        if (!pending) {
            pending = true;
            pendingSinceNanos = now;
        }
    }
}
