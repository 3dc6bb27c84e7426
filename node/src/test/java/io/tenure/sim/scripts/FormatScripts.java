package io.tenure.sim.scripts;

import static io.tenure.sim.scripts.Script.await;

import com.google.protobuf.ByteString;
import io.tenure.client.logic.value.Result;
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.raft.Entry;
import io.tenure.raft.Input;
import io.tenure.raft.Message;
import io.tenure.sim.faults.ConversionFaults;
import io.tenure.sim.invariants.KeyModel;
import io.tenure.sim.invariants.Violation;
import io.tenure.sim.world.Scenario;
import io.tenure.sim.world.SimClient;
import io.tenure.sim.world.SimNode;
import io.tenure.sim.world.SimTransactions;
import io.tenure.sim.world.StoredCluster;
import io.tenure.sim.world.World;
import io.tenure.storage.entry.Format;
import io.tenure.storage.entry.LineEncoder;
import java.util.List;
import java.util.Map;

/** Scripts about the birth entry of a new cluster, and the conversion of an old one. */
final class FormatScripts {
    private static final long MILLI = 1_000_000;
    private static final long FOR_EVER = 1_000_000_000_000L;

    /** The stored cluster of format 5 fits in this much memory, but not with a version for each key. */
    private static final long MEMORY_BYTES = 2200;

    private FormatScripts() {}

    static Scenario scenario() {
        return Scenario.faultFree(3, 100, Scenario.SMALL);
    }

    static Scenario withFullMemory() {
        return scenario().fromFormat(5).memory(1, MEMORY_BYTES);
    }

    static void birthReplacesAnOldEntry(World world) {
        electBesideAnOldEntry(world);
        world.filter(Script.onlyElects(2));
        await(world, "all nodes have the birth entry", () -> hasSettled(world));
        check(world.committed().model().sixthIndex() == 1, "the cluster was converted");
    }

    static void oldEntryReplacesABirth(World world) {
        electBesideAnOldEntry(world);
        await(world, "node 2 has stored its birth entry", () -> Script.stores(world, 2, 1));
        world.filter((from, to, message) ->
                from != 2 && to != 2 && Script.onlyElects(0).passes(from, to, message));
        await(
                world,
                "node 0 has converted its log",
                () -> world.committed().model().sixthIndex() > 1);
        // Node 2 gets no FORMAT entry yet, which would replace the suffix in its metadata too.
        world.transport().limitEntries((from, to) -> to == 2 ? 1 : Long.MAX_VALUE);
        world.filter(Script.onlyElects(0));
        await(world, "node 2 has the old entry", () -> Script.log(world, 2).term(1) == 0 && Script.stores(world, 2, 1));
        world.transport().limitEntries((from, to) -> Long.MAX_VALUE);
        await(world, "all nodes are converted", () -> hasSettled(world));
    }

    /** Node 0 was elected under an old version, and nobody got its entry. Node 2 still takes all logs for empty. */
    private static void electBesideAnOldEntry(World world) {
        StoredCluster.writeLog(world, 0, List.of(LineEncoder.noOp(0)));
        world.filter((from, to, message) -> false);
        world.nodes().forEach(node -> world.start(node.id));
        await(world, "all nodes run", () -> world.nodes().stream().allMatch(SimNode::isAlive));
        world.process(2).offer(new Input.KnownEmpty(0));
        // The refusal of node 0 tells node 2 of term 0, whose vote it must not get again.
        world.filter((from, to, message) -> isElection(message)
                && Script.onlyElects(2).passes(from, to, message)
                && (to != 1 || world.node(2).raft.currentTerm() >= 0));
        await(world, "node 2 leads", () -> Script.leads(world, 2));
    }

    private static boolean isElection(Object message) {
        return !(message instanceof Message.AppendEntry);
    }

