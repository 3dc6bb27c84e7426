package io.tenure.sim.scripts;

import static io.tenure.sim.scripts.ScriptedCluster.check;

import com.google.protobuf.ByteString;
import io.tenure.client.logic.value.Result;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.GetManyRequest;
import io.tenure.protocol.proto.GetRequest;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.MemberUpdate;
import io.tenure.protocol.proto.MembersRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.ScanRequest;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.raft.Input;
import io.tenure.raft.Message;
import io.tenure.raft.Role;
import io.tenure.sim.invariants.Violation;
import io.tenure.sim.world.DirectRequest;
import io.tenure.sim.world.Scenario;
import io.tenure.sim.world.SimTransactions;
import io.tenure.sim.world.World;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A script for each rule of early commit (docs/internals/early-commit.md). Node 0 leads first, and node 1 is the
 * follower that commits early.
 */
final class EarlyCommitScripts {
    private static final long MILLI = 1_000_000;

    /** The key that {@code SimClient} writes as its key 0. */
    private static final ByteString WRITTEN = ByteString.copyFromUtf8("k0");

    private static final ByteString UNTOUCHED = ByteString.copyFromUtf8("untouched");

    private final World world;
    private final ScriptedCluster cluster;

    /** The index of the script's first write, which is to {@link #WRITTEN}. */
    private long index;

    /** The reads that must reflect that write, with a description of each. */
    private final Map<DirectRequest, String> freshReads = new LinkedHashMap<>();

    private EarlyCommitScripts(World world, int learners) {
        this.world = world;
        cluster = new ScriptedCluster(world, learners);
        settle();
    }

    static Scenario scenario(int voters, int leaseMillis) {
        return Scenario.faultFree(voters, leaseMillis, Scenario.SMALL).withLongClientTimeout();
    }

    /** The leader loses power before its fsync, so only one follower has the write. */
    static void leaderHasNotSynced(World world) {
        EarlyCommitScripts script = new EarlyCommitScripts(world, 0);
        script.stallDisk(0, 300);
        script.starve(2);
        script.writeAndOffer(0);
        script.awaitStored(1);
        script.neverCommits(1);
        world.crash(0, true, 50 * MILLI);
        script.heal();
    }

    /** A new leader is asked to allow an early commit while the old leader still serves reads. */
    static void oldLeaderStillReads(World world) {
        EarlyCommitScripts script = new EarlyCommitScripts(world, 0);
        script.cluster.partition(List.of(0), List.of(1, 2));
        script.cluster.elect(1);
        world.process(1).offer(new Input.Offer(script.index));
        script.awaitStored(2);
        script.neverCommits(2);
        check(script.cluster.node(0).validLease() != null, "the old lease has ended too soon for this script");
        script.heal();
    }

    /**
     * Node 2 holds a read lease and lacks the write, so node 1 must not commit it. The holder itself may, once it has
     * the write.
     */
    static void holderLacksTheWrite(World world) {
        EarlyCommitScripts script = new EarlyCommitScripts(world, 0);
        ScriptedCluster cluster = script.cluster;
        cluster.complete(cluster.begin(MembersRequest.newBuilder()
                .setUpdate(MemberUpdate.newBuilder().setNodeId(2).setReadLease(true))));
        cluster.await("node 2 has a read lease", () -> cluster.node(2).validReadLease() != null);
        script.settle();
        script.loseAcknowledgements();
        script.starve(2);
        script.writeAndOffer(0);
        script.awaitStored(1);
        script.neverCommits(1);
        script.starve();
        script.awaitEarlyCommit(2);
        script.heal();
    }

    /**
     * A follower has the write and the early-commit offer, but only the leader has synced it. A ReadIndex reply does
     * not commit it either.
     */
    static void followerHasNotSynced(World world) {
        EarlyCommitScripts script = new EarlyCommitScripts(world, 0);
        script.stallDisk(1, 150);
        script.starve(2);
        script.loseAcknowledgements();
        script.writeAndOffer(0);
        script.expectAtOnce(1, get(UNTOUCHED, ReadMode.FOLLOWER));
        script.neverCommits(1);
        script.awaitEarlyCommit(1);
        script.heal();
    }

    /** A learner does not count its own copy for an early commit, and waits until a voter reports one. */
    static void learnerHasTheWrite(World world) {
        new EarlyCommitScripts(world, 1).needsAThirdCopy(3, 1, 2);
    }

    /** With five voters, a follower commits early only after another follower has reported its fsync. */
    static void twoOfFiveHaveTheWrite(World world) {
        new EarlyCommitScripts(world, 0).needsAThirdCopy(1, 2, 3, 4);
    }

