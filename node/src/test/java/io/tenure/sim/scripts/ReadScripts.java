package io.tenure.sim.scripts;

import static io.tenure.sim.scripts.Script.await;

import io.tenure.protocol.proto.ReadMode;
import io.tenure.raft.Input;
import io.tenure.raft.Message;
import io.tenure.raft.PeerMessage;
import io.tenure.sim.invariants.Violation;
import io.tenure.sim.world.PeerMessages;
import io.tenure.sim.world.SimClient;
import io.tenure.sim.world.SimNode;
import io.tenure.sim.world.SimWire;
import io.tenure.sim.world.World;
import io.tenure.transport.peer.PeerCodec;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** Scripts about reads near the client. Node 0 leads, and node 1 is near the reader. */
final class ReadScripts {
    private static final long MILLI = 1_000_000;
    private static final int ROUNDS = 20;
    /** This allows one round trip to the follower and one to the leader, but no wait for a heartbeat. */
    private static final long TAKES_NANOS_MAX = 15 * MILLI;

    private static final int BOUND_MILLIS = 400;
    /** This many heartbeats are enough to bring the followers up to date. */
    private static final int HEARTBEATS = 3;

    private ReadScripts() {}

    /** A follower read just after another client's write sees that write, without waiting for a heartbeat. */
    static void atAFollower(World world) {
        begin(world);
        SimClient writer = world.client(0);
        SimClient reader = world.client(1);
        for (int round = 1; round <= ROUNDS; round++) {
            long written = writer.done();
            int found = reader.found();
            writer.write(0, 1);
            await(world, "a write is done", () -> writer.done() > written);
            reader.read(0, ReadMode.FOLLOWER, 0);
            if (!world.runUntil(() -> reader.found() > found, TAKES_NANOS_MAX)) {
                throw new Violation("FollowerReadIsQuick", "the follower did not answer in time, in round " + round);
            }
        }
        // A read at the leader must be at least as new as an earlier read at the follower.
        long index = Script.log(world, 0).lastIndex() + 1;
        world.process(0).stallApplier(MILLI * BOUND_MILLIS);
        writer.write(0, 1);
        await(
                world,
                "a write is committed that the leader has not applied",
                () -> world.node(0).raft.commitIndex() >= index);
        int found = reader.found();
        reader.read(0, ReadMode.FOLLOWER, 0);
        await(world, "the follower has read it", () -> reader.found() > found);
        writer.read(0);
        await(world, "the leader has read it", writer::isIdle);
        world.network().healAll();
    }

    /** The follower and its reader are isolated while the other nodes keep accepting writes. */
    static void inAnIsolatedRegion(World world) {
        begin(world);
        SimClient writer = world.client(0);
        SimClient reader = world.client(1);
        world.network().partition(0, 1);
        world.network().partition(2, 1);
        long cutAt = world.now();
        int served = 0;
        while (world.now() < cutAt + MILLI * BOUND_MILLIS * 3 / 4) {
            int found = reader.found();
            reader.read(0, ReadMode.BOUNDED, BOUND_MILLIS);
            writer.write(0, 1);
            if (!world.runUntil(() -> reader.found() > found, TAKES_NANOS_MAX)) {
                throw new Violation("IsolatedFollowerServes", "no answer, after " + served);
            }
            served++;
        }
        world.timeline().runUntil(cutAt + MILLI * BOUND_MILLIS);
        int found = reader.found();
        reader.read(0, ReadMode.BOUNDED, BOUND_MILLIS);
        await(world, "the read is refused", reader::isIdle, SimClient.IDLE_NANOS_MAX);
        if (reader.found() > found) {
            throw new Violation("IsolatedFollowerRefuses", "it has answered with data older than the bound");
        }
        world.network().healAll();
        reader.read(0, ReadMode.BOUNDED, BOUND_MILLIS);
        await(world, "the reader is answered again", () -> reader.found() > found);
    }

