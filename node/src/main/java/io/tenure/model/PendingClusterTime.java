package io.tenure.model;

import io.tenure.raft.TimeReading;
import io.tenure.stage.Wakeable;
import java.util.concurrent.atomic.AtomicLong;

/** Passes cluster time to the log stage to persist: once a second, or at once on a rewind or a new term. */
public final class PendingClusterTime {
    private static final long EVERY_MILLIS = 1000;

    private final Wakeable logStage;
    private volatile TimeReading wanted;
    private final AtomicLong latestMillis;

    /** Starts with the time that was recovered from disk. */
    public PendingClusterTime(TimeReading noted, Wakeable logStage) {
        this.wanted = noted;
        this.latestMillis = new AtomicLong(noted.millis());
        this.logStage = logStage;
    }

    /** The Raft agent calls this before it queues the log writes of the same turn. */
    public void offer(TimeReading time) {
        latestMillis.lazySet(time.millis());
        if (time.millis() < wanted.millis()
                || time.term() != wanted.term()
                || time.millis() - wanted.millis() >= EVERY_MILLIS) {
            wanted = time;
            logStage.wake();
        }
    }

    /** Returns the time to persist. If it has moved back, it must precede the log writes dequeued so far. */
    public TimeReading wanted() {
        return wanted;
    }

    /** The time that was offered last. Any thread may call it. */
    public long latestMillis() {
        return latestMillis.get();
    }
}
