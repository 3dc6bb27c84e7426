package io.tenure.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** A leader's {@link Progress} for each other member of its newest configuration. Confined to the core's thread. */
final class Followers {
    private final NodeState node;
    private Progress[] all = {};
    private Progress[] voters = {};

    Followers(NodeState node) {
        this.node = node;
        follow(node.log.lastIndex() + 1);
    }

    /**
     * Adopts the newest configuration. A removed member is sent nothing from now on: if only that member had the entry
     * that removes it, its longer log could keep all others from being elected.
     *
     * @param nextIndex the first entry to offer a new member
     */
    void follow(long nextIndex) {
        Configuration configuration = node.configuration();
        List<Progress> next = new ArrayList<>();
        for (int id : configuration.idsOf(member -> member.id() != node.self())) {
            Progress known = of(id);
            Progress follower = known == null ? new Progress(id, nextIndex, node.parameters.inflightBytesMax()) : known;
            follower.slot = configuration.slotOf(id);
            if (known == null) {
                follower.addedNanos = node.now;
            }
            next.add(follower);
        }
        all = next.toArray(new Progress[0]);
        next.removeIf(each -> !configuration.isVoter(each.peer));
        voters = next.toArray(new Progress[0]);
    }

    /**
     * Spares a round trip to each follower that has named its last entry, if this log continues from it in memory. The
     * rest must fit one window, because the follower may have received it since it named that entry.
     */
    void skipProbes(Map<Integer, EntryId> lastEntries) {
        for (Progress follower : all) {
            EntryId last = lastEntries.get(follower.peer);
            if (last != null
                    && last.index() + 1 >= node.log.firstInWindow()
                    && node.log.holds(last)
                    && node.log.entries(last.index() + 1, node.log.lastIndex()).textBytes()
                            <= node.parameters.inflightBytesMax()) {
                follower.skipProbe(last.index() + 1);
            }
        }
    }

    /** Voters and learners. The caller must not change the array. */
    Progress[] all() {
        return all;
    }

    /** Returns the followers that vote. The caller must not change the array. */
    Progress[] voters() {
        return voters;
    }

    /** Returns the peer's replication state, or null if it is not a member. */
    Progress of(int peer) {
        for (Progress follower : all) {
            if (follower.peer == peer) {
                return follower;
            }
        }
        return null;
    }

    /** Whether the followers that pass the test are a quorum, together with the leader if {@code withSelf} is set. */
    boolean areQuorum(boolean withSelf, Predicate<Progress> test) {
        return node.configuration().isQuorum(id -> id == node.self() ? withSelf : test.test(of(id)));
    }

    /** Returns the last index that is durable on a quorum. */
    long quorumIndex() {
        Configuration configuration = node.configuration();
        long[] match = new long[all.length + 1];
        for (Progress follower : all) {
            match[follower.slot] = follower.matchIndex();
        }
        match[configuration.slotOf(node.self())] = node.durability.durableIndex();
        return configuration.quorum().reached(match);
    }

    /**
     * Returns the lowest index that a reachable follower has not acknowledged, or {@link Long#MAX_VALUE}. Skips
     * snapshot receivers.
     */
    long neededFrom() {
        long needed = Long.MAX_VALUE;
        for (Progress follower : all) {
            if (follower.isReachable() && follower.sending() == null) {
                needed = Math.min(needed, follower.matchIndex() + 1);
            }
        }
        return needed;
    }

    /** Tells each follower's replication state that the entries up to {@code base} have been compacted. */
    void onCompacted(long base) {
        for (Progress follower : all) {
            follower.onCompacted(base);
        }
    }

    void onLinkLost(int peer) {
        Progress follower = of(peer);
        if (follower != null) {
            follower.onLinkLost();
            node.memory.onLinkLost(peer);
        }
    }

    void onLinkUp(int peer) {
        Progress follower = of(peer);
        if (follower != null) {
            follower.coldUntilNanos = node.now + LeadershipTransfer.COLD_NANOS;
            follower.onReachable();
        }
    }
}
