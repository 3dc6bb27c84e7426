package io.tenure.cluster;

import io.tenure.protocol.LinkState;
import java.util.Map;
import java.util.Set;

/**
 * What a member has measured of its own links and disk. Immutable.
 *
 * @param links by peer; a peer is missing for the first seconds, until it responds or counts as cut
 * @param lossyPeers the peers from which a pong has recently been late, even if the link is good
 * @param fsyncNanos the median of its recent fsyncs, or {@link #UNKNOWN}
 * @param mayLead whether it would campaign if the leader resigned
 * @param explainsDelay whether it has just paused or has a saturated link, so that a late pong does not mean loss
 * @param majority the best majority that it reaches, which may include voters that the leader does not reach
 */
public record HealthReport(
        Map<Integer, LinkState> links,
        Set<Integer> lossyPeers,
        long fsyncNanos,
        boolean mayLead,
        boolean explainsDelay,
        Majority majority) {
    public static final long UNKNOWN = -1;

    /** A majority of voters that could elect a member and store its entries, from worst to best. */
    public enum Majority {
        /** There is none. */
        NONE,
        /** It needs a disk that is slow, or has not been measured. */
        SLOW,
        FAST
    }
}
