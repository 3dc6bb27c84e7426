package io.tenure.sim.scripts;

import io.tenure.sim.invariants.Violation;
import io.tenure.sim.world.SimClone;
import io.tenure.sim.world.World;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/** Scripts with old copies and clones of data directories. */
final class CopyScripts {
    private static final long MILLI = 1_000_000;

    private CopyScripts() {}

    /**
     * Only node 0 knows that node 1 runs on an old copy. Nodes 1 and 2 both lack a write, and must elect nobody without
     * node 0.
     */
    static void refusedCopyMeetsUninformedPeer(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 0);
        cluster.kill(2);
        Map<String, byte[]> copy = copyOf(cluster, 1);
        cluster.restart(1);
        cluster.write(2);
        cluster.await("the copy is put back", () -> world.stateLoss().putBack(1, copy, 2 * MILLI));
        cluster.letAnyoneCampaign();
        if (!world.runUntil(() -> world.stateLoss().hasRecordedRefusal(1), 400 * MILLI)) {
            throw new Violation("RefusalIsRecorded", "node 1 has not recorded that node 0 refuses it");
        }
        world.network().isolate(0, 3);
        world.start(2);
        BooleanSupplier oneLeads = () -> Script.leads(world, 1) || Script.leads(world, 2);
        cluster.never("the copy has helped to elect a leader", oneLeads, 400);
        cluster.restart(1);
        cluster.never("the restarted copy has helped to elect a leader", oneLeads, 400);
    }

    /** Node 1 starts on an old copy with a corrupt entry. A repair would hide that it has lost later entries too. */
    static void corruptOldCopy(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 0);
        cluster.write(2);
        cluster.settle();
        // Beyond the persisted commit index, the corruption would look like a torn write.
        String committed = "\ncommitted " + cluster.node(1).raft.commitIndex() + "\n";
        cluster.await(
                "node 1 has persisted its commit index",
                () -> cluster.node(1).durableMetadata().contains(committed));
        Map<String, byte[]> copy = copyOf(cluster, 1);
        copy.get("logs.txt")[0] ^= 1;
        cluster.restart(1);
        cluster.write(3);
        cluster.await("the copy is put back", () -> world.stateLoss().putBack(1, copy, 2 * MILLI));
        cluster.await(
                "node 1 has stopped its repair",
                () -> !world.corruption().failedRepairs().isEmpty());
        cluster.letAnyoneCampaign();
        cluster.await("node 1 has rejoined", () -> world.stateLoss().tally().rejoined() == 1);

        // Without node 2, a write needs the acknowledgement of node 1.
        cluster.kill(2);
        cluster.write(4);
    }

    /** Clones of both followers run while the originals are cut off, stopped and restarted. */
    static void clonesOfTwoMembers(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 0);
        List<SimClone> clones = List.of(cloneOf(cluster, 1), cloneOf(cluster, 2));
        world.network().isolate(1, 3);
        cluster.kill(2);
        dialAll(clones);
        cluster.restart(0);
        clones.forEach(SimClone::restart);
        dialAll(clones);
        world.network().healAll();
        world.start(2);
        cluster.write(2);
        cluster.settle();
        dialAll(clones);
        if (!clones.stream().allMatch(SimClone::hasExited)) {
            throw new Violation("DuplicateStaysDown", "a clone keeps running although its original responds");
        }
        clones.forEach(SimClone::restart);
        List.of(0, 1, 2).forEach(cluster::restart);
        cluster.write(3);
    }

    /**
     * A clone from before the latest boot connects while the original is cut off. It must not get the original banned.
     */
    static void oldCloneOfAnAbsentMember(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 0);
        SimClone clone = cloneOf(cluster, 1);
        cluster.restart(1);
        cluster.write(2);
        cluster.settle();
        world.network().isolate(1, 3);
        dialAll(List.of(clone));
        world.network().healAll();
        cluster.restart(1);
        cluster.write(3);
        cluster.settle();
    }

    /**
     * Node 2 runs on an outdated data directory from before node 1's rejoin, and so refuses node 1. Node 1 must not
     * conclude that its own data is outdated.
     */
    static void oldCopyAccusesHealthyMember(World world) {
        ScriptedCluster cluster = new ScriptedCluster(world, 0);
        cluster.restart(1);
        cluster.await(
                "node 2 has recorded node 1",
                () -> cluster.node(2).durableMetadata().contains("\npeer 1 "));
        Map<String, byte[]> copy = copyOf(cluster, 2);
        cluster.letAnyoneCampaign();
        world.stateLoss().loseDirectory(1, 2 * MILLI);
        cluster.await("node 1 has rejoined", () -> !world.stateLoss().isInProgress());
        cluster.restart(1);
        cluster.write(2);
        world.network().partition(0, 2);
        world.stateLoss().putBackUnnoticed(2, copy, 2 * MILLI);
        cluster.await(
                "nodes 1 and 2 have refused each other",
                () -> world.stateLoss().tally().refusals() > 0);
        cluster.write(3);
    }

    private static void dialAll(List<SimClone> clones) {
        for (int attempt = 0; attempt < 9; attempt++) {
            int peer = attempt % 3;
            clones.forEach(clone -> clone.dial(peer));
        }
    }

    private static SimClone cloneOf(ScriptedCluster cluster, int id) {
        return new SimClone(cluster.world, id, copyOf(cluster, id), new SplittableRandom(id));
    }

    private static Map<String, byte[]> copyOf(ScriptedCluster cluster, int id) {
        return cluster.node(id).disk.copyDirectory(cluster.node(id).directory);
    }
}
