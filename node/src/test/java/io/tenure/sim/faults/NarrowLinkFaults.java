package io.tenure.sim.faults;

import io.tenure.sim.world.SendQueue;
import io.tenure.sim.world.World;
import java.util.random.RandomGenerator;

/**
 * Limits the bandwidth of some links for a while, in half of the seeds. The main connection then falls behind or
 * stalls, and lease renewals, votes and lease releases overtake it.
 */
public final class NarrowLinkFaults {
    private static final long MILLI = 1_000_000;

    /** A stalled connection, one too slow for heartbeats, and two that are too slow for bursts of entries. */
    private static final long[] BYTES_PER_SECOND = {1, 2_000, 10_000, 50_000};

    private final World world;
    private final RandomGenerator random;
    private boolean hasEnded;

    public NarrowLinkFaults(World world, RandomGenerator random) {
        this.world = world;
        this.random = random;
    }

    public void begin() {
        if (random.nextBoolean()) {
            scheduleNext();
        }
    }

    /** Starts no further faults. */
    public void end() {
        hasEnded = true;
    }

    private void scheduleNext() {
        world.timeline().in(drawNanos(20), this::narrow);
    }

    private long drawNanos(int electionTimeoutsMax) {
        return MILLI * (1 + random.nextInt(electionTimeoutsMax * world.scenario().electionMillisMax));
    }

    private void narrow() {
        if (hasEnded) {
            return;
        }
        scheduleNext();
        int leader = world.leader();
        int node = leader >= 0 && random.nextInt(4) > 0 ? leader : world.anyInService(random);
        boolean isOutgoing = random.nextInt(4) > 0;
        long bytesPerSecond = BYTES_PER_SECOND[random.nextInt(BYTES_PER_SECOND.length)];
        long nanos = drawNanos(8);
        for (int other = 0; other < world.scenario().machines; other++) {
            if (other != node && random.nextInt(4) > 0) {
                narrow(isOutgoing ? node : other, isOutgoing ? other : node, bytesPerSecond, nanos);
            }
        }
    }

    private void narrow(int from, int to, long bytesPerSecond, long nanos) {
        world.trace("the link from " + from + " to " + to + " carries " + bytesPerSecond + " bytes a second for "
                + nanos / MILLI + " ms");
        SendQueue queue = world.network().queue(from, to);
        queue.limit(bytesPerSecond);
        world.timeline().in(nanos, () -> queue.limit(SendQueue.UNLIMITED));
    }
}
