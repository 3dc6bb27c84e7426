package io.tenure.sim.faults;

import io.tenure.sim.world.SimClone;
import io.tenure.sim.world.SimNode;
import io.tenure.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * Copies the data directories of running nodes, starts clones from the copies, and puts old copies back. Clones outlast
 * the other faults.
 */
public final class CopyFaults {
    private static final long MILLI = 1_000_000;
    private static final int CLONES_MAX = 3;

    /**
     * How many old copies were put back, how many clones were made, and how many of those have exited as duplicates.
     */
    public record Tally(long oldCopies, long clones, long duplicates) {
        public Tally plus(Tally other) {
            return new Tally(oldCopies + other.oldCopies, clones + other.clones, duplicates + other.duplicates);
        }

        @Override
        public String toString() {
            return oldCopies + " old copies put back, " + clones + " clones (" + duplicates + " exited)";
        }
    }

    private final World world;
    private final RandomGenerator random;
    private final Map<Integer, Map<String, byte[]>> saved = new TreeMap<>();
    private final List<SimClone> clones = new ArrayList<>();
    private Tally tally = new Tally(0, 0, 0);

    public CopyFaults(World world, RandomGenerator random) {
        this.world = world;
        this.random = random;
    }

    public void begin() {
        world.timeline().in(0, this::injectFault);
        world.timeline().in(0, this::runClones);
    }

    public Tally tally() {
        return tally;
    }

    private void injectFault() {
        if (!world.isInFaultPhase()) {
            return;
        }
        world.timeline().in(random.nextLong(400 * MILLI), this::injectFault);
        SimNode node = world.node(world.anyInService(random));
        boolean isIntact = node.isAlive()
                && !node.raft.isRejoining()
                && !world.hasCorruption()
                && !world.stateLoss().isInProgress();
        if (!isIntact || node.members.get().isRemoved() || node.roster().votersMin() < 2) {
            return;
        }
        Map<String, byte[]> fresh = node.disk.copyDirectory(node.directory);
        Map<String, byte[]> old = saved.computeIfAbsent(node.id, id -> fresh);
        switch (random.nextInt(8)) {
            case 0 -> saved.put(node.id, fresh);
            case 1, 2 -> startClone(node.id, random.nextBoolean() ? old : fresh);
            case 3 -> world.crash(node.id, random.nextBoolean(), random.nextLong(100 * MILLI));
            default -> putBack(node.id, old);
        }
    }

    private void startClone(int id, Map<String, byte[]> copy) {
        if (clones.size() == CLONES_MAX) {
            clones.remove(0);
        }
        clones.add(new SimClone(world, id, copy, random));
        tally = tally.plus(new Tally(0, 1, 0));
    }

    private void putBack(int id, Map<String, byte[]> copy) {
        if (world.operators().toleratesDamage() && world.stateLoss().putBack(id, copy, random.nextLong(100 * MILLI))) {
            tally = tally.plus(new Tally(1, 0, 0));
            world.timeline().in(random.nextLong(1000 * MILLI), () -> {
                if (world.isInFaultPhase()) {
                    world.crash(id, random.nextBoolean(), 2 * MILLI);
                }
            });
        }
    }

    private void runClones() {
        world.timeline().in(random.nextLong(200 * MILLI), this::runClones);
        for (SimClone clone : List.copyOf(clones)) {
            clone.dial(world.anyInService(random));
            if (clone.hasExited() || random.nextInt(30) == 0) {
                clone.restart();
            }
            if (clone.hasExited()) {
                clones.remove(clone);
                tally = tally.plus(new Tally(0, 0, 1));
            }
        }
    }
}
