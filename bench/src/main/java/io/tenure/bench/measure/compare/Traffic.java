package io.tenure.bench.measure.compare;

import java.util.concurrent.CompletableFuture;

/** What the callers of a load do. */
interface Traffic {
    /** Starts a caller's next operation. The future fails if a response is wrong. */
    CompletableFuture<?> next(int caller);

    /** Whether {@link #next} blocks, so that each caller needs a thread. */
    default boolean blocks() {
        return false;
    }

    /** Whether it {@linkplain Clients#record records} its own results, in place of one for each operation. */
    default boolean recordsItself() {
        return false;
    }

    /** Restores the data that an operation uses up, which is not timed. Returns false if operations use up nothing. */
    default boolean refill() throws Exception {
        return false;
    }
}
