package io.tenure.raft;

import java.util.function.Predicate;

/**
 * Detects a leader that keeps its lease but commits nothing, as on a link that passes heartbeats and drops large frames
 * (docs/internals/lease.md, 9). Another leader may do better. The timeout counts from the last progress, not from the
 * oldest pending write, which can be old on a healthy, busy leader too.
 */
final class CommitWatchdog {
    /**
     * A leader steps down after this many maximum election timeouts without progress, and postpones its next election
     * by as many.
     */
    static final int TIMEOUTS = 4;

    private final NodeState node;
    private final Followers followers;
    private final Predicate<Progress> isHeard;
    private long reached;
    private long snapshotBytes;
    private long progressNanos;
    /** Whether entries are waiting for a majority with no known reason for the delay. */
    private boolean isWaiting;

    CommitWatchdog(NodeState node, Followers followers, Predicate<Progress> isHeard) {
        this.isHeard = isHeard;
        this.node = node;
        this.followers = followers;
        this.progressNanos = node.now;
    }

    /**
     * Checks for progress, once per turn.
     *
     * @param majorityIndex the last index that is durable on a majority
     * @param waiting whether commits are waiting for an earlier leader's lease to end
     */
    void checkProgress(long majorityIndex, boolean waiting) {
        long stored = 0;
        boolean isAnyFullOrLoading = node.diskFull;
        boolean advances = false;

        for (Progress follower : followers.voters()) {
            // The bytes are summed, so that progress in any snapshot transfer counts.
            stored += follower.sending() == null ? 0 : follower.sending().storedBytes();
            isAnyFullOrLoading |= isFullOrLoading(follower);
            // A voter that is already ahead of the majority does not bring the next commit closer.
            advances |= follower.takeAdvance() && follower.matchIndex() <= majorityIndex;
        }
        boolean nothingWaits = majorityIndex == node.log.lastIndex() || followers.voters().length == 0;
        // A voter that is full or loading explains the delay only if the other voters that respond are too few.
        boolean isExplained = isAnyFullOrLoading
                && !followers.areQuorum(
                        !node.diskFull, follower -> isHeard.test(follower) && !isFullOrLoading(follower));
        isWaiting = !(nothingWaits || waiting || isExplained);
        if (!isWaiting || advances || majorityIndex != reached || stored != snapshotBytes) {
            progressNanos = node.now;
        }
        reached = majorityIndex;
        snapshotBytes = stored;
    }

    /**
     * Only a recent report of loading or a full disk counts, because heartbeats on the control connection (pulses) keep
     * the lease even if the main connection stalls.
     */
    private boolean isFullOrLoading(Progress follower) {
        return follower.isReachable()
                && follower.hasReportedSince(node.now - node.timing().electionTimeoutMaxNanos())
                && (follower.isLoading() || follower.isDiskFull());
    }

    boolean isStuck() {
        return isWaiting && node.now - dueNanos() >= 0;
    }

    /** Returns when the leader will count as stuck, unless there is progress. */
    long dueNanos() {
        return isWaiting ? progressNanos + timeoutNanos(node) : Long.MAX_VALUE;
    }

    /** Returns how long a leader tries without progress, and how long it then refrains from campaigning. */
    static long timeoutNanos(NodeState node) {
        return TIMEOUTS * node.timing().electionTimeoutMaxNanos();
    }
}
