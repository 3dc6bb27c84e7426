package io.tenure.stage;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Limits how long one turn of a stage runs, because the stage may share its thread with heartbeats. The stage reports
 * each piece of work, roughly in bytes, and continues in its next turn once the budget is spent. The limit is a time,
 * so it also holds for code that is not compiled yet. Short turns never read the clock. Confined to one thread.
 */
public final class TurnBudget {
    /** Long work is cut into steps of about this many bytes, and the clock is read after each. */
    public static final int STEP_BYTES = 32 << 10;

    /** The fixed cost of handling a request, a log entry or a key, expressed in bytes of work. */
    public static final int ITEM_BYTES = 128;

    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /**
     * The most bytes of work in a turn. It bounds what the next stage receives, and catches a large first step, which
     * is not timed.
     */
    public static final int TURN_BYTES = 1 << 20;

    private final Clock clock;
    private long spentBytes;
    private long untimedBytes;
    private boolean isTimed;
    private long startNanos;
    private boolean isSpent;

    /** Creates a budget whose first turn has begun. */
    public TurnBudget(Clock clock) {
        this.clock = clock;
    }

    public void beginTurn() {
        spentBytes = 0;
        untimedBytes = 0;
        isTimed = false;
        isSpent = false;
    }

    /** Reports one request, entry, key or event with its size. */
    public void spendItem(long bytes) {
        spend(ITEM_BYTES + bytes);
    }

    /** Reports work that was just done. */
    public void spend(long bytes) {
        untimedBytes += bytes;
        if (untimedBytes >= STEP_BYTES) {
            long now = clock.nanoTime();
            startNanos = isTimed ? startNanos : now;
            spentBytes += untimedBytes;
            isSpent |= spentBytes >= TURN_BYTES || now - startNanos >= TURN_NANOS;
            isTimed = true;
            untimedBytes = 0;
        }
    }

    /**
     * Repeats a step of about {@link #STEP_BYTES} until it returns true, or the budget is spent.
     *
     * @return whether the work is finished
     */
    public boolean finish(BooleanSupplier step) {
        while (!step.getAsBoolean()) {
            spend(STEP_BYTES);
            if (isSpent) {
                return false;
            }
        }
        return true;
    }

    /** Whether the turn should end. It is false at the start of a turn, so each turn makes progress. */
    public boolean isSpent() {
        return isSpent;
    }
}
