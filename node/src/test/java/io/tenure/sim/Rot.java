package io.tenure.sim;

import io.tenure.storage.format.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Corrupts the files of one node at a time, so that an intact copy always exists. A running node must find the
 * corruption within two scrub passes.
 */
final class Rot {
    private static final int NOBODY = -1;
    private static final long LOOK_NANOS = 20_000_000;
    private static final long RESTART_NANOS_MAX = 5_000_000;
    private static final long FOR_EVER_NANOS = 1_000_000_000_000L;

    private final World world;
    private final RandomGenerator random;

    private int node = NOBODY;
    private BitRot.Turned turned;
    private int bitsTurned;
    private int foundRunning;
    private boolean byHand;
    private final List<String> hopeless = new ArrayList<>();

    Rot(World world, RandomGenerator random) {
        this.world = world;
        this.random = random;
    }

    /** Cuts a node's power, and corrupts a file while the node is down. */
    void whileDown(int id, long downNanos) {
        if (mayTurn() && world.process(id) != null) {
            world.crash(id, true, downNanos);
            turn(id, true);
        }
    }

    /** Flips a bit for a script, which checks the consequences itself. */
    void turnByHand(SimNode of, String file, int at, int bit) {
        byHand = true;
        of.disk.inode(of.folder + '/' + file).turnBit(at, bit);
    }

    /** Replaces a node's files for a script, which checks the consequences itself. */
    void replaceByHand(SimNode of, Map<String, byte[]> folder) {
        byHand = true;
        of.disk.replaceFolder(of.folder, folder);
    }

    /** Returns the error messages of the processes whose repair failed. */
    List<String> hopeless() {
        return hopeless;
    }

    private void onHopeless(SimProcess process, StorageException damage) {
        if (world.isRefusedAsRemoved(process.node().id, damage)) {
            world.retire(process.node().id);
            return;
        }
        if (!byHand) {
            throw new Violation("RepairEnds", process.node() + " gives up: " + damage.getMessage());
        }
        hopeless.add(damage.getMessage());
        world.story().tell(world.timeline().now(), process.node() + " stops: " + damage.getMessage());
        world.crash(process.node().id, false, FOR_EVER_NANOS);
    }

    /** Corrupts a file of a running node. */
    void whileRunning(int id) {
        SimProcess process = world.process(id);
        if (mayTurn() && process != null && process.isServing() && turn(id, false)) {
            look(process, process.scrubPasses());
        }
    }

    /**
     * Corruption needs three healthy voters. With two, only an operator could decide whether a lost entry was
     * committed.
     */
    private boolean mayTurn() {
        return isOver() && !world.forgetting().isUnderWay() && world.operators().toleratesDamage();
    }

    boolean isOn(int id) {
        return node == id;
    }

    /** Returns whether all injected corruption has been repaired. */
    boolean isOver() {
        return node == NOBODY;
    }

    /** Records that all files of a node have been verified or rewritten. */
    void onGood(int id) {
        if (node == id) {
            node = NOBODY;
            turned = null;
        }
    }

    /** Restarts a process that has detected corruption, so that it repairs itself. */
    void onFound(SimProcess process, StorageException damage) {
        if (process.isRepairing()) {
            onHopeless(process, damage);
            return;
        }
        explains(process.node(), damage);
        foundRunning++;
        world.story().tell(world.timeline().now(), process.node() + " found " + damage.getMessage());
        if (process.inTurn(process::closeJournal)) {
            world.crash(process.node().id, false, random.nextLong(RESTART_NANOS_MAX));
        }
    }

    /**
     * Fails unless the corruption was injected. A crash alone must not corrupt files, and a repair would hide such a
     * bug.
     */
    void explains(SimNode found, StorageException damage) {
        if (!byHand && node != found.id && !world.forgetting().isUnderWay()) {
            throw new Violation("Recovers", found + " finds damage though nothing has rotted: " + damage.getMessage());
        }
    }

    int bitsTurned() {
        return bitsTurned;
    }

    /** Returns how often a running process has detected corruption. */
    int foundRunning() {
        return foundRunning;
    }

    /** Fails if any injected corruption is still undetected. */
    void check() {
        if (!isOver()) {
            throw new Violation("RotIsFound", toString());
        }
    }

    @Override
    public String toString() {
        return "nobody has found what turned on node " + node + ": " + turned;
    }

    private boolean turn(int id, boolean isDown) {
        world.witness().beforeRot(world.nodes().get(id));
        turned = new BitRot(world.nodes().get(id), random).turn(isDown);
        if (turned == null) {
            return false;
        }
        node = id;
        bitsTurned++;
        world.story().tell(world.timeline().now(), "on node " + id + " rots " + turned);
        return true;
    }

    private void look(SimProcess process, long passesBefore) {
        world.timeline().in(LOOK_NANOS, () -> {
            if (node != process.node().id || world.process(node) != process) {
                return;
            }
            boolean isThere = new BitRot(process.node(), random).isThere(turned);
            // Another thread rewrites the metadata, and may have to wait for the disk.
            boolean isLate = process.scrubPasses() >= passesBefore + 2 && !turned.isOfMetadata();
            if (!isThere) {
                onGood(node);
            } else if (isLate) {
                check();
            } else {
                look(process, passesBefore);
            }
        });
    }
}