    /** The leader and a reader near it are cut off, while the others elect another one and keep writing. */
    static void atALeaderCutOff(World world) {
        begin(world);
        SimClient writer = world.client(0);
        SimClient reader = world.client(1);
        near(world, reader, 0);
        int leaseMillis = Math.toIntExact(world.scenario().leaseMillisMax());
        int boundMillis = 4 * leaseMillis;
        int found = reader.found();
        reader.read(0, ReadMode.BOUNDED, boundMillis);
        await(world, "the reader is connected to the leader", () -> reader.found() > found);
        near(world, writer, 2);
        world.network().partition(0, 1);
        world.network().partition(0, 2);
        world.filter(Script.onlyElects(2));
        long cutAt = world.now();
        writer.write(0, 1);
        await(world, "the old leader leads no more", () -> !Script.leads(world, 0));
        await(world, "its successor has accepted a write", writer::isIdle);
        int before = reader.found();
        reader.read(0, ReadMode.BOUNDED, boundMillis);
        if (!world.runUntil(() -> reader.found() > before, TAKES_NANOS_MAX)) {
            throw new Violation("IsolatedLeaderServes", "no answer");
        }
        // The old leader's data starts to age only when its lease ends.
        world.timeline().runUntil(cutAt + MILLI * (leaseMillis + boundMillis));
        reader.read(0, ReadMode.BOUNDED, boundMillis);
        await(world, "the read is refused", reader::isIdle, SimClient.IDLE_NANOS_MAX);
        if (reader.found() > before + 1) {
            throw new Violation("IsolatedLeaderRefuses", "it has answered with data older than the bound");
        }
        world.network().healAll();
    }

    /**
     * The leader's echo of a follower's timestamp is delayed until after another write. The follower receives nothing
     * else.
     */
    static void afterALateEcho(World world) {
        begin(world);
        SimClient writer = world.client(0);
        SimClient reader = world.client(1);
        Deque<PeerMessage> stuck = new ArrayDeque<>();
        world.filter((from, to, message) -> {
            boolean toReader = from == 0 && to == 1;
            if (toReader && message instanceof Message.AppendEntry append && append.echo() != null) {
                stuck.add(message);
            }
            return !toReader && Script.onlyElects(0).passes(from, to, message);
        });
        await(world, "an echo is stuck", () -> !stuck.isEmpty());
        long written = writer.done();
        writer.write(0, 1);
        await(world, "a write is done", () -> writer.done() > written);
        world.timeline().runUntil(world.now() + MILLI * BOUND_MILLIS);
        world.process(1).receive(0, SimWire.bytesOf(new PeerCodec(0).encode(stuck.getFirst())));
        world.timeline().runUntil(world.now() + MILLI);
        reader.read(0, ReadMode.BOUNDED, BOUND_MILLIS / 2);
        world.timeline().runUntil(world.now() + MILLI * BOUND_MILLIS / 4);
        world.filter((from, to, message) -> true);
        world.network().healAll();
        await(world, "the reader is answered", reader::isIdle);
    }

    /** A client can reach only a node that lacks its write, so its session read must wait. */
    static void ofASession(World world) {
        begin(world);
        SimClient session = world.client(0);
        world.network().partition(0, 1);
        world.network().partition(2, 1);
        long written = session.done();
        session.write(0, 1);
        await(world, "a write is done", () -> session.done() > written);
        nearNode1(world, session);
        session.read(0, ReadMode.SESSION, 0);
        // Give the client time to fail at the other nodes and try node 1.
        world.timeline().runUntil(world.now() + 3000 * MILLI);
        world.network().healAll();
        await(world, "the session has read its own write", session::isIdle);
    }

    /**
     * The leader has committed a write but not applied it. A lease read there must be at least as new as an earlier
     * read at a follower.
     */
    static void ofWhatTheLeaderHasNotApplied(World world) {
        begin(world);
        SimClient writer = world.client(0);
        SimClient reader = world.client(1);
        long index = Script.log(world, 0).lastIndex() + 1;
        world.process(0).stallApplier(MILLI * BOUND_MILLIS);
        writer.write(0, 1);
        await(
                world,
                "a write is committed that the leader has not applied",
                () -> world.node(0).raft.commitIndex() >= index);
        world.timeline().runUntil(world.now() + HEARTBEATS * MILLI * world.scenario().heartbeatMillis);
        int found = reader.found();
        reader.read(0, ReadMode.BOUNDED, BOUND_MILLIS);
        await(world, "the follower has answered", () -> reader.found() > found);
        writer.read(0);
        await(world, "the leader has answered", writer::isIdle);
        world.network().healAll();
    }

    /** The follower lacks a write that was acknowledged, and learns from the leader that there is one. */
    static void atAFollowerThatLags(World world) {
        begin(world);
        SimClient reader = world.client(1);
        List<PeerMessage> answers = new ArrayList<>();
        world.filter((from, to, message) -> {
            if (message instanceof Message.ReadIndexReply) {
                answers.add(message);
            }
            return passesWithoutEntriesFor1(from, to, message);
        });
        writeElsewhere(world);
        int found = reader.found();
        reader.read(0, ReadMode.FOLLOWER, 0);
        await(world, "the leader has sent its commit index", () -> !answers.isEmpty());
        world.timeline().runUntil(world.now() + TAKES_NANOS_MAX);
        world.filter(Script.onlyElects(0));
        await(world, "the follower has caught up and answered", () -> reader.found() > found);
        world.network().healAll();
    }

