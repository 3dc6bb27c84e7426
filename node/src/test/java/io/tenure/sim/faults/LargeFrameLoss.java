package io.tenure.sim.faults;

import io.tenure.sim.world.Scenario;
import io.tenure.sim.world.SimNetwork;
import io.tenure.sim.world.World;
import java.util.random.RandomGenerator;

/**
 * Drops large frames on some links of one node, usually the leader, as a full queue or a wrong MTU would. Heartbeats
 * still arrive, but entries do not.
 */
public final class LargeFrameLoss {
    private static final long MILLI = 1_000_000;

    private final World world;
    private final Scenario scenario;
    private final RandomGenerator random;
    private boolean ended;

    public LargeFrameLoss(World world, RandomGenerator random) {
        this.world = world;
        this.scenario = world.scenario();
        this.random = random;
    }

    public void begin() {
        if (scenario.largeFrameLossNanosMean > 0) {
            scheduleNext();
        }
    }

    /** Starts no further faults. */
    public void end() {
        ended = true;
    }

    private void scheduleNext() {
        long nanos = (long) (-Math.log(1 - random.nextDouble()) * scenario.largeFrameLossNanosMean);
        world.timeline().in(50 * MILLI + nanos, this::dropLargeFrames);
    }

    private void dropLargeFrames() {
        if (ended) {
            return;
        }
        scheduleNext();
        int leader = world.leader();
        int node = leader >= 0 && random.nextInt(3) > 0 ? leader : world.anyInService(random);
        boolean out = random.nextInt(4) > 0;
        boolean all = random.nextBoolean();
        // A heartbeat has about 50 bytes, and each entry adds about 50 more.
        int bytesMax = 60 + random.nextInt(random.nextBoolean() ? 60 : 1000);
        long nanos = MILLI * scenario.electionMillisMax * (1 + random.nextInt(10));
        world.trace("frames of more than " + bytesMax + " bytes are lost " + (out ? "from" : "to") + " node " + node
                + (all ? "" : " on some links") + " for " + nanos / MILLI + " ms");
        for (int other = 0; other < scenario.machines; other++) {
            if (other != node && (all || random.nextBoolean())) {
                int from = out ? node : other;
                int to = out ? other : node;
                world.network().dropLargeFrames(from, to, bytesMax);
                world.timeline().in(nanos, () -> world.network().dropLargeFrames(from, to, SimNetwork.ANY_SIZE));
            }
        }
    }
}
