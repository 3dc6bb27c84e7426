package io.tenure.model.status;

import java.util.concurrent.atomic.AtomicLong;

/** Counts the renewals with the flag {@code keeps} that this node has accepted as the leader. One thread writes it. */
public final class RenewalCounts {
    private final AtomicLong logged = new AtomicLong();
    private final AtomicLong unlogged = new AtomicLong();

    public void add(boolean hasEntry, int count) {
        (hasEntry ? logged : unlogged).addAndGet(count);
    }

    /** The renewals whose transaction needed a log entry. */
    public long logged() {
        return logged.get();
    }

    /** The renewals that were only noted in memory. */
    public long unlogged() {
        return unlogged.get();
    }
}
