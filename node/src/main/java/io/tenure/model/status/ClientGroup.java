package io.tenure.model.status;

import java.util.SortedMap;

/**
 * The SDK clients whose nearest member is {@code nearest}.
 *
 * @param reads their recent reads at the leader; older ones weigh less, as for {@code writes}
 * @param roundTripNanos their mean round trip to each member, as far as they have reported it
 */
public record ClientGroup(int nearest, double reads, double writes, SortedMap<Integer, Long> roundTripNanos) {
    /** The weight of a request decays exponentially, to about a third after this time. */
    public static final double DECAY_NANOS = 60e9;
}
