package io.tenure.sim.scripts;

import static io.tenure.sim.scripts.ScriptedCluster.check;

import io.tenure.protocol.proto.MemberUpdate;
import io.tenure.protocol.proto.MembersRequest;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.raft.Configuration;
import io.tenure.raft.Input;
import io.tenure.raft.Message;
import io.tenure.raft.PeerMessage;
import io.tenure.sim.world.PeerMessages;
import io.tenure.sim.world.SimClient;
import io.tenure.sim.world.World;
import java.util.List;

/** A script for each rule of read leases. Node 0 leads first, and node 2 is the holder. */
public final class ReadLeaseScripts {
    private static final long MILLI = 1_000_000;
    private static final int HOLDER = 2;

    private final World world;
    private final ScriptedCluster cluster;

    private ReadLeaseScripts(World world) {
        this.world = world;
        cluster = new ScriptedCluster(world, 0);
    }

    private static ReadLeaseScripts withHolder(World world) {
        ReadLeaseScripts script = new ReadLeaseScripts(world);
        script.switchOn(HOLDER);
        return script;
    }

    /** Rule 1. A leader that was replaced, and is slow to notice, still reaches the read-lease holder. */
    static void deposedLeaderKeepsSending(World world) {
        ReadLeaseScripts script = withHolder(world);
        ScriptedCluster cluster = script.cluster;
        // The followers reply without promises, so node 0 loses its lease but remains the leader.
        world.transport().askNoPromisesOf(0b11110);
        cluster.await("the lease of node 0 has ended", () -> cluster.node(0).validLease() == null);
        world.filter((from, to, message) -> {
            check(!isGrant(message), "node " + from + " grants a read lease without a lease of its own");
            return !(message instanceof Message.RequestVote);
        });
        check(Script.leads(world, 0), "node 0 has stepped down too soon for this script");
        cluster.await("node 0 has stepped down", () -> !Script.leads(world, 0));
        world.transport().askNoPromisesOf(0);
        script.heal();
    }

    /** Rule 1. A read-lease holder catches up over many messages, and has all committed entries only after the last. */
    static void holderCatchesUp(World world) {
        ReadLeaseScripts script = withHolder(world);
        world.transport().holdBack((from, to, message) -> to != HOLDER);
        world.filter((from, to, message) -> from != HOLDER && !(message instanceof Message.RequestVote));
        script.cluster.await(
                "the read lease has ended",
                () -> script.cluster.node(0).raft.healthOf(HOLDER).readLeaseLeftNanos() < 0);
        world.transport().releaseHeld();
        world.filter(
                (from, to, message) -> to != HOLDER && from != HOLDER && !(message instanceof Message.RequestVote));
        for (int i = 0; i < 30; i++) {
            script.write(2000);
        }
        script.heal();
        script.awaitReadLease(HOLDER);
    }

    /** Rule 2. Read-lease grants arrive after the leader has stopped waiting for their holder. */
    static void grantArrivesLate(World world) {
        ReadLeaseScripts script = withHolder(world);
        world.transport().holdBack((from, to, message) -> to != HOLDER || PeerMessages.hasEntries(message));
        world.filter((from, to, message) -> to != HOLDER && !(message instanceof Message.RequestVote));
        script.cluster.advanceMillis(100);
        script.write(1);
        world.transport().releaseHeld();
        script.cluster.advanceMillis(50);
        script.heal();
    }

    /**
     * Rules 2 and 3. The leader's clock is fast, one read-lease holder's is slow, and the other one's is exact. Both
     * are cut off.
     */
    static void holdersAreCutOff(World world) {
        ReadLeaseScripts script = withHolder(world);
        script.switchOn(1);
        long beginNanos = world.now();
        // Drop the holders' replies, so that the leader times their grants from the last timestamp that it has echoed.
        world.filter((from, to, message) -> from != 1 && from != HOLDER && !(message instanceof Message.RequestVote));
        script.cluster.advanceMillis(30);
        script.cluster.partition(List.of(1, HOLDER), List.of(0, 3, 4));
        script.write(1);
        check(world.now() - beginNanos < 1100 * MILLI, "holders that are cut off have delayed a write for too long");
        script.heal();
    }