    /** Node 2 gets the birth entry again and again, and loses power one disk operation later each time. */
    static void powerFailsDuringTheBirth(World world) {
        world.transport().limitEntries((from, to) -> to == 2 ? 0 : Long.MAX_VALUE);
        Script.startAndConnectTo0(world);
        SimNode node = world.node(2);
        boolean hasSeenSuffixAlone = false;
        for (int operations = 1; !Script.stores(world, 2, 1); operations++) {
            int crashes = world.crashes();
            world.runUntil(() -> false, 200 * MILLI);
            node.disk.crashAtOperation(
                    operations, time -> world.timeline().at(time, () -> world.crash(2, true, FOR_EVER)));
            world.transport().limitEntries((from, to) -> to == 2 ? 1 : Long.MAX_VALUE);
            await(world, "node 2 has lost power", () -> world.crashes() > crashes);
            world.transport().limitEntries((from, to) -> to == 2 ? 0 : Long.MAX_VALUE);
            boolean hasSuffix = node.durableMetadata().contains("entry");
            check(hasSuffix || node.activeText().length == 0, "the entry is stored before the metadata has its format");
            check(
                    node.activeText().length == 0
                            || node.disk.durableNames(node.directory).contains("founding.txt"),
                    "the entry is stored before the founding ID");
            hasSeenSuffixAlone |= hasSuffix && node.activeText().length == 0;
            if (node.activeText().length > 0) {
                node.disk.inode(node.directory + "/logs.idx").cutShort(0); // The index is synced later than the text.
            }
            restart(world, 2);
        }
        check(hasSeenSuffixAlone, "the power never failed between the metadata and the entry");
        world.transport().limitEntries((from, to) -> Long.MAX_VALUE);
    }

    static void leaderHasLostItsIndex(World world) {
        TransactionScripts.startAndSettle(world);
        world.crash(0, true, FOR_EVER);
        SimNode node = world.node(0);
        check(node.durableMetadata().contains("\ncommitted 0\n"), "the peers would repair the index");
        node.disk.inode(node.directory + "/logs.idx").cutShort(0);
        restart(world, 0);
        world.stop(0, 10 * MILLI); // After another start, the birth entry can only come from the new index file.
        await(world, "node 0 is gone", () -> world.process(0) == null);
        await(world, "node 0 leads again", () -> Script.leads(world, 0) && hasSettled(world));
        world.filter((from, to, message) -> true);
        world.stateLoss().loseDirectory(2, 50 * MILLI);
        await(
                world,
                "node 2 has rejoined",
                () -> hasSettled(world) && !world.node(2).raft.isRejoining());
    }

    static void metadataAndFirstRecordAreLost(World world) {
        TransactionScripts.startAndSettle(world);
        SimNode node = world.node(2);
        world.filter((from, to, message) -> true);
        world.stateLoss().loseMetadata(2, 50 * MILLI);
        node.disk.inode(node.directory + "/logs.idx").cutShort(0);
        world.checker().onStateLost(node);
        await(world, "node 2 has rejoined", () -> hasSettled(world) && !node.raft.isRejoining());
    }

    /** Nodes 0 and 1 have an old log, and node 2 starts with an empty directory. */
    static void lateFounderConverts(World world) {
        List<Entry> log = StoredCluster.logOf("format-1");
        StoredCluster.writeLog(world, 0, log);
        StoredCluster.writeLog(world, 1, log);
        StoredCluster.commit(world, log);
        world.transport().limitEntries((from, to) -> log.size());
        Script.startAndElect0(world);
        await(world, "node 2 has the old log", () -> Script.stores(world, 2, log.size()));
        world.crash(0, false, FOR_EVER);
        world.transport().limitEntries((from, to) -> Long.MAX_VALUE);
        world.filter(Script.onlyElects(2));
        await(world, "node 2 has converted the log", () -> world.node(2).store.hasLatestFormat());
        check(world.committed().model().upgradeIndex() > log.size(), "the old keys have revisions of their own");
    }

    /** Meanwhile, a client sends transactions, and snapshots are due. */
    static void conversionIsInterrupted(World world) {
        SimTransactions.Pending sent = null;
        for (int format = 2; format < Format.LATEST; format++) {
            int next = format + 1;
            int leader = format % 2;
            world.transport()
                    .limitEntries((from, to) -> ConversionFaults.heldBackIndex(Script.log(world, from), next) - 1);
            world.filter(Script.onlyElects(leader));
            world.nodes().forEach(node -> world.start(node.id));
            await(
                    world,
                    "node " + leader + " has applied format " + format,
                    () -> Script.leads(world, leader)
                            && world.node(leader).store.format().number() == next - 1);
            sent = world.client(0).transactions().send(step(StepKind.DELETE, "old/every", ""));
            world.runUntil(() -> false, 20 * MILLI);
            world.crash(leader, true, FOR_EVER);
            world.filter(Script.onlyElects(1 - leader));
            await(world, "the next leader has committed", () -> hasOwnCommit(world, 1 - leader));
        }
        world.transport().limitEntries((from, to) -> Long.MAX_VALUE);
        world.filter((from, to, message) -> true);
        world.nodes().forEach(node -> world.start(node.id));
        await(world, "all nodes are converted", () -> hasSettled(world));
        SimTransactions.Pending last = sent;
        await(world, "the transaction has ended", () -> last.result != null);
    }

