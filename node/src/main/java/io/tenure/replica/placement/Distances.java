package io.tenure.replica.placement;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/** The round-trip times between members, indexed by source and then by destination. */
public record Distances(SortedMap<Integer, SortedMap<Integer, Long>> nanos) {
    public static final long UNKNOWN = -1;

    /** The round-trip time as measured by {@code from}, or otherwise by {@code to}, or {@link #UNKNOWN}. */
    public long between(int from, int to) {
        if (from == to) {
            return 0;
        }
        Long there = measured(from, to);
        Long back = there == null ? measured(to, from) : there;
        return back == null ? UNKNOWN : back;
    }

    private Long measured(int from, int to) {
        return nanos.containsKey(from) ? nanos.get(from).get(to) : null;
    }

    /** The round-trip time from this leader to its nearest majority, or {@link #UNKNOWN}. */
    long toMajority(int leader, List<Integer> members) {
        List<Long> others = new ArrayList<>();
        for (int member : members) {
            long nanosBetween = between(leader, member);
            if (member != leader && nanosBetween != UNKNOWN) {
                others.add(nanosBetween);
            }
        }
        int needed = members.size() / 2;
        others.sort(null);
        return needed == 0 ? 0 : others.size() < needed ? UNKNOWN : others.get(needed - 1);
    }
}