    private void needsAThirdCopy(int node, Integer... others) {
        starve(others);
        loseAcknowledgements();
        writeAndOffer(0);
        awaitStored(node);
        neverCommits(node);
        starve(List.of(others).subList(1, others.length).toArray(Integer[]::new));
        awaitEarlyCommit(node);
        heal();
    }

    /**
     * Node 2 gets one early-commit offer before the next term and one during it. Neither commits the new leader's entry
     * at their index.
     */
    static void offersOfAnOldTerm(World world) {
        EarlyCommitScripts script = new EarlyCommitScripts(world, 0);
        ScriptedCluster cluster = script.cluster;
        script.starve(1, 2);
        script.writeAndOffer(0);
        world.transport().holdBack((from, to, message) -> !(message instanceof Message.Synced));
        script.writeAndOffer(0);
        cluster.partition(List.of(0), List.of(1));
        cluster.await("node 1 asks for pre-votes", () -> cluster.node(1).raft.role() != Role.FOLLOWER);

        // Grant the pre-vote at once. Otherwise node 2 might campaign, and so discard the early-commit offer under
        // test.
        world.filter((from, to, message) -> from != 0 && to != 0);
        long term = cluster.node(1).raft.currentTerm();
        world.process(1)
                .offer(new Input.Receive(2, new Message.RequestVoteReply(term, true, true, term + 1, List.of())));
        script.awaitStored(2);
        world.transport().releaseHeld();
        script.neverCommits(2);
        script.heal();
    }

    /**
     * Node 1 has the write before it is offered for early commit, and rejoins without it. When the offer comes, node 2
     * must not count node 1.
     */
    static void reporterLosesItsDirectory(World world) {
        EarlyCommitScripts script = new EarlyCommitScripts(world, 0);
        script.commitEarly(3, 4);
        script.heal();
        script.settle();

        script.loseAcknowledgements();
        script.starve(3, 4);
        script.write(0);
        script.awaitStored(1);
        script.cluster.advanceMillis(10);
        script.starve(1, 3, 4);
        script.loseDirectoryOf1();
        script.cluster.await(
                "node 1 votes again", () -> !script.cluster.node(1).raft.isRejoining());
        script.cluster.advanceMillis(20);
        script.offer();
        script.neverCommits(2);
        script.heal();
    }

    /**
     * The only node that knows of the commit loses its directory. It must not help to elect node 2, which lacks the
     * write.
     */
    static void committerLosesItsDirectory(World world) {
        EarlyCommitScripts script = new EarlyCommitScripts(world, 0);
        ScriptedCluster cluster = script.cluster;
        script.commitEarly(2);
        script.starve(1, 2);
        script.loseDirectoryOf1();
        world.runUntil(() -> !cluster.node(1).raft.isRejoining(), 1000 * MILLI);
        check(Script.stores(world, 1, script.index - 1), "node 1 has not reached the leader's commit index");
        cluster.kill(0);
        world.filter(Script.onlyElects(2));
        cluster.never("node 2 leads without the write", () -> Script.leads(world, 2), 1000);
        world.start(0);
        script.heal();
    }

    /** Every kind of linearizable read at the leader waits for the write, and reads of other keys do not. */
    static void readsAtTheLeader(World world) {
        EarlyCommitScripts script = new EarlyCommitScripts(world, 0);
        script.commitEarly(2);
        script.expectAtOnce(0, get(UNTOUCHED, ReadMode.LEASE));
        script.expectAtOnce(0, get(UNTOUCHED, ReadMode.QUORUM));
        script.expectAtOnce(0, getMany(ReadMode.LEASE, UNTOUCHED, ByteString.EMPTY));
        script.expectAtOnce(0, scanFrom(UNTOUCHED, ReadMode.LEASE));
        script.expectAtOnce(0, get(WRITTEN, ReadMode.SESSION));
        for (ReadMode mode : List.of(ReadMode.LEASE, ReadMode.QUORUM, ReadMode.FOLLOWER)) {
            script.readInEveryWay(0, mode);
        }
        script.expectFresh(0, scanFrom(UNTOUCHED, ReadMode.QUORUM));
        ClientRequest.Builder ownWrite = get(WRITTEN, ReadMode.SESSION);
        ownWrite.getGetBuilder().setLeastIndex(script.index);
        script.expectFresh(0, ownWrite);
        script.checkFreshReads();
    }