    /**
     * A delayed ReadIndex reply arrives after another write, while a second read is waiting. The reply must not confirm
     * the second read.
     */
    static void afterALateAnswer(World world) {
        begin(world);
        SimClient reader = world.client(1);
        List<PeerMessage> stuck = new ArrayList<>();
        world.filter((from, to, message) -> {
            boolean isAnswer = message instanceof Message.ReadIndexReply;
            if (isAnswer) {
                stuck.add(message);
            }
            return !isAnswer && passesWithoutEntriesFor1(from, to, message);
        });
        reader.read(0, ReadMode.FOLLOWER, 0);
        await(world, "an answer is stuck", () -> stuck.size() == 1);
        writeElsewhere(world);
        reader.read(0, ReadMode.FOLLOWER, 0);
        await(world, "the next one is stuck, too", () -> stuck.size() == 2);
        world.process(1).receive(0, SimWire.bytesOf(new PeerCodec(0).encode(stuck.get(0))));
        world.timeline().runUntil(world.now() + TAKES_NANOS_MAX);
        world.filter(Script.onlyElects(0));
        await(world, "both reads are answered", reader::isIdle);
        world.network().healAll();
    }

    /**
     * During a transfer, the old leader and one follower are partitioned from the rest. The successor serves at once,
     * because the lease was released, while the old leader keeps sending heartbeats.
     */
    static void underALeaderWithoutALease(World world) {
        begin(world);
        SimClient writer = world.client(0);
        SimClient reader = world.client(1);
        AtomicBoolean timeoutNowSent = new AtomicBoolean();
        world.filter((from, to, message) -> {
            boolean passes = !timeoutNowSent.get() || (from <= 1) == (to <= 1);
            timeoutNowSent.compareAndSet(false, message instanceof Message.TimeoutNow);
            return passes;
        });
        world.process(0).offer(new Input.Transfer(Input.NO_TICKET, 2, Long.MAX_VALUE));
        await(world, "the successor leads", () -> Script.leads(world, 2));
        world.network().partition(0, world.endpointOf(writer));
        world.network().partition(1, world.endpointOf(writer));
        long written = writer.done();
        writer.write(0, 1);
        await(world, "the successor has accepted a write", () -> writer.done() > written);
        world.timeline().runUntil(world.now() + MILLI * BOUND_MILLIS);
        if (!Script.leads(world, 0)) {
            throw new IllegalStateException("the script is stuck: the old leader has given up");
        }
        reader.read(0, ReadMode.BOUNDED, BOUND_MILLIS / 2);
        world.timeline().runUntil(world.now() + TAKES_NANOS_MAX);
        world.filter((from, to, message) -> true);
        world.network().healAll();
        await(world, "the reader is answered", reader::isIdle);
    }

    /** A write is acknowledged while node 1 is sent no entries. */
    private static void writeElsewhere(World world) {
        SimClient writer = world.client(0);
        long written = writer.done();
        writer.write(0, 1);
        await(world, "a write is done", () -> writer.done() > written);
    }

    private static boolean passesWithoutEntriesFor1(int from, int to, PeerMessage message) {
        return !(to == 1 && PeerMessages.hasEntries(message))
                && Script.onlyElects(0).passes(from, to, message);
    }

    /** Elects node 0, and connects the reader to node 1 only. */
    private static void begin(World world) {
        Script.startAndElect0(world);
        SimClient writer = world.client(0);
        SimClient reader = world.client(1);
        writer.write(0, 1);
        await(world, "a write is done", () -> writer.done() == 1 && Script.committedEverywhere(world));
        nearNode1(world, reader);
        reader.read(0, ReadMode.FOLLOWER, 0);
        await(world, "the reader is connected", () -> reader.found() == 1);
    }

    private static void nearNode1(World world, SimClient client) {
        near(world, client, 1);
    }

    /** Cuts the client off from all nodes except {@code id}. */
    private static void near(World world, SimClient client, int id) {
        for (SimNode node : world.nodes()) {
            if (node.id == id) {
                world.network().heal(node.id, world.endpointOf(client));
            } else {
                world.network().partition(node.id, world.endpointOf(client));
            }
        }
    }
}
