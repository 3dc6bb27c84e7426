package io.tenure.model.status;

import java.util.SortedMap;

/**
 * The clients whose nearest member is {@code nearest}.
 *
 * @param reads their recent reads at the leader; older ones weigh less, as for {@code writes}
 * @param roundTripNanos their mean round trip to each member, as far as they have reported it
 */
public record ClientGroup(int nearest, double reads, double writes, SortedMap<Integer, Long> roundTripNanos) {}