    /**
     * The holder's clock runs at a tenth of the true rate. It is cut off, and still trusts its lease after a write has
     * committed.
     */
    public static void holderClockIsFarTooSlow(World world) {
        ReadLeaseScripts script = withHolder(world);
        SimClient reader = world.client(1);
        world.network().partition(world.endpointOf(reader), 0);
        world.network().partition(world.endpointOf(reader), 1);
        script.cluster.node(HOLDER).clock.changeRate(0.1);
        world.process(HOLDER).wakeAllThreads();
        script.cluster.partition(List.of(HOLDER), List.of(0, 1));
        script.cluster.write(1);
        reader.read(0, ReadMode.FOLLOWER, 0);
        script.cluster.await("the holder has responded", reader::isIdle);
    }

    /**
     * Rule 4. The leader grants a read lease, transfers leadership and releases its lease. Its successor cannot reach
     * the holder.
     */
    static void successorCannotReachTheHolder(World world) {
        ReadLeaseScripts script = withHolder(world);
        script.cluster.partition(List.of(HOLDER), List.of(0, 1));
        script.transferTo(1);
        script.cluster.awaitOwnCommit(1);
        script.heal();
    }

    /**
     * Rule 4. The old leader and the holder are isolated together, and that leader grants read leases until its own
     * long lease ends.
     */
    static void oldLeaderGrantsToTheEnd(World world) {
        ReadLeaseScripts script = withHolder(world);
        script.cluster.partition(List.of(0, HOLDER), List.of(1, 3, 4));
        script.cluster.elect(1);
        script.cluster.awaitOwnCommit(1);
        script.heal();
    }

    /** Rule 4 exempts the previous leader, so its death delays no commit by a read lease. */
    static void leadingHolderDies(World world) {
        ScriptedCluster cluster = withLeadingHolder(world).cluster;
        cluster.kill(0);
        cluster.elect(1);
        cluster.never(
                "node 1 waits for its predecessor", () -> cluster.node(1).raft.awaitedHolder() == 0, 500);
    }

    /** Rule 4. Node 1 succeeds node 0, grants it a read lease, and wins the next term too while node 0 is cut off. */
    static void formerLeaderHoldsAgain(World world) {
        ReadLeaseScripts script = withLeadingHolder(world);
        script.transferTo(1);
        script.awaitReadLease(0);
        script.cluster.partition(List.of(0), List.of(1, 2));
        world.process(1).offer(new Input.Resign());
        script.cluster.await("node 1 has resigned", () -> !Script.leads(world, 1));
        script.cluster.elect(1);
        script.cluster.awaitOwnCommit(1);
        script.heal();
    }

    private static ReadLeaseScripts withLeadingHolder(World world) {
        ReadLeaseScripts script = new ReadLeaseScripts(world);
        script.cluster.complete(script.cluster.begin(update(0, true)));
        script.cluster.settle();
        return script;
    }

    /** A holder that is asked to stop acknowledges entries until its read lease has ended. */
    static void holderStops(World world) {
        ReadLeaseScripts script = withHolder(world);
        long stopNanos = world.now();
        world.stop(HOLDER, 5000 * MILLI);
        while (world.now() - stopNanos < 1300 * MILLI) {
            long beginNanos = world.now();
            script.cluster.write(1);
            check(world.now() - beginNanos < 100 * MILLI, "a stopping holder has delayed a write");
        }
        check(world.process(HOLDER) == null, "the holder has not stopped");
    }