    /** A range deletion begins with an empty transaction, whose index must cover what a client has seen at node 1. */
    static void emptyTransaction(World world) {
        EarlyCommitScripts script = new EarlyCommitScripts(world, 0);
        SimTransactions client = world.client(1).transactions();
        // Otherwise the client would still be looking for the leader when the network heals.
        SimTransactions.Pending first = client.send(TransactionRequest.getDefaultInstance());
        script.cluster.await("the client has found the leader", () -> first.result instanceof Result.Evaluated);
        script.settle();
        script.commitEarly();
        world.checker()
                .answers()
                .onWritten(
                        0,
                        script.index,
                        Map.of(WRITTEN, world.committed().model().at(WRITTEN, script.index)));
        SimTransactions.Pending empty = client.send(TransactionRequest.getDefaultInstance());
        script.cluster.advanceMillis(20);
        script.heal();
        script.cluster.await("the empty transaction is done", () -> empty.result instanceof Result.Evaluated);
    }

    /**
     * The early-commit offer for one write also commits the write before it, and one that the leader has committed but
     * not applied.
     */
    static void earlierWritesAreOfferedToo(World world) {
        EarlyCommitScripts script = new EarlyCommitScripts(world, 0);
        world.process(0).stallApplier(100 * MILLI);
        script.write(2);
        script.cluster.await("the leader has committed", () -> script.hasCommitted(0));
        script.index++;
        script.loseAcknowledgements();
        script.write(0);
        script.writeAndOffer(3);
        script.awaitEarlyCommit(1);
        script.expectFresh(0, get(WRITTEN, ReadMode.LEASE));
        script.checkFreshReads();
    }

    /**
     * Node 2 serves linearizable reads, first without the write, and then with the write but without its early-commit
     * offer.
     */
    static void readsAtAnotherFollower(World world) {
        EarlyCommitScripts script = new EarlyCommitScripts(world, 0);
        world.transport().holdBack((from, to, message) -> to != 2 || !(message instanceof Message.Synced));
        script.commitEarly(2);
        script.readInEveryWay(2, ReadMode.FOLLOWER);
        script.cluster.advanceMillis(10);
        script.starve();
        script.awaitStored(2);
        script.readInEveryWay(2, ReadMode.FOLLOWER);
        script.checkFreshReads();
    }

    /**
     * A node that lacks the write must not consider its data fresh because of heartbeats, echoed timestamps or
     * ReadIndex replies.
     */
    static void boundedReads(World world) {
        EarlyCommitScripts script = new EarlyCommitScripts(world, 0);
        script.commitEarly(2);
        script.cluster.advanceMillis(100);
        script.expectFresh(2, get(WRITTEN, ReadMode.FOLLOWER));
        script.cluster.advanceMillis(10);
        for (int node : List.of(0, 2)) {
            script.expectFresh(node, boundedGet(60));
            script.expectAtOnce(node, boundedGet(1000));
        }
        script.checkFreshReads();
    }

    /**
     * A write that was offered for early commit stays uncommitted. The reads that wait for it fail after an election
     * timeout.
     */
    static void offerIsNeverCommitted(World world) {
        EarlyCommitScripts script = new EarlyCommitScripts(world, 0);
        script.starve(1, 2);
        script.writeAndOffer(0);
        DirectRequest atLeader = script.send(0, get(WRITTEN, ReadMode.LEASE));
        DirectRequest atFollower = script.send(1, get(WRITTEN, ReadMode.FOLLOWER));
        script.cluster.advanceMillis(world.scenario().electionMillisMax + 10L);
        check(
                atLeader.isAnswered() && atLeader.answer().getOutcome() == Outcome.BUSY,
                "the leader responds " + atLeader.answer());
        check(
                atFollower.isAnswered() && atFollower.answer().getOutcome() == Outcome.NOT_CURRENT,
                "the follower responds " + atFollower.answer());
        script.heal();
    }

    private void settle() {
        cluster.settle();
        cluster.advanceMillis(50);
        index = cluster.node(0).log.lastIndex() + 1;
    }

    /** Makes node 1 commit a write that the leader does not know to be committed, and that the starved nodes lack. */
    private void commitEarly(Integer... starved) {
        starve(starved);
        loseAcknowledgements();
        writeAndOffer(0);
        awaitEarlyCommit(1);
    }

    /** From now on, exactly these nodes get heartbeats but no new entries from node 0. */
    private void starve(Integer... nodes) {
        List<Integer> starved = List.of(nodes);
        world.transport().limitEntries((from, to) -> from == 0 && starved.contains(to) ? index - 1 : Long.MAX_VALUE);
    }

