package io.tenure.node;

import io.tenure.handoff.CommitTimes;
import io.tenure.raft.Output;
import java.util.List;
import java.util.function.Consumer;

/**
 * Times what a leader appends in each turn until it is committed, for the flight recorder. Costs a few stores a turn, however many
 * writes that has. Confined to the raft agent's thread.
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

    private final Consumer<CommitTimes> recorder;

    /** By number modulo its length; filled as it is needed. */
    private final Turn[] turns = new Turn[TURNS_MAX];

    // Numbers of the first turn that is not committed, not forced here, not on a majority, and not begun.
    private long uncommitted;
    private long unforced;
    private long unclosed;
    private long next;

    private long lastIndex;

    CommitTimer(Consumer<CommitTimes> recorder) {
        this.recorder = recorder;
    }

    /** Another term has its leader, and the log ends there. */
    void reset(long index) {
        uncommitted = 0;
        unforced = 0;
        unclosed = 0;
        next = 0;
        lastIndex = index;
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

    /** A leader's turn is over, with these tickets ready for the applier. */
    void endTurn(long now, long logEnd, long commitIndex, List<Output.Ready> ready) {
        Output.Ready first = ready.isEmpty() ? null : ready.get(0);
        for (; uncommitted < unclosed && turn(uncommitted).lastIndex <= commitIndex; uncommitted++) {
            Turn turn = turn(uncommitted);
            if (first != null && first.index() <= turn.lastIndex) {
                recorder.accept(new CommitTimes(
                        first.ticket(), first.index(), turn.appendedAtNanos, turn.ownForceNanos, now, turn.closedBy));
                first = null;
            }
        }
        unforced = Math.max(unforced, uncommitted);
        if (logEnd > lastIndex) {
            append(now, logEnd);
        }
    }

    private void append(long now, long logEnd) {
        if (uncommitted == next) {
            reset(lastIndex); // So a quiet leader needs a single one.
        }
        if (next - uncommitted < TURNS_MAX) {
            int place = (int) (next++ % TURNS_MAX);
            turns[place] = turns[place] == null ? new Turn() : turns[place];
            turns[place].appendedAtNanos = now;
            turns[place].ownForceNanos = CommitTimes.NOT_FORCED;
        }
        turn(next - 1).lastIndex = logEnd;
        lastIndex = logEnd;
    }

    private Turn turn(long number) {
        return turns[(int) (number % TURNS_MAX)];
    }
}
