package io.tenure.sim.world;

import io.tenure.storage.disk.Disk;
import java.util.SplittableRandom;

/** A {@link SimDisk} whose power can fail, for tests that run outside the simulator. */
public final class PowerFailures {
    /** Thrown by the disk operation during which the power fails. */
    public static final class Failure extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private final Timeline timeline = new Timeline();
    private final SimDisk disk;

    public PowerFailures(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        disk = new SimDisk(timeline, random.split(), new DiskLatency(random.split(), 1_000, 0));
    }

    public Disk mount() {
        return disk.mount();
    }

    /** Makes the power fail during the given operation from now, counted from 1. */
    public void failAt(int operation) {
        disk.crashAtOperation(operation, nanos -> {
            timeline.runUntil(nanos);
            disk.onPowerLoss(0.3);
            throw new Failure();
        });
    }

    public void failNow() {
        timeline.runUntil(disk.endNanos());
        disk.onPowerLoss(0);
    }
}
