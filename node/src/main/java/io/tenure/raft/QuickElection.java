package io.tenure.raft;

import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Shortens the election timeout after the leader has died or resigned. The survivors campaign within 30 ms, staggered
 * to avoid split votes. They retry the pre-vote quickly, as others may notice later, but only a few times, as the
 * leader may be alive. A real election keeps the normal timeout unless the vote is split, because votes need an fsync
 * and retrying would only queue more fsyncs.
 */
final class QuickElection {
    private static final long SPREAD_NANOS = 30 * Timing.NANOS_PER_MILLI;
    private static final int CANDIDACIES_MAX = 8;

    private final int self;
    private final ConfigurationLog members;
    private final TimingChoice timing;
    private final RandomGenerator random;
    private int gone;
    private int candidaciesLeft;

    QuickElection(int self, ConfigurationLog members, TimingChoice timing, RandomGenerator random) {
        this.self = self;
        this.members = members;
        this.timing = timing;
        this.random = random;
    }

    void begin(int goneLeader) {
        gone = goneLeader;
        candidaciesLeft = CANDIDACIES_MAX;
    }

    void end() {
        candidaciesLeft = 0;
    }

    /**
     * Returns the delay before campaigning. The survivors take turns in the order of their IDs, starting after the old
     * leader.
     */
    long drawFirstNanos() {
        List<Integer> voters = members.newest().voters();
        int nodes = voters.size();
        int turn = Math.floorMod(voters.indexOf(self) - voters.indexOf(gone) - 1, nodes);
        long turnNanos = SPREAD_NANOS / Math.max(1, nodes - 1);
        return turn * turnNanos + random.nextLong(0, turnNanos / 2);
    }

    /** Returns the short timeout for a pre-vote, or 0 if the normal one applies. */
    long drawPreVoteNanos() {
        if (candidaciesLeft == 0) {
            return 0;
        }
        candidaciesLeft--;
        return drawFirstNanos() + SPREAD_NANOS;
    }

    /** Returns the delay after a split vote: short during a quick election, and otherwise a full election timeout. */
    long drawRetryNanos() {
        return candidaciesLeft == 0 ? timing.inForce().timing().electionTimeoutMaxNanos() : drawFirstNanos();
    }
}
