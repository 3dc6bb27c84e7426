package io.tenure.client.recipes;

import io.tenure.client.KeyRange;
import io.tenure.client.Watch;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * Picks one leader among the instances of an application: who holds a {@link FencedLock}, whose value names it. One that was paused
 * may believe that it leads when another does; its {@link HeldKey#guard} fails then.
 */
public final class Election {
    private final KeepAlive keepAlive;
    private final String key;

    /** The election under that key. */
    public Election(KeepAlive keepAlive, String key) {
        this.keepAlive = keepAlive;
        this.key = key;
    }

    /**
     * Waits until this candidate leads, however long others lead or the cluster is unreachable. Candidates take turns in the order of
     * their arrival. The candidate leads until {@link HeldKey#ended}; closing the result resigns.
     *
     * @throws io.tenure.client.TenureException if the thread is interrupted, whose flag stays set, or the key or name is too long
     * @throws IllegalStateException if the {@link KeepAlive} or its client is closed
     */
    public HeldKey campaign(String candidate) {
        return new FencedLock(keepAlive, key, candidate)
                .acquire(ChronoUnit.FOREVER.getDuration())
                .orElseThrow();
    }

    /** Who leads; empty if nobody does. */
    public Optional<String> leader() {
        return keepAlive.client.get(key, keepAlive.client.options().linearizableReadMode());
    }

    /** Tells who leads, and then each change; a deletion means that nobody does. */
    public Watch observe() {
        return keepAlive.client.listAndWatch(KeyRange.key(key));
    }
}