    /** Rule 4. The entry that switches the read lease off reaches the successor, but not the holder. */
    static void switchedOffUnheard(World world) {
        ReadLeaseScripts script = withHolder(world);
        ScriptedCluster cluster = script.cluster;
        cluster.partition(List.of(HOLDER), List.of(0, 1, 3, 4));
        long index = script.append(false);
        cluster.await("node 1 has the line", () -> Script.stores(world, 1, index));
        cluster.kill(0);
        cluster.elect(1);
        cluster.awaitOwnCommit(1);
        world.start(0);
        script.heal();
    }

    /** Rule 5. Only the holder gets the entry that enables its read lease, so the next leader knows of no holder. */
    static void lineIsLostWithTheLeader(World world) {
        ReadLeaseScripts script = new ReadLeaseScripts(world);
        ScriptedCluster cluster = script.cluster;
        cluster.complete(cluster.begin(MembersRequest.newBuilder()
                .setUpdate(MemberUpdate.newBuilder().setNodeId(0).setRegion("first"))));
        cluster.settle();
        long last = cluster.node(0).log.lastIndex();
        world.transport().limitEntries((from, to) -> from != 0 || to == HOLDER ? Long.MAX_VALUE : last);
        long index = script.append(true);
        cluster.await("the holder has the line", () -> Script.stores(world, HOLDER, index));
        cluster.advanceMillis(60);
        cluster.partition(List.of(0, HOLDER), List.of(1, 3, 4));
        cluster.elect(1);
        cluster.awaitOwnCommit(1);
        script.heal();
    }

    /**
     * Rule 6. The leader stops waiting as soon as the holder has acknowledged the entry that switches its read lease
     * off.
     */
    static void switchedOffAndCutOff(World world) {
        ReadLeaseScripts script = withHolder(world);
        script.cluster.complete(script.cluster.begin(update(HOLDER, false)));
        script.cluster.partition(List.of(HOLDER), List.of(0, 1));
        long beginNanos = world.now();
        script.write(1);
        check(world.now() - beginNanos < 100 * MILLI, "a write has waited for a former holder");
        script.heal();
    }

    /**
     * Rule 6. A grant from before the read lease was switched off arrives after the read lease has been switched on
     * again.
     */
    static void oldGrantAfterSwitchingOnAgain(World world) {
        ReadLeaseScripts script = withHolder(world);
        ScriptedCluster cluster = script.cluster;
        world.transport().holdBack((from, to, message) -> !isGrant(message));
        cluster.advanceMillis(40);
        world.transport().holdBack((from, to, message) -> true);
        cluster.complete(cluster.begin(update(HOLDER, false)));
        // The leader gets no new timestamp from the holder, and its grants for old timestamps are dropped.
        long committed = cluster.node(0).raft.commitIndex();
        world.filter((from, to, message) ->
                from != HOLDER && !isGrant(message) && !(message instanceof Message.RequestVote));
        world.process(0).offer(new Input.LinkLost(HOLDER));
        script.append(true);
        cluster.await("the holder is named again", () -> Script.stores(world, HOLDER, committed + 1));
        world.filter(
                (from, to, message) -> from != HOLDER && to != HOLDER && !(message instanceof Message.RequestVote));
        script.write(1);
        world.transport().releaseHeld();
        cluster.advanceMillis(50);
        script.heal();
    }

    /**
     * Rule 7. A read-lease holder answers reads by itself, but none of a key whose write it has acknowledged and not
     * applied.
     */
    static void readsAtAHolder(World world) {
        ReadLeaseScripts script = withHolder(world);
        SimClient reader = world.client(1);
        world.network().partition(world.endpointOf(reader), 0);
        world.network().partition(world.endpointOf(reader), 1);
        for (int i = 0; i < 20; i++) {
            script.cluster.write(1);
            reader.read(0, ReadMode.FOLLOWER, 0);
            script.cluster.await("the holder has responded", reader::isIdle);
            script.cluster.advanceMillis(i % 2 * 10L);
            reader.read(0, ReadMode.FOLLOWER, 0);
            script.cluster.await("the holder has responded again", reader::isIdle);
        }
        check(
                world.checker().holderReads() >= 10,
                "the holder has served only " + world.checker().holderReads() + " reads by itself");
        script.heal();
    }

