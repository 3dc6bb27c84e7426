package io.tenure.replica;

import io.tenure.kv.store.SessionTable;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;

/**
 * Measures how far back the session table reaches. Log entries have no time, so it samples the commit index. The Raft
 * agent's thread updates it once a second, and any thread may read it.
 */
public final class SessionMeter {
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Samples are this fraction of the horizon apart, so that ten years need about 1,000 of them. */
    private static final int PRECISION = 64;

    private record Sample(long nanos, long commitIndex) {}

    private final SessionTable sessions;
    private final Deque<Sample> samples = new ArrayDeque<>();
    private long updatedNanos;
    private volatile long horizonNanos;
    private volatile long evictions;

    SessionMeter(SessionTable sessions) {
        this.sessions = sessions;
    }

    void endTurn(long now, long commitIndex) {
        if (!samples.isEmpty() && now - updatedNanos < PERIOD_NANOS) {
            return;
        }
        updatedNanos = now;
        while (!samples.isEmpty() && samples.getFirst().commitIndex() < sessions.completeAbove()) {
            samples.removeFirst();
        }
        if (samples.isEmpty() || now - samples.getLast().nanos() >= horizonNanos / PRECISION) {
            samples.add(new Sample(now, commitIndex));
        }
        horizonNanos = now - samples.getFirst().nanos();
        evictions = sessions.evictions();
    }

    /** Returns the age up to which writes are remembered. It counts from 0 after a start or a received snapshot. */
    public long horizonNanos() {
        return horizonNanos;
    }

    /** Returns how many sessions were evicted since the start. */
    public long evictions() {
        return evictions;
    }
}
