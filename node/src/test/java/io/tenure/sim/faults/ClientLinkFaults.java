package io.tenure.sim.faults;

import io.tenure.sim.world.ClientNetwork;
import io.tenure.sim.world.World;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** Faults on the links of the applications' clients, at random times and together with faults of the cluster. */
public final class ClientLinkFaults {
    private final World world;
    private final RandomGenerator random;
    /** Decides whether a lost link still accepts connections. */
    private final RandomGenerator sidecars;

    private final long attemptNanos;

    public ClientLinkFaults(World world) {
        this.world = world;
        random = new SplittableRandom(world.scenario().seed ^ 0x4452_4f50);
        sidecars = new SplittableRandom(world.scenario().seed ^ 0x5349_4445);
        attemptNanos = world.scenario().attemptNanos;
    }

    /** Injects faults until the fault phase ends. */
    public void begin() {
        world.timeline().in(random.nextLong(30 * attemptNanos), () -> {
            if (world.isInFaultPhase()) {
                strike();
                begin();
            }
        });
    }

    /** Gives about half of the applications a fault now. */
    public void strike() {
        for (int id : world.scenario().applications.keySet()) {
            ClientNetwork network = world.client(id).network();
            switch (random.nextInt(10)) {
                case 0, 1 -> network.dropConnections();
                case 2 -> network.swallowHandshakes(random.nextLong(3 * attemptNanos));
                case 3 -> {
                    network.dropConnections();
                    network.swallowHandshakes(random.nextLong(7 * attemptNanos));
                }
                case 4 ->
                    network.loseLinkTo(
                            random.nextBoolean() ? world.leader() : world.anyInService(random), sidecars.nextBoolean());
                default -> {}
            }
        }
    }
}
