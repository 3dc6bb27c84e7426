package io.tenure.replica;

import io.tenure.model.CommitTimes;
import io.tenure.raft.Input;
import io.tenure.raft.Output;
import io.tenure.stage.Clock;
import java.util.List;
import java.util.function.Consumer;

/**
 * Times the entries of each leader turn from append to commit, for the flight recorder. It costs a few memory stores
 * per turn, however many writes the turn has. Confined to the Raft agent's thread.
 */
final class CommitTimer {
    /** With more under way, later turns are taken for the last one that had room. */
    static final int TURNS_MAX = 4096;

    /** The entries of one turn. */
    private static final class Turn {
        private long lastIndex;
        private long appendedAtNanos;
        private long ownForceNanos;
        private int closedBy;
    }

    private final Clock clock;
    private final Consumer<CommitTimes> recorder;

    /** By number modulo its length; filled as it is needed. */
    private final Turn[] turns = new Turn[TURNS_MAX];

    // Numbers of the first turn that is not committed, not forced here, not on a majority, and not begun.
    private long uncommitted;
    private long unforced;
    private long unclosed;
    private long next;

    private long lastIndex;
    private long committedIndex;

    /** The holder of a read lease that the entries up to {@link #heldIndex} were last seen to wait for. */
    private int holder;

    private long heldIndex;

    CommitTimer(Clock clock, Consumer<CommitTimes> recorder) {
        this.clock = clock;
        this.recorder = recorder;
    }

    /** Another term has its leader, and so much is committed. */
    void reset(long commitIndex) {
        forgetTurns();
        heldIndex = 0;
        lastIndex = commitIndex;
        committedIndex = commitIndex;
    }

    private void forgetTurns() {
        uncommitted = 0;
        unforced = 0;
        unclosed = 0;
        next = 0;
    }

    void onForced(long now, long index) {
        for (; unforced < next && turn(unforced).lastIndex <= index; unforced++) {
            turn(unforced).ownForceNanos = now - turn(unforced).appendedAtNanos;
        }
    }

    void onMajority(int closedBy, long index) {
        for (; unclosed < next && turn(unclosed).lastIndex <= index; unclosed++) {
            turn(unclosed).closedBy = closedBy;
        }
    }

    /** A majority has the entries up to this index, but they wait for the holder of a read lease. Call it after {@link #endTurn}. */
    void onHeld(int awaited, long index) {
        holder = awaited;
        heldIndex = index;
    }

    /** A leader's turn is over, with these tickets ready for the applier. */
    void endTurn(long now, long logEnd, long commitIndex, List<Output.Ready> ready) {
        Output.Ready first = oldestWrite(ready);
        committedIndex = commitIndex;
        for (; uncommitted < unclosed && turn(uncommitted).lastIndex <= commitIndex; uncommitted++) {
            Turn turn = turn(uncommitted);
            if (first != null && first.index() <= turn.lastIndex) {
                recorder.accept(new CommitTimes(
                        first.ticket(),
                        first.index(),
                        turn.appendedAtNanos,
                        turn.ownForceNanos,
                        now,
                        turn.lastIndex <= heldIndex ? holder : turn.closedBy));
                first = null;
            }
        }
        unforced = Math.max(unforced, uncommitted);
        if (logEnd > lastIndex) {
            append(logEnd);
        }
    }

    /** Not an expiry, which is nobody's, nor a resend of what was committed before; null if there is none. */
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
            forgetTurns(); // So a quiet leader needs a single one.
        }
        if (next - uncommitted < TURNS_MAX) {
            int place = (int) (next++ % TURNS_MAX);
            turns[place] = turns[place] == null ? new Turn() : turns[place];
            // The time of the turn is older than the requests that it has taken.
            turns[place].appendedAtNanos = clock.nanoTime();
            turns[place].ownForceNanos = CommitTimes.NOT_FORCED;
        }
        turn(next - 1).lastIndex = logEnd;
        lastIndex = logEnd;
    }

    private Turn turn(long number) {
        return turns[(int) (number % TURNS_MAX)];
    }
}
