package io.tenure.sim;

import java.util.random.RandomGenerator;

/**
 * Drops large frames on some links of one node, usually the leader, as a full queue or a wrong MTU would. Heartbeats
 * still arrive, but entries do not.
 */
final class Chokes {
    private static final long MILLI = 1_000_000;

    private final World world;
    private final Scenario scenario;
    private final RandomGenerator random;
    private boolean ended;

    Chokes(World world, RandomGenerator random) {
        this.world = world;
        this.scenario = world.scenario();
        this.random = random;
    }

    void begin() {
        if (scenario.chokeNanosMean > 0) {
            later();
        }
    }

    /** Starts no further faults. */
    void end() {
        ended = true;
    }

    private void later() {
        long nanos = (long) (-Math.log(1 - random.nextDouble()) * scenario.chokeNanosMean);
        world.timeline().in(50 * MILLI + nanos, this::choke);
    }

    private void choke() {
        if (ended) {
            return;
        }
        later();
        int leader = Nemesis.leaderOf(world);
        int node = leader >= 0 && random.nextInt(3) > 0 ? leader : world.anyInService(random);
        boolean out = random.nextInt(4) > 0;
        boolean all = random.nextBoolean();
        // A heartbeat has about 50 bytes, and each entry adds about 50 more.
        int bytesMax = 60 + random.nextInt(random.nextBoolean() ? 60 : 1000);
        long nanos = MILLI * scenario.electionMillisMax * (1 + random.nextInt(10));
        world.story()
                .tell(
                        world.timeline().now(),
                        "frames of more than " + bytesMax + " bytes are lost " + (out ? "from" : "to") + " node " + node
                                + (all ? "" : " on some ways") + " for " + nanos / MILLI + " ms");
        for (int other = 0; other < scenario.machines; other++) {
            if (other != node && (all || random.nextBoolean())) {
                int from = out ? node : other;
                int to = out ? other : node;
                world.network().choke(from, to, bytesMax);
                world.timeline().in(nanos, () -> world.network().choke(from, to, SimNetwork.ANY_SIZE));
            }
        }
    }
}
