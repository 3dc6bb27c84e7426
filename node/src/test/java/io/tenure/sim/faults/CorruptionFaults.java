package io.tenure.sim.faults;

import io.tenure.sim.invariants.Violation;
import io.tenure.sim.world.SimNode;
import io.tenure.sim.world.SimProcess;
import io.tenure.sim.world.World;
import io.tenure.storage.format.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * Corrupts the files of one node at a time, so that an intact copy always exists. A running node must find the
 * corruption within two scrub passes.
 */
public final class CorruptionFaults {
    private static final int NOBODY = -1;
    private static final long POLL_NANOS = 20_000_000;
    private static final long RESTART_NANOS_MAX = 5_000_000;
    private static final long FOR_EVER_NANOS = 1_000_000_000_000L;

    private final World world;
    private final RandomGenerator random;

    private int node = NOBODY;
    private FileCorruptor.Corruption corruption;
    private int corruptions;
    private int foundRunning;
    private boolean isScripted;
    private final List<String> failedRepairs = new ArrayList<>();

    public CorruptionFaults(World world, RandomGenerator random) {
        this.world = world;
        this.random = random;
    }

    /** Cuts a node's power, and corrupts a file while the node is down. */
    void whileDown(int id, long downNanos) {
        if (mayCorrupt() && world.process(id) != null) {
            world.crash(id, true, downNanos);
            corrupt(id, true);
        }
    }

    /** Flips a bit for a script, which checks the consequences itself. */
    public void flipBit(SimNode of, String file, int at, int bit) {
        isScripted = true;
        of.disk.inode(of.directory + '/' + file).flipBit(at, bit);
    }

    /** Replaces a node's files for a script, which checks the consequences itself. */
    public void replaceFiles(SimNode of, Map<String, byte[]> directory) {
        isScripted = true;
        of.disk.replaceDirectory(of.directory, directory);
    }

    /** Returns the error messages of the processes whose repair failed. */
    public List<String> failedRepairs() {
        return failedRepairs;
    }

    private void onRepairFailed(SimProcess process, StorageException damage) {
        if (world.isRefusedAsRemoved(process.node().id, damage)) {
            world.retire(process.node().id);
            return;
        }
        if (!isScripted && world.stateLoss().isRefusedAsOutdated(process)) {
            // An old copy can be corrupt too. Its peers must refuse it, so only a rejoin can replace its files.
            world.trace(process.node() + " stops its repair: " + damage.getMessage());
            failedRepairs.add(damage.getMessage());
            world.stateLoss().takeOut();
            return;
        }
        if (!isScripted) {
            throw new Violation("RepairEnds", process.node() + " gives up: " + damage.getMessage());
        }
        failedRepairs.add(damage.getMessage());
        world.trace(process.node() + " stops: " + damage.getMessage());
        world.crash(process.node().id, false, FOR_EVER_NANOS);
    }

    /** Corrupts a file of a running node. */
    void whileRunning(int id) {
        SimProcess process = world.process(id);
        if (mayCorrupt() && process != null && process.isServing() && corrupt(id, false)) {
            awaitDetection(process, process.scrubPasses());
        }
    }

    /**
     * Corruption needs three healthy voters. With two, only an operator could decide whether a lost entry was
     * committed.
     */
    private boolean mayCorrupt() {
        return isOver()
                && !world.stateLoss().isInProgress()
                && world.operators().toleratesDamage();
    }

    boolean isOn(int id) {
        return node == id;
    }

    /** Returns whether all injected corruption has been repaired. */
    public boolean isOver() {
        return node == NOBODY;
    }

    /** Records that all files of a node have been verified or rewritten. */
    public void onIntact(int id) {
        if (node == id) {
            node = NOBODY;
            corruption = null;
        }
    }

    /** Restarts a process that has detected corruption, so that it repairs itself. */
    public void onFound(SimProcess process, StorageException damage) {
        if (process.isRepairing()) {
            onRepairFailed(process, damage);
            return;
        }
        requireInjected(process.node(), damage);
        foundRunning++;
        world.trace(process.node() + " found " + damage.getMessage());
        if (process.inTurn(process::closeJournal)) {
            world.crash(process.node().id, false, random.nextLong(RESTART_NANOS_MAX));
        }
    }

    /**
     * Fails unless the corruption was injected. A crash alone must not corrupt files, and a repair would hide such a
     * bug.
     */
    public void requireInjected(SimNode found, StorageException damage) {
        if (!isScripted && node != found.id && !world.stateLoss().isInProgress()) {
            throw new Violation("Recovers", found + " finds corruption that was not injected: " + damage.getMessage());
        }
    }

    public int corruptions() {
        return corruptions;
    }

    /** Returns how often a running process has detected corruption. */
    public int foundRunning() {
        return foundRunning;
    }

    /** Fails if any injected corruption is still undetected. */
    public void check() {
        if (!isOver()) {
            throw new Violation("CorruptionIsFound", toString());
        }
    }

    @Override
    public String toString() {
        return "corruption was not detected on node " + node + ": " + corruption;
    }

    private boolean corrupt(int id, boolean isDown) {
        world.checker().beforeCorruption(world.node(id));
        corruption = new FileCorruptor(world.node(id), random).corrupt(isDown);
        if (corruption == null) {
            return false;
        }
        node = id;
        corruptions++;
        world.trace("on node " + id + " a fault corrupts " + corruption);
        return true;
    }

    private void awaitDetection(SimProcess process, long passesBefore) {
        world.timeline().in(POLL_NANOS, () -> {
            if (node != process.node().id || world.process(node) != process) {
                return;
            }
            boolean isThere = new FileCorruptor(process.node(), random).isThere(corruption);
            // Another thread rewrites the metadata, and may have to wait for the disk.
            boolean isLate = process.scrubPasses() >= passesBefore + 2 && !corruption.isOfMetadata();
            // No scrub can read a deleted file. If a crash brings it back, the next process must find the corruption.
            boolean isReadable = !corruption.isBeingDeletedBy(process.node());
            if (!isThere) {
                onIntact(node);
            } else if (isLate && isReadable) {
                check();
            } else {
                awaitDetection(process, passesBefore);
            }
        });
    }
}
