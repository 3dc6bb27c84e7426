package io.tenure.sim.faults;

import io.tenure.sim.world.World;
import java.util.Arrays;
import java.util.random.RandomGenerator;

/**
 * Spreads nodes that choose their timing over three regions, which are near, distant or close to the threshold. In most
 * seeds, the distances change during the run.
 */
public final class DistanceChanges {
    private static final long MILLI = 1_000_000;

    /** The bounds of a one-way latency. The simulated network adds up to about a millisecond. */
    private static final long[][] MILLIS_RANGES = {{0, 1}, {2, 6}, {5, 20}, {10, 60}};

    private final World world;
    private final RandomGenerator random;
    private boolean hasEnded;

    public DistanceChanges(World world, RandomGenerator random) {
        this.world = world;
        this.random = random;
    }

    public void begin() {
        if (world.scenario().choosesTiming) {
            spread(random.nextInt(4) > 0);
        }
    }

    /** Starts no further changes. */
    public void end() {
        hasEnded = true;
    }

    private void spread(boolean recurs) {
        if (hasEnded) {
            return;
        }
        long[] range = MILLIS_RANGES[random.nextInt(MILLIS_RANGES.length)];
        long[][] nanos = new long[3][3];
        for (int one = 0; one < nanos.length; one++) {
            for (int other = 0; other < one; other++) {
                nanos[one][other] = random.nextLong(range[0] * MILLI, range[1] * MILLI);
                nanos[other][one] = nanos[one][other];
            }
        }
        world.trace("the regions are this many nanoseconds apart: " + Arrays.deepToString(nanos));
        world.network().setRegions(nanos);
        if (recurs) {
            // A node notices a shorter distance at once, but a longer one only after 18 pings.
            world.timeline().in(MILLI * random.nextLong(3000, 30_000), () -> spread(true));
        }
    }
}
