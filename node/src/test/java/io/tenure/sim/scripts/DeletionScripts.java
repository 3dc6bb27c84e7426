package io.tenure.sim.scripts;

import static io.tenure.sim.scripts.Script.await;

import com.google.protobuf.ByteString;
import io.tenure.protocol.EtcdSteps;
import io.tenure.protocol.Spans;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.GetRequest;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.ScanRequest;
import io.tenure.protocol.proto.SetRequest;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionReply;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.sim.invariants.KeyModel;
import io.tenure.sim.invariants.Violation;
import io.tenure.sim.world.DirectRequest;
import io.tenure.sim.world.Scenario;
import io.tenure.sim.world.SimNode;
import io.tenure.sim.world.SimTransactions;
import io.tenure.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A range that is too large for one log entry is deleted, while clients keep reading and writing. */
final class DeletionScripts {
    private static final long MILLI = 1_000_000;
    private static final long FOR_EVER = 1_000_000_000_000L;
    private static final long SESSION = 77;

    /** Their names fill three parts. */
    private static final int KEYS = 300;

    private static final KeySpan RANGE = Spans.ofPrefix(SimTransactions.text("r/"));

    private final World world;
    private final List<DirectRequest> counts = new ArrayList<>();
    private final List<DirectRequest> firstKeys = new ArrayList<>();
    private final List<DirectRequest> writesInside = new ArrayList<>();
    private final List<DirectRequest> writesOutside = new ArrayList<>();
    private final long deletionNumber;
    private long number;

    /** No later entry is replicated, so that the script sees each part. */
    private long replicatedIndex;

    private DeletionScripts(World world) {
        this.world = world;
        Script.startAndConnectTo0(world);
        for (int key = 0; key < KEYS; key++) {
            check(answerOf(send(0, set(key(key)))).getOutcome() == Outcome.DONE, "a key cannot be written");
        }
        await(world, "all nodes have committed the log", () -> Script.committedEverywhere(world));
        deletionNumber = ++number;
        replicatedIndex = Script.log(world, 0).lastIndex() + 1;
        world.transport().limitEntries((from, to) -> replicatedIndex);
    }

    static Scenario scenario() {
        return Scenario.faultFree(3, 1000, "keyBytesMax: 2048, valueBytesMax: 2048");
    }

    /** No node shows a part of the range, no write enters it, and other writes continue. */
    static void othersWaitOrContinue(World world) {
        DeletionScripts script = new DeletionScripts(world);
        DirectRequest deletion = script.send(0, script.deletion());
        await(world, "the deletion has begun", () -> script.isUnfinishedAt(0));
        long firstIndex = world.committed().lastIndex();
        script.probeUntil(0, () -> done(script.writesInside).findAny().isPresent());

        long lastIndex = script.checkResult(script.answerOf(script.send(0, script.deletion())));
        script.checkProbes(lastIndex);
        check(
                done(script.writesOutside)
                        .anyMatch(reply -> reply.getIndex() > firstIndex && reply.getIndex() < lastIndex),
                "no other key was written between the parts");
        ClientReply first = script.answerOf(deletion);
        check(
                first.getOutcome() == Outcome.UNKNOWN || script.checkResult(first) == lastIndex,
                "a retry has another revision");
    }

    /** The next leader has the first entry, but has not applied it when writes arrive. */
    static void leaderDiesAtTheStart(World world) {
        DeletionScripts script = new DeletionScripts(world);
        long index = Script.log(world, 0).lastIndex() + 1;
        world.filter((from, to, message) -> to != 0);
        script.send(0, script.deletion());
        await(world, "node 1 has the first entry", () -> Script.log(world, 1).lastIndex() >= index);
        script.finishAt1();
    }

    /** The next leader continues after the last part. */
    static void leaderDiesBetweenParts(World world) {
        DeletionScripts script = new DeletionScripts(world);
        script.deleteOnePart();
        script.finishAt1();
    }

    /** The work continues without the client, who must not be told that nothing was done. */
    static void leaderIsCutOff(World world) {
        DeletionScripts script = new DeletionScripts(world);
        DirectRequest deletion = script.deleteOnePart();
        world.filter((from, to, message) -> from != 0 && to != 0);
        script.replicatedIndex = Long.MAX_VALUE;
        check(script.answerOf(deletion).getOutcome() == Outcome.UNKNOWN, "the outcome is " + deletion.answer());
        await(world, "the range is empty", () -> script.keysAt(1) == 0);
    }

    /** All nodes lose power, and only their files tell of the deletion. */
    static void powerFails(World world) {
        DeletionScripts script = new DeletionScripts(world);
        script.deleteOnePart();
        IntStream.range(0, 3).forEach(node -> world.crash(node, true, FOR_EVER));
        world.filter((from, to, message) -> true);
        IntStream.range(0, 3).forEach(world::start);
        await(world, "a node leads", () -> world.leader() >= 0);
        int leader = world.leader();
        script.probeUntil(leader, () -> done(script.writesInside).findAny().isPresent());
        script.checkProbes(0);
        check(script.keysAt(leader) <= 1, "keys are left");
    }

    private DirectRequest deleteOnePart() {
        replicatedIndex++;
        DirectRequest deletion = send(0, deletion());
        await(world, "the followers have applied a part", () -> keysAt(1) < KEYS && keysAt(2) < KEYS);
        return deletion;
    }

