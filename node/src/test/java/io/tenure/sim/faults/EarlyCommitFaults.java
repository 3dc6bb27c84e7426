package io.tenure.sim.faults;

import io.tenure.raft.Input;
import io.tenure.raft.Role;
import io.tenure.sim.world.SimNode;
import io.tenure.sim.world.World;
import java.util.random.RandomGenerator;

/**
 * Asks leaders for early commits at random, as distant clients would, whatever the distances are. It also aims faults
 * at the moments at which only a follower knows of a commit.
 */
public final class EarlyCommitFaults {
    /**
     * Counts of early commits.
     *
     * @param entries the entries that a follower committed before any other node
     */
    public record Tally(long offers, long entries) {
        public static final Tally NONE = new Tally(0, 0);

        public Tally plus(Tally other) {
            return new Tally(offers + other.offers, entries + other.entries);
        }

        @Override
        public String toString() {
            return offers + " offers, " + entries + " early commits";
        }
    }

    private static final int COMMITS_PER_FAULT = 200;

    private final World world;
    private final RandomGenerator random;

    /** The fraction of a leader's batches for which early commit is requested. */
    private final double share;

    private final long[] lastIndexByNode;
    private long earlyCommits;

    public EarlyCommitFaults(World world, RandomGenerator random) {
        this.world = world;
        this.random = random;
        share = random.nextBoolean() ? 0.2 : 0.9;
        lastIndexByNode = new long[world.scenario().machines];
    }

    public void onTurn(SimNode node, Nemesis nemesis) {
        boolean hasAppended = node.raft.role() == Role.LEADER && node.log.lastIndex() > lastIndexByNode[node.id];
        lastIndexByNode[node.id] = node.log.lastIndex();
        if (hasAppended && node.settings.earlyCommit().geo() && random.nextDouble() < share) {
            world.process(node.id).offer(new Input.Offer(node.log.lastIndex()));
        }
        long counted = world.checker().offers().earlyCommits();
        if (counted > earlyCommits && random.nextInt(COMMITS_PER_FAULT) == 0) {
            nemesis.onEarlyCommit(node.id, node.raft.leader());
        }
        earlyCommits = counted;
    }

    public Tally tally() {
        return new Tally(
                world.checker().offers().offers(), world.checker().offers().earlyCommits());
    }
}