    /** Rule 8. The read-lease holder answers heartbeats, but stores nothing. It delays one write, and no other. */
    static void holderStoresNothing(World world) {
        ReadLeaseScripts script = withHolder(world);
        ScriptedCluster cluster = script.cluster;
        cluster.node(HOLDER).disk.latency().stallUntil(world.now() + 8000 * MILLI);
        script.write(1);
        for (int i = 0; i < 12; i++) {
            cluster.advanceMillis(500);
            long beginNanos = world.now();
            script.write(1);
            check(world.now() - beginNanos < 100 * MILLI, "the holder has delayed another write");
        }
        script.awaitReadLease(HOLDER);
        script.heal();
    }

    /** Rule 8. A holder that has delayed a write gets no read lease for a while, although it has caught up. */
    static void slowHolderIsSuspended(World world) {
        ReadLeaseScripts script = withHolder(world);
        ScriptedCluster cluster = script.cluster;
        cluster.node(HOLDER).disk.latency().stallUntil(world.now() + 600 * MILLI);
        script.write(1);
        cluster.advanceMillis(1000);
        cluster.never(
                "a suspended holder has a read lease",
                () -> cluster.node(HOLDER).validReadLease() != null,
                3500);
        script.awaitReadLease(HOLDER);
        script.heal();
    }

    /**
     * Removing a running read-lease holder delays no write, because it drops its lease with the joint configuration.
     */
    static void holderIsRemoved(World world) {
        ReadLeaseScripts script = withHolder(world);
        long beginNanos = world.now();
        script.cluster.change(List.of(), List.of(HOLDER));
        script.write(1);
        check(world.now() - beginNanos < 300 * MILLI, "the removal of a holder has delayed a write");
        script.heal();
    }

    static MembersRequest.Builder update(int member, boolean isOn) {
        return MembersRequest.newBuilder()
                .setUpdate(MemberUpdate.newBuilder().setNodeId(member).setReadLease(isOn));
    }

    private static boolean isGrant(PeerMessage message) {
        return message instanceof Message.AppendEntry append
                && append.echo() != null
                && append.echo().grantsReadLease();
    }

    /** Waits for the commit and not for the client, whose deadline may be shorter than the wait for a holder. */
    private void write(int length) {
        long committed = world.committed().lastIndex();
        world.client(0).write(0, length);
        cluster.await("a write is committed", () -> world.committed().lastIndex() > committed);
    }

    private void switchOn(int member) {
        cluster.complete(cluster.begin(update(member, true)));
        awaitReadLease(member);
        cluster.settle();
    }

    private void awaitReadLease(int member) {
        cluster.await(
                "node " + member + " has a read lease",
                () -> cluster.node(member).validReadLease() != null);
    }

    /** Makes node 0 append the entry that switches the read lease on or off, once. Returns its index. */
    private long append(boolean isOn) {
        Configuration current = cluster.node(0).raft.configuration();
        long index = cluster.node(0).log.lastIndex() + 1;
        world.checker()
                .changes()
                .onRequest(update(HOLDER, isOn)
                        .setBasedOn(current.position().index())
                        .build());
        world.process(0)
                .offer(new Input.Reconfigure(current.withMembers(current.members().stream()
                        .map(member -> member.id() == HOLDER ? member.withReadLease(isOn) : member)
                        .toList())));
        return index;
    }

    private void transferTo(int successor) {
        world.filter(Script.onlyElects(successor));
        world.process(0).offer(new Input.Transfer(Input.NO_TICKET, successor, Long.MAX_VALUE));
        cluster.await("node " + successor + " leads", () -> Script.leads(world, successor));
    }

    private void heal() {
        world.network().healAll();
        world.transport().limitEntries((from, to) -> Long.MAX_VALUE);
        world.transport().releaseHeld();
        cluster.letAnyoneCampaign();
    }
}
