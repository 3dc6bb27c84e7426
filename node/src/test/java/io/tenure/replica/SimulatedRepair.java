package io.tenure.replica;

import io.tenure.config.Settings;
import io.tenure.stage.Clock;
import io.tenure.storage.disk.Disk;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** The wiring of a node that repairs itself, opened to the simulator: the very {@link ReplicaRepair} that production runs. */
public final class SimulatedRepair {
    private final SimulatedReplica.Part stage;

    /** Takes a damaged folder; {@code done} runs once it can be opened. */
    public SimulatedRepair(
            Settings settings,
            Disk disk,
            Clock clock,
            RandomGenerator random,
            SimulatedReplica.Bounds bounds,
            SimulatedReplica.Links links,
            Consumer<Runnable> afterDisk,
            Runnable done) {
        Replica.Part part =
                new ReplicaRepair(settings, bounds.seams(disk, clock, random, links, afterDisk), 0, done).repairStage();
        stage = new SimulatedReplica.Part(part.stage(), part.bell());
    }

    /** The only stage. */
    public SimulatedReplica.Part stage() {
        return stage;
    }
}
