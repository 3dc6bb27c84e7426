package io.tenure.kv.watch;

import io.tenure.model.request.KeyInterval;
import io.tenure.protocol.proto.WatchRequest;
import java.util.concurrent.TimeUnit;

/** One pending long-poll request for changes. */
public final class Poll {
    private static final int OVERHEAD_BYTES = 512;

    final long number;
    final KeyInterval span;
    final long afterIndex;
    final long untilIndex;
    final long dueNanos;
    final Watcher watcher;

    /** The last log index that has been searched for this poll. */
    long searchedIndex;
    /** Whether the poll is in {@link IdlePolls}. */
    boolean isIdle;

    Poll(long number, KeyInterval span, WatchRequest request, long now, Watcher watcher) {
        this.number = number;
        this.span = span;
        this.watcher = watcher;
        afterIndex = request.getAfterIndex();
        untilIndex = request.getUntilIndex() == 0 ? Long.MAX_VALUE : request.getUntilIndex();
        dueNanos = now + TimeUnit.MILLISECONDS.toNanos(request.getWaitMillis());
        searchedIndex = afterIndex;
    }

    /** Marks the log as searched up to {@code index}, but no further than the client asked. */
    void advanceTo(long index) {
        searchedIndex = Math.max(searchedIndex, Math.min(index, untilIndex));
    }

    int bytes() {
        return OVERHEAD_BYTES + span.bytes();
    }
}
