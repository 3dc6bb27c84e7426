package io.tenure.model;

import io.tenure.raft.TimeReading;
import io.tenure.stage.Wakeable;

/** Passes cluster time to the log stage to persist: once a second, or at once on a rewind or a new term. */
public final class PendingClusterTime {
    private static final long EVERY_MILLIS = 1000;

    private final Wakeable logStage;
    private volatile TimeReading wanted;

    /** Begins with what the node has started from. */
    public PendingClusterTime(TimeReading noted, Wakeable logStage) {
        this.wanted = noted;
        this.logStage = logStage;
    }

    /** By the raft agent, before it hands over the writes of the same turn. */
    public void offer(TimeReading time) {
        if (time.millis() < wanted.millis()
                || time.term() != wanted.term()
                || time.millis() - wanted.millis() >= EVERY_MILLIS) {
            wanted = time;
            logStage.wake();
        }
    }

    /** What is to be on disk before the writes that were taken out so far. */
    public TimeReading wanted() {
        return wanted;
    }
}
