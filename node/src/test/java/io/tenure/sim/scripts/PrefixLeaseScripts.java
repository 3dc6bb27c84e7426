package io.tenure.sim.scripts;

import static io.tenure.sim.scripts.ScriptedCluster.check;

import io.tenure.protocol.proto.MemberUpdate;
import io.tenure.protocol.proto.MembersRequest;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.raft.Input;
import io.tenure.sim.invariants.Roster;
import io.tenure.sim.world.Scenario;
import io.tenure.sim.world.SimClient;
import io.tenure.sim.world.SimTransactions;
import io.tenure.sim.world.World;
import java.util.List;

/**
 * A script for each rule of read leases for prefixes and on learners. Node 0 leads first. The key {@code k0} is not
 * under the prefix.
 */
final class PrefixLeaseScripts {
    private static final long MILLI = 1_000_000;
    private static final int VOTER = 2;
    private static final int LEARNER = 3;

    private final World world;
    private final ScriptedCluster cluster;
    private final int holder;

    private PrefixLeaseScripts(World world, int holder) {
        this.world = world;
        this.holder = holder;
        cluster = new ScriptedCluster(world, holder == LEARNER ? 1 : 0);
        cluster.complete(cluster.begin(leaseFor("t")));
        cluster.await("the holder has a read lease", this::isHeld);
        cluster.settle();
    }

    static Scenario scenario(int voters, int spares) {
        return Scenario.faultFree(voters, spares, 300, Scenario.SMALL).withLongClientTimeout();
    }

    /**
     * A write outside the prefix does not wait for an isolated read-lease holder, so the holder must not serve that
     * key.
     */
    static void otherKeyIsWrittenAndRead(World world) {
        PrefixLeaseScripts script = new PrefixLeaseScripts(world, VOTER);
        SimClient reader = world.client(1);
        world.network().partition(world.endpointOf(reader), 0);
        world.network().partition(world.endpointOf(reader), 1);
        reader.read(0, ReadMode.FOLLOWER, 0);
        script.cluster.await("the reader has found the holder", reader::isIdle);
        script.cutOff();
        long beginNanos = world.now();
        script.cluster.write(1);
        check(world.now() - beginNanos < 100 * MILLI, "a write of another key has waited for the holder");
        reader.read(0, ReadMode.FOLLOWER, 0);
        script.cluster.advanceMillis(500);
        check(script.isHeld(), "the read lease has ended too soon for this script");
        script.heal();
    }

    /** A read lease for prefixes is not suspended because its holder is slow with other keys. */
    static void slowWithOtherKeys(World world) {
        PrefixLeaseScripts script = new PrefixLeaseScripts(world, VOTER);
        script.cluster.node(VOTER).disk.latency().stallUntil(world.now() + 600 * MILLI);
        script.cluster.write(1);
        script.cluster.never("the holder has lost its read lease", () -> !script.isHeld(), 2500);
        script.heal();
    }

    /** Only the second key of a transaction is under the prefix. */
    static void secondKeyIsUnderThePrefix(World world) {
        PrefixLeaseScripts script = new PrefixLeaseScripts(world, VOTER);
        script.cutOff();
        script.commit("other", "t0");
        script.heal();
    }

    /** A read lease is switched off without its holder's knowledge, and the next leader knows of no holder. */
    static void switchedOffWhileCutOff(World world) {
        PrefixLeaseScripts script = new PrefixLeaseScripts(world, VOTER);
        script.cutOff();
        script.cluster.complete(script.cluster.begin(MembersRequest.newBuilder()
                .setUpdate(MemberUpdate.newBuilder().setNodeId(VOTER).setReadLease(false))));
        script.transferToNode1();
        script.commit("t0");
        script.heal();
    }

    /**
     * Only the read-lease holder gets the first entry of a change of its prefixes. The next leader still uses the old
     * prefixes to decide which writes wait.
     */
    static void onlyTheHolderLearnsOfNewPrefixes(World world) {
        PrefixLeaseScripts script = new PrefixLeaseScripts(world, VOTER);
        ScriptedCluster cluster = script.cluster;
        long last = cluster.node(0).log.lastIndex();
        world.transport().limitEntries((from, to) -> from != 0 || to == VOTER ? Long.MAX_VALUE : last);
        MembersRequest once =
                script.leaseFor("other").setBasedOn(cluster.committed().index()).build();
        world.checker().changes().onRequest(once);
        boolean[] isAnswered = {false};
        world.client(1).askAboutMembers(once, 0, result -> isAnswered[0] = true);
        cluster.await("the holder has the entry", () -> isAnswered[0] && Script.stores(world, VOTER, last + 1));
        script.cutOff();
        cluster.kill(0);
        cluster.elect(1);
        script.commit("other");
        world.start(0);
        script.heal();
        cluster.complete(cluster.begin(script.leaseFor("other")));
        cluster.await("the holder has a read lease again", script::isHeld);
    }

    /** The successor cannot reach a learner that has a read lease. */
    static void successorCannotReachTheLearner(World world) {
        PrefixLeaseScripts script = new PrefixLeaseScripts(world, LEARNER);
        script.cutOff();
        script.transferToNode1();
        script.cluster.write(1);
        check(script.isHeld(), "a write of another key has waited for the presumed grant");
        script.commit("t0");
        script.heal();
    }

    /** A learner is never sent its removal, so it keeps using its read lease. */
    static void learnerIsRemoved(World world) {
        PrefixLeaseScripts script = new PrefixLeaseScripts(world, LEARNER);
        script.cutOff();
        script.cluster.change(List.of(), List.of(LEARNER));
        script.commit("t0");
        script.heal();
    }

    private MembersRequest.Builder leaseFor(String prefix) {
        return MembersRequest.newBuilder()
                .setUpdate(
                        MemberUpdate.newBuilder().setNodeId(holder).addReadLeasePrefixes(SimTransactions.text(prefix)));
    }

    private boolean isHeld() {
        return cluster.node(holder).validReadLease() != null;
    }

    private void cutOff() {
        cluster.partition(List.of(holder), Roster.ids(cluster.committed().members() & ~(1 << holder)));
    }

    private void commit(String... keys) {
        TransactionRequest.Builder request = TransactionRequest.newBuilder();
        for (String key : keys) {
            request.addStepsBuilder()
                    .setKind(StepKind.SET)
                    .setKey(SimTransactions.text(key))
                    .setValue(SimTransactions.text("1"));
        }
        world.client(0).transactions().send(request.build());
        cluster.await(
                "the write is committed",
                () -> world.committed().model().keys().contains(SimTransactions.text(keys[0])));
    }

    private void transferToNode1() {
        world.filter(Script.onlyElects(1));
        world.process(0).offer(new Input.Transfer(Input.NO_TICKET, 1, Long.MAX_VALUE));
        cluster.await("node 1 leads", () -> Script.leads(world, 1));
    }

    private void heal() {
        world.network().healAll();
        world.transport().limitEntries((from, to) -> Long.MAX_VALUE);
        cluster.letAnyoneCampaign();
    }
}