    static void oldSnapshotReturns(World world) {
        world.filter(Script.onlyElects(0));
        world.start(0);
        world.start(1);
        await(world, "the cluster is converted", () -> world.committed().model().sixthIndex() > 0);
        for (int write = 0; write < 2; write++) {
            check(run(world, step(StepKind.SET, "old/untouched", "x")) instanceof Result.Evaluated, "a write failed");
        }
        world.start(2);
        await(world, "node 2 has caught up", () -> hasSettled(world));
        check(world.checker().installs() == 0, "node 2 has not replayed the log");
    }

    static void conversionMovesReservedKeys(World world) {
        List<Entry> log = StoredCluster.logOf("reserved-keys");
        world.nodes().forEach(node -> StoredCluster.writeLog(world, node.id, log));
        StoredCluster.commit(world, log);
        Script.startAndElect0(world);
        await(world, "all nodes are converted", () -> hasSettled(world));
        KeyModel model = world.committed().model();
        Map<ByteString, ByteString> oldNames = Map.of(
                reserved("tenure-moved/", "first"), reserved("tenure-moved/", "first"),
                reserved("tenure-moved-2/", "first"), reserved("", "first"),
                reserved("tenure-moved/", "second"), reserved("", "second"));
        oldNames.forEach((name, oldName) -> {
            KeyVersion before = model.at(oldName, log.size());
            KeyVersion after = model.at(name, world.committed().lastIndex());
            check(
                    before.hasValue()
                            && after.equals(before.toBuilder()
                                    .setRevision(after.getRevision())
                                    .build()),
                    name + " is " + after);
        });
    }

    private static ByteString reserved(String prefix, String name) {
        return SimTransactions.text(prefix).concat(HiddenKeys.START).concat(SimTransactions.text(name));
    }

    /** Only node 1 has little memory, so the leader must go by what that node reports. */
    static void conversionFillsTheMemory(World world) {
        Script.startAndElect0(world);
        SimNode small = world.node(1);
        check(small.store.dataBytes() <= MEMORY_BYTES, "the old data has " + small.store.dataBytes() + " bytes");
        await(world, "all nodes are converted", () -> hasSettled(world));
        check(small.store.dataBytes() > MEMORY_BYTES, "the converted data has " + small.store.dataBytes() + " bytes");
        world.runUntil(() -> false, 100 * MILLI);
        TransactionRequest overwrite = step(StepKind.SET, "old/untouched", "of equal size!");
        check(run(world, overwrite) instanceof Result.Failed, "an overwrite adds a version beyond the limit");
        for (ByteString key : List.copyOf(world.committed().model().keys())) {
            if (!key.toStringUtf8().equals("old/untouched")) {
                check(
                        run(world, step(StepKind.DELETE, key.toStringUtf8(), "")) instanceof Result.Evaluated,
                        "a deletion is refused");
            }
        }
        check(run(world, overwrite) instanceof Result.Evaluated, "deletions have freed no memory");
    }

    private static void restart(World world, int id) {
        world.start(id);
        await(world, "node " + id + " is back", world.node(id)::isAlive);
    }

    private static boolean hasOwnCommit(World world, int id) {
        SimNode node = world.node(id);
        return Script.leads(world, id) && node.log.term(node.raft.commitIndex()) == node.raft.currentTerm();
    }

    /** Whether all nodes run, and have applied the whole log in the latest format. */
    private static boolean hasSettled(World world) {
        return world.nodes().stream()
                .allMatch(node -> node.isAlive()
                        && node.store.hasLatestFormat()
                        && node.store.appliedIndex() == world.committed().lastIndex());
    }

    private static Result run(World world, TransactionRequest request) {
        SimTransactions.Pending sent = world.client(0).transactions().send(request);
        await(world, "a transaction has ended", () -> sent.result != null, SimClient.IDLE_NANOS_MAX);
        return sent.result;
    }

    private static TransactionRequest step(StepKind kind, String key, String value) {
        return TransactionRequest.newBuilder()
                .addSteps(KeyStep.newBuilder()
                        .setKind(kind)
                        .setKey(SimTransactions.text(key))
                        .setValue(SimTransactions.text(value)))
                .build();
    }

    private static void check(boolean holds, String problem) {
        if (!holds) {
            throw new Violation("FormatIsAgreed", problem);
        }
    }
}
