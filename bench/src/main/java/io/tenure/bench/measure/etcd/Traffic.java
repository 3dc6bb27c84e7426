package io.tenure.bench.measure.etcd;

import java.util.concurrent.CompletableFuture;

/** What the {@link Callers} of a load do. */
interface Traffic {
    /** Starts a caller's next operation, on the event loop. The future fails if a response is wrong. */
    CompletableFuture<?> next(int caller);

    /** Whether it {@linkplain Callers#record records} its own results, in place of one for each operation. */
    default boolean recordsItself() {
        return false;
    }
}