    private void finishAt1() {
        world.crash(0, false, FOR_EVER);
        world.filter(Script.onlyElects(1));
        await(world, "node 1 leads", () -> Script.leads(world, 1));
        DirectRequest early = send(1, deletion());
        probeUntil(1, () -> done(writesInside).findAny().isPresent());
        check(answerOf(early).getOutcome() == Outcome.BUSY, "a retry before the end gets " + early.answer());
        checkProbes(checkResult(answerOf(send(1, deletion()))));
    }

    private void probeUntil(int leader, BooleanSupplier isOver) {
        for (int round = 0; !isOver.getAsBoolean(); round++) {
            check(round < 300, "the deletion does not end");
            for (SimNode node : world.nodes()) {
                if (node.isAlive()) {
                    ReadMode mode = round % 2 == 0 ? ReadMode.SESSION : ReadMode.FOLLOWER;
                    ScanRequest.Builder count = ScanRequest.newBuilder()
                            .setSpan(RANGE)
                            .setMode(mode)
                            .setLeastIndex(KEYS + 2L);
                    counts.add(send(node.id, ClientRequest.newBuilder().setScan(count)));
                    probeFirstKey(node.id, mode);
                }
            }
            ByteString inside = SimTransactions.text("r/new");
            writesInside.add(send(leader, round % 2 == 0 ? set(inside) : append(inside)));
            writesOutside.add(send(leader, set(SimTransactions.text("s"))));
            long lastIndex = Script.log(world, leader).lastIndex();
            world.runUntil(() -> false, 10 * MILLI);
            replicatedIndex = lastIndex;
        }
        replicatedIndex = Long.MAX_VALUE;
    }

    private void probeFirstKey(int node, ReadMode mode) {
        GetRequest.Builder get =
                GetRequest.newBuilder().setKey(key(0)).setMode(mode).setLeastIndex(KEYS + 2L);
        firstKeys.add(send(node, ClientRequest.newBuilder().setGet(get)));
    }

    /** Returns the revision of the last part. */
    private long checkResult(ClientReply reply) {
        TransactionReply result = reply.getTransaction();
        check(result.getStepsCount() == 1 && result.getSteps(0).getNumber() == KEYS, "the deletion returns " + reply);
        KeyModel model = world.committed().model();
        check(
                model.at(key(KEYS - 1), reply.getIndex() - 1).hasValue()
                        && !model.at(key(KEYS - 1), reply.getIndex()).hasValue(),
                "the response does not name the revision of the last key");
        check(!model.at(key(0), reply.getIndex() - 1).hasValue(), "the keys have left at once");
        return reply.getIndex();
    }

    private void checkProbes(long lastIndex) {
        KeyModel model = world.committed().model();
        done(counts)
                .forEach(reply -> check(
                        reply.getScan().getCount() <= 1 || reply.getScan().getCount() == KEYS,
                        "a reader has counted " + reply.getScan().getCount() + " keys"));
        done(firstKeys)
                .forEach(reply -> check(
                        reply.getFound()
                                || !model.at(key(KEYS - 1), reply.getIndex()).hasValue(),
                        "the first key is gone at " + reply.getIndex() + ", but the last is not"));
        done(writesInside)
                .forEach(reply -> check(
                        reply.getIndex() > lastIndex
                                && !model.at(key(KEYS - 1), reply.getIndex()).hasValue(),
                        "the range was written at " + reply.getIndex() + ", before its deletion had ended"));
    }

    private static Stream<ClientReply> done(List<DirectRequest> requests) {
        return requests.stream()
                .filter(DirectRequest::isAnswered)
                .map(DirectRequest::answer)
                .filter(reply -> reply.getOutcome() == Outcome.DONE);
    }

    private boolean isUnfinishedAt(int node) {
        return world.node(node).store.rangeBeingDeleted() != null;
    }

    private int keysAt(int node) {
        return world.node(node)
                .store
                .keys()
                .count(RANGE.getStart().toByteArray(), RANGE.getEnd().toByteArray());
    }

    private static ByteString key(int position) {
        return SimTransactions.text("r/" + (1000 + position) + "x".repeat(2000));
    }

    private ClientRequest.Builder deletion() {
        return transaction(EtcdSteps.deleting(List.of(RANGE)).getSteps(0), deletionNumber);
    }

    private ClientRequest.Builder append(ByteString key) {
        return transaction(
                KeyStep.newBuilder().setKind(StepKind.APPEND).setKey(key).build(), ++number);
    }

    private static ClientRequest.Builder transaction(KeyStep step, long requestNumber) {
        return ClientRequest.newBuilder()
                .setTransaction(TransactionRequest.newBuilder()
                        .setSession(SESSION)
                        .setNumber(requestNumber)
                        .addSteps(step));
    }

    /** The SETs have another session, so that the deletion's request ID stays in its window. */
    private ClientRequest.Builder set(ByteString key) {
        return ClientRequest.newBuilder()
                .setSet(SetRequest.newBuilder()
                        .setSession(SESSION + 1)
                        .setBirthIndex(world.committed().lastIndex())
                        .setNumber(++number)
                        .setKey(key));
    }

    private DirectRequest send(int node, ClientRequest.Builder request) {
        DirectRequest sent = new DirectRequest();
        sent.deliver(world.process(node), request.setId(1).build());
        return sent;
    }

    private ClientReply answerOf(DirectRequest request) {
        await(world, "the node responds", request::isAnswered);
        return request.answer();
    }

    private static void check(boolean holds, String otherwise) {
        if (!holds) {
            throw new Violation("DeletionIsWhole", otherwise);
        }
    }
}
