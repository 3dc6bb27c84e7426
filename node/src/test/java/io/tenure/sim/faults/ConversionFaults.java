package io.tenure.sim.faults;

import io.tenure.raft.Entry;
import io.tenure.sim.invariants.LogMirror;
import io.tenure.sim.world.World;
import io.tenure.storage.entry.Format;
import java.util.random.RandomGenerator;

/**
 * Interrupts the conversion of an old cluster. A leader appends all {@code FORMAT} entries at once, so other faults
 * would hardly ever separate them. Here, followers get only some of them, and then a node crashes or the leader is cut
 * off.
 */
public final class ConversionFaults {
    private static final long MILLI = 1_000_000;

    private final World world;
    private final RandomGenerator random;

    /**
     * No message carries the upgrade to this format, or any later entry. It is above the latest once faults are over.
     */
    private int heldBackFormat;

    public ConversionFaults(World world, RandomGenerator random) {
        this.world = world;
        this.random = random;
    }

    public void begin() {
        if (world.scenario().oldFormat == 0 || world.scenario().oldFormat == Format.LATEST) {
            return;
        }
        heldBackFormat = world.scenario().oldFormat + 1 + random.nextInt(2);
        world.transport().limitEntries((from, to) -> heldBackIndex(world.node(from).log, heldBackFormat) - 1);
        world.timeline().in(MILLI, this::act);
    }

    /** Returns the index of the upgrade to this format in a log, or {@link Long#MAX_VALUE}. */
    public static long heldBackIndex(LogMirror log, int format) {
        for (long index = 1; format <= Format.LATEST && index <= log.lastIndex(); index++) {
            Entry entry = log.entry(index);
            if (entry != null
                    && Format.isUpgrade(entry)
                    && entry.bytes()[entry.offset() + "FORMAT ".length()] == '0' + format) {
                return index;
            }
        }
        return Long.MAX_VALUE;
    }

    private void act() {
        if (heldBackFormat > Format.LATEST || !world.isInFaultPhase()) {
            return;
        }
        int leader = world.leader();
        if (leader < 0 || heldBackIndex(world.node(leader).log, heldBackFormat) == Long.MAX_VALUE) {
            world.timeline().in(MILLI, this::act);
        } else {
            world.timeline().in(random.nextLong(15 * MILLI), () -> interrupt(leader));
        }
    }

    private void interrupt(int leader) {
        if (!world.isInFaultPhase()) {
            return;
        }
        world.trace("the conversion is interrupted before format " + heldBackFormat);
        int victim = random.nextInt(4) > 0 ? leader : world.anyInService(random);
        if (random.nextInt(3) == 0) {
            world.network().isolate(leader, world.nodes().size());
            world.timeline().in(random.nextLong(600 * MILLI), world.network()::healAll);
        } else if (world.process(victim) != null) {
            world.crash(victim, random.nextBoolean(), random.nextLong(600 * MILLI));
        }
        heldBackFormat += 1 + random.nextInt(2);
        world.timeline().in(MILLI, this::act);
    }
}
