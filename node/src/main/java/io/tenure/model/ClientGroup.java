package io.tenure.model;

import java.util.SortedMap;

/**
 * Clients that are nearest to the same member.
 *
 * @param nearest id of that member
 * @param reads that they made of late, at the leader; older ones count for less
 * @param writes the same of writes
 * @param roundTripNanos from them to the members, on average, as far as they have told
 */
public record ClientGroup(int nearest, double reads, double writes, SortedMap<Integer, Long> roundTripNanos) {}
