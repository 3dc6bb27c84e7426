package io.tenure.raft;

import java.util.function.IntPredicate;

/** The rules by which a leader changes the configuration (docs/internals/membership.md, rules 2 and 4). */
final class Reconfiguration {
    private final NodeState node;
    private final Leader leader;

    Reconfiguration(NodeState node, Leader leader) {
        this.node = node;
        this.leader = leader;
    }

    /** Why {@code next} cannot be appended now; null if it can. */
    Obstacle obstacleTo(Configuration next) {
        Obstacle obstacle = obstacleToAnyChange();
        if (obstacle != null) {
            return obstacle;
        }
        if (node.configuration().isJoint()) {
            return Obstacle.of(Obstacle.Kind.CHANGE_IN_PROGRESS);
        }
        if (!node.configuration().mayPrecede(next)) {
            throw new IllegalArgumentException(next + " is more than one step away from " + node.configuration());
        }
        for (int learner : next.idsOf(member -> member.role() == Member.Role.INCOMING)) {
            Obstacle.Kind kind = obstacleToPromotion(leader.followers.of(learner));
            if (kind != null) {
                return Obstacle.of(kind, learner);
            }
        }
        return next.isQuorum(member -> counts(member, next))
                ? obstacleOfFullVoters(next)
                : new Obstacle(
                        Obstacle.Kind.NO_QUORUM, next.idsOf(member -> member.votes() && !counts(member.id(), next)));
    }

    /**
     * Returns an obstacle if the change would stop writes because of full voters, or null. If writes have stopped
     * already, the change only has to be able to commit, so that larger machines can take over.
     */
    private Obstacle obstacleOfFullVoters(Configuration next) {
        FullDisks disks = leader.disks;
        IntPredicate hasRoom = member -> !disks.isFull(member);
        boolean acceptsWrites =
                node.configuration().isQuorum(hasRoom.and(member -> counts(member, node.configuration())));
        IntPredicate stores = acceptsWrites ? hasRoom : disks::canCatchUp;
        return next.isQuorum(stores.and(member -> counts(member, next)))
                ? null
                : new Obstacle(
                        Obstacle.Kind.VOTERS_FULL, next.idsOf(member -> member.votes() && !stores.test(member.id())));
    }

    /**
     * A change needs a commit in this term and no uncommitted change. Otherwise two leaders could create disjoint
     * quorums.
     */
    private Obstacle obstacleToAnyChange() {
        if (!leader.hasCommittedOwnEntry()) {
            return Obstacle.of(Obstacle.Kind.NEW_LEADER);
        }
        return node.members.isCommitted() ? null : Obstacle.of(Obstacle.Kind.CHANGE_IN_PROGRESS);
    }

    /**
     * Returns why the learner cannot be promoted yet, or null. Without a recent promise from it, promotion could
     * shorten the lease.
     */
    private Obstacle.Kind obstacleToPromotion(Progress learner) {
        if (learner == null || !leader.hasRecentPromiseFrom(learner)) {
            return Obstacle.Kind.LEARNER_SILENT;
        }
        if (learner.isDiskFull() || !node.memory.hasMemoryToVote(learner.peer, node.unappliedBytes())) {
            return Obstacle.Kind.LEARNER_FULL;
        }
        boolean isNear = learner.wasCaughtUpSince(node.now - node.timing().electionTimeoutMinNanos());
        return isNear && !learner.isLagging() ? null : Obstacle.Kind.LEARNER_BEHIND;
    }

    /**
     * Whether a quorum of {@code next} can rely on the member: it responds and, if {@code next} is joint, is not
     * lagging or rejoining.
     */
    private boolean counts(int member, Configuration next) {
        Progress follower = leader.followers.of(member);
        return member == node.self()
                || (leader.hasRecentPromiseFrom(follower) && !(next.isJoint() && follower.isLagging()));
    }

    /** Whether a joint configuration is committed, so that the change can be completed. */
    boolean mayLeaveJoint() {
        return node.configuration().isJoint() && obstacleToAnyChange() == null;
    }
}
