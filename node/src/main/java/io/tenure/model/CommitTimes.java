package io.tenure.model;

/**
 * What the core knows of the way of one write, the oldest of those that were committed together. Times are on the node's clock.
 *
 * @param ownForceNanos from its appending until the leader's own disk had it; {@link #NOT_FORCED} if followers were quicker
 * @param closedBy the member whose disk completed its majority
 */
public record CommitTimes(
        long ticket, long index, long appendedAtNanos, long ownForceNanos, long committedAtNanos, int closedBy) {
    /** In the place of the time that the leader's disk took. */
    public static final long NOT_FORCED = -1;
}
