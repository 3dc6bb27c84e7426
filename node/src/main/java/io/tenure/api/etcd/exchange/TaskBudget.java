package io.tenure.api.etcd.exchange;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Limits the work of one task to about 1 MiB, because all clients of the port share its thread. It also limits the
 * time, because a read of one key at an old revision can search the whole ring.
 */
public final class TaskBudget {
    public static final int BYTES = 1 << 20;
    static final long NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** Handling a key or an event takes about as long as copying so many bytes. */
    private static final int ITEM_BYTES = 128;

    private final LongSupplier clock;
    private final long startNanos;
    private long spentBytes;

    /** Creates a budget that limits only the bytes. */
    public TaskBudget() {
        this(() -> 0);
    }

    public TaskBudget(LongSupplier clock) {
        this.clock = clock;
        startNanos = clock.getAsLong();
    }

    /** Charges one key, event or step with its size. */
    public void spend(long bytes) {
        spentBytes += ITEM_BYTES + bytes;
    }

    /** It is false until something was charged, so each task makes progress. */
    public boolean isSpent() {
        return spentBytes >= BYTES || (spentBytes > 0 && spentNanos() >= NANOS);
    }

    long spentBytes() {
        return spentBytes;
    }

    long spentNanos() {
        return clock.getAsLong() - startNanos;
    }
}
