package io.tenure.model;

import java.util.List;

/**
 * What each member would be like as leader, as the present one sees it.
 *
 * @param outlooks of all members, by id
 * @param reads that this rests on; with no writes either, as if there were as many clients at each member
 */
public record Placement(List<Outlook> outlooks, long reads, long writes) {
    /**
     * One member in the leader's place.
     *
     * @param region null if it is not known
     * @param rank how much it is wanted by the settings: the more, the larger
     * @param isFit whether it could take over now
     * @param waits null if not known
     */
    public record Outlook(int node, String region, int rank, boolean isFit, Waits waits) {}

    /** What clients would wait for distance alone: on average, and 99 of 100 requests at most. */
    public record Waits(long readMeanNanos, long readP99Nanos, long writeMeanNanos, long writeP99Nanos) {}
}