    /**
     * From now on, the leader does not learn who has synced the write. Nobody campaigns, but a rejoining node can ask
     * for terms.
     */
    private void loseAcknowledgements() {
        world.filter((from, to, message) -> message instanceof Message.AppendEntryReply reply
                ? reply.matchIndex() < index
                : !(message instanceof Message.RequestVote request) || request.preVote());
    }

    private void stallDisk(int node, long millis) {
        cluster.node(node).disk.latency().stallUntil(world.now() + millis * MILLI);
    }

    private void loseDirectoryOf1() {
        world.stateLoss().loseDirectory(1, 10 * MILLI);
        cluster.await(
                "node 1 rejoins",
                () -> cluster.node(1).isAlive() && cluster.node(1).raft.isRejoining());
    }

    private void write(int key) {
        long last = cluster.node(0).log.lastIndex();
        world.client(0).write(key, 1);
        cluster.await(
                "the leader has appended a write", () -> cluster.node(0).log.lastIndex() > last);
    }

    private void offer() {
        check(cluster.node(0).raft.mayOffer(), "node 0 makes no offers");
        world.process(0).offer(new Input.Offer(cluster.node(0).log.lastIndex()));
        cluster.advanceMillis(5);
    }

    private void writeAndOffer(int key) {
        write(key);
        offer();
    }

    private void awaitStored(int node) {
        cluster.await("node " + node + " has synced entry " + index, () -> Script.stores(world, node, index));
    }

    private boolean hasCommitted(int node) {
        return cluster.node(node).raft.commitIndex() >= index;
    }

    private void neverCommits(int node) {
        cluster.never("node " + node + " has committed entry " + index, () -> hasCommitted(node), 50);
    }

    private void awaitEarlyCommit(int node) {
        cluster.await(
                "node " + node + " has applied the write",
                () -> cluster.node(node).store.appliedIndex() >= index);
        check(Script.leads(world, 0) && !hasCommitted(0), "node " + node + " has not committed before the leader");
    }

    private DirectRequest send(int node, ClientRequest.Builder request) {
        DirectRequest read = new DirectRequest();
        read.deliver(world.process(node), request.setId(1).build());
        return read;
    }

    private void expectAtOnce(int node, ClientRequest.Builder request) {
        DirectRequest read = send(node, request);
        check(
                world.runUntil(read::isAnswered, 20 * MILLI) && read.answer().getOutcome() == Outcome.DONE,
                "node " + node + " does not serve at once: " + request);
    }

    private void expectFresh(int node, ClientRequest.Builder request) {
        freshReads.put(send(node, request), "node " + node + " responds to " + request);
    }

    private void readInEveryWay(int node, ReadMode mode) {
        expectFresh(node, get(WRITTEN, mode));
        expectFresh(node, getMany(mode, UNTOUCHED, WRITTEN));
        expectFresh(node, scanFrom(WRITTEN, mode));
    }

    /** Leaves time for stale responses, and then lets the leader commit. */
    private void checkFreshReads() {
        cluster.advanceMillis(20);
        heal();
        freshReads.forEach((read, description) -> {
            cluster.await("a read has ended", read::isAnswered);
            ClientReply reply = read.answer();
            check(reply.getOutcome() == Outcome.DONE, description + " with " + reply);
            if (reply.getIndex() < index) {
                throw new Violation("ReadsAreFresh", description + " without entry " + index + ": " + reply);
            }
        });
    }

    private static ClientRequest.Builder get(ByteString key, ReadMode mode) {
        return ClientRequest.newBuilder()
                .setGet(GetRequest.newBuilder().setKey(key).setMode(mode));
    }

    private static ClientRequest.Builder boundedGet(int stalenessMillisMax) {
        ClientRequest.Builder request = get(WRITTEN, ReadMode.BOUNDED);
        request.getGetBuilder().setStalenessMillisMax(stalenessMillisMax);
        return request;
    }

    private static ClientRequest.Builder getMany(ReadMode mode, ByteString... keys) {
        return ClientRequest.newBuilder()
                .setGetMany(
                        GetManyRequest.newBuilder().addAllKeys(List.of(keys)).setMode(mode));
    }

    private static ClientRequest.Builder scanFrom(ByteString start, ReadMode mode) {
        return ClientRequest.newBuilder()
                .setScan(ScanRequest.newBuilder()
                        .setSpan(KeySpan.newBuilder().setStart(start))
                        .setLimit(10)
                        .setMode(mode));
    }

    private void heal() {
        world.network().healAll();
        starve();
        world.transport().releaseHeld();
        cluster.letAnyoneCampaign();
    }
}
