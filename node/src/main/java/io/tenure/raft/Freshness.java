package io.tenure.raft;

import java.util.List;
import java.util.OptionalLong;

/**
 * Bounds the staleness of a node's data, for readers (docs/internals/lease.md, 8.4). It holds pairs of a time and an
 * index: a node that has applied the index has every write that any client saw before that time. This stays true across
 * leader changes. Immutable.
 */
public final class Freshness {
    /**
     * A time and index that a leader has confirmed.
     *
     * @param sinceNanos when this node sent the message that the leader replied to, on this node's clock
     * @param index the higher of the leader's commit index and offered index after it received that message
     */
    public record Confirmed(long sinceNanos, long index) {}

    private final Confirmed[] confirmed;

    /** The list must be ordered oldest first. */
    Freshness(List<Confirmed> confirmed) {
        this.confirmed = confirmed.toArray(Confirmed[]::new);
    }

    /** Returns the latest time at which the data up to {@code appliedIndex} is known to have been current, if any. */
    public OptionalLong sinceNanos(long appliedIndex) {
        for (int i = confirmed.length - 1; i >= 0; i--) {
            if (confirmed[i].index <= appliedIndex) {
                return OptionalLong.of(confirmed[i].sinceNanos);
            }
        }
        return OptionalLong.empty();
    }
}
