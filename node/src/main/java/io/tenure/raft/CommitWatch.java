package io.tenure.raft;

/**
 * Sees that a leader commits nothing though it is heard: what it sends with entries never arrives, as on a link that drops large frames,
 * while heartbeats keep its lease (docs/internals/lease.md, 9). Another node may do better. What counts is news, not the age of the oldest write,
 * which is large at a busy leader, too.
 */
final class CommitWatch {
    /** So many of the longest election timeouts without any news end a leadership, and keep its leader from standing again. */
    static final int TIMEOUTS = 4;

    private final NodeState node;
    private final Followers followers;
    private long reached;
    private long snapshotBytes;
    private long newsNanos;
    /** Whether anything waits to be committed that could be. */
    private boolean isWaiting;

    CommitWatch(NodeState node, Followers followers) {
        this.node = node;
        this.followers = followers;
        this.newsNanos = node.now;
    }

    /**
     * Looks once a turn.
     *
     * @param majorityIndex up to here a majority holds the log durably
     * @param waiting whether commits wait for something else: an old lease, or room on disks
     */
    void look(long majorityIndex, boolean waiting) {
        long stored = 0;
        boolean loads = false;
        for (Progress follower : followers.voters()) {
            // The bytes of all that are sent, so that a step of any of them is news.
            stored += follower.sending() == null ? 0 : follower.sending().storedBytes();
            loads |= follower.isLoading() || follower.isDiskFull();
        }
        boolean nothingWaits = majorityIndex == node.log.lastIndex() || followers.voters().length == 0;
        isWaiting = !(nothingWaits || waiting || loads || node.diskFull);
        if (!isWaiting || majorityIndex != reached || stored != snapshotBytes) {
            newsNanos = node.now;
        }
        reached = majorityIndex;
        snapshotBytes = stored;
    }

    /** Whether to lead no more. */
    boolean isStuck() {
        return isWaiting && node.now - dueNanos() >= 0;
    }

    /** When it is so, if there is no news before. */
    long dueNanos() {
        return isWaiting ? newsNanos + restNanos(node) : Long.MAX_VALUE;
    }

    /** How long a leader tries; and how long it then leaves it to others. */
    static long restNanos(NodeState node) {
        return TIMEOUTS * node.timing().electionTimeoutMaxNanos();
    }
}
