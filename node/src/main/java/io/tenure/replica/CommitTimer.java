package io.tenure.replica;

import io.tenure.model.status.CommitTimes;
import io.tenure.raft.Input;
import io.tenure.raft.Output;
import io.tenure.stage.Clock;
import java.util.List;
import java.util.function.Consumer;

/**
 * Times the entries that a leader appends in each turn of its loop until they commit, for the report of slow writes. It
 * costs a few memory stores per turn, however many writes the turn has. Confined to the Raft agent's thread.
 */
final class CommitTimer {
    /**
     * The most loop turns with uncommitted entries that are timed separately. Later ones are merged into the last of
     * them.
     */
    static final int TURNS_MAX = 4096;

    /** The timings that all entries appended in one turn share. */
    private static final class Turn {
        private long lastIndex;
        private long appendedAtNanos;
        private long ownFsyncNanos;
        private int closedBy;
    }

    private final Clock clock;
    private final Consumer<CommitTimes> recorder;

    /** A ring that is indexed by turn number. Its elements are allocated on first use. */
    private final Turn[] turns = new Turn[TURNS_MAX];

    // Turn numbers: the first uncommitted, the first not synced here, the first not on a majority, and the next.
    private long uncommitted;
    private long unsynced;
    private long unreplicated;
    private long next;

    private long lastIndex;
    private long committedIndex;

    /** The follower with a read lease that most recently delayed the commit of the entries up to {@link #heldIndex}. */
    private int holder;

    private long heldIndex;

    CommitTimer(Clock clock, Consumer<CommitTimes> recorder) {
        this.clock = clock;
        this.recorder = recorder;
    }

    /** Starts over for a new term. */
    void reset(long commitIndex) {
        forgetTurns();
        heldIndex = 0;
        lastIndex = commitIndex;
        committedIndex = commitIndex;
    }

    private void forgetTurns() {
        uncommitted = 0;
        unsynced = 0;
        unreplicated = 0;
        next = 0;
    }

    void onSynced(long now, long index) {
        for (; unsynced < next && turn(unsynced).lastIndex <= index; unsynced++) {
            turn(unsynced).ownFsyncNanos = now - turn(unsynced).appendedAtNanos;
        }
    }

    void onMajority(int closedBy, long index) {
        for (; unreplicated < next && turn(unreplicated).lastIndex <= index; unreplicated++) {
            turn(unreplicated).closedBy = closedBy;
        }
    }

    /**
     * Records that a majority has the entries up to {@code index}, but a follower with a read lease does not. Call it
     * after {@link #endTurn}.
     */
    void onHeld(int awaited, long index) {
        holder = awaited;
        heldIndex = index;
    }

    /**
     * Reports the timings of the oldest write committed in this turn, and starts timing the entries appended in this
     * turn.
     */
    void endTurn(long now, long logEnd, long commitIndex, List<Output.Ready> ready) {
        Output.Ready first = oldestWrite(ready);
        committedIndex = commitIndex;
        for (; uncommitted < unreplicated && turn(uncommitted).lastIndex <= commitIndex; uncommitted++) {
            Turn turn = turn(uncommitted);
            if (first != null && first.index() <= turn.lastIndex) {
                recorder.accept(new CommitTimes(
                        first.ticket(),
                        first.index(),
                        turn.appendedAtNanos,
                        turn.ownFsyncNanos,
                        now,
                        turn.lastIndex <= heldIndex ? holder : turn.closedBy));
                first = null;
            }
        }
        unsynced = Math.max(unsynced, uncommitted);
        if (logEnd > lastIndex) {
            append(logEnd);
        }
    }

    /** Returns the first newly committed client write, or null. Expiry and retries of committed writes are skipped. */
    private Output.Ready oldestWrite(List<Output.Ready> ready) {
        for (int i = 0; i < ready.size(); i++) {
            if (ready.get(i).ticket() != Input.NO_TICKET && ready.get(i).index() > committedIndex) {
                return ready.get(i);
            }
        }
        return null;
    }

    private void append(long logEnd) {
        if (uncommitted == next) {
            forgetTurns(); // Restarting the ring lets a lightly loaded leader reuse one Turn object.
        }
        if (next - uncommitted < TURNS_MAX) {
            int slot = (int) (next++ % TURNS_MAX);
            turns[slot] = turns[slot] == null ? new Turn() : turns[slot];
            // Read the clock again, because requests may have arrived after the turn began.
            turns[slot].appendedAtNanos = clock.nanoTime();
            turns[slot].ownFsyncNanos = CommitTimes.NOT_SYNCED;
        }
        turn(next - 1).lastIndex = logEnd;
        lastIndex = logEnd;
    }

    private Turn turn(long number) {
        return turns[(int) (number % TURNS_MAX)];
    }
}
