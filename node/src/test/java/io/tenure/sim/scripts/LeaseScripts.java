package io.tenure.sim.scripts;

import static io.tenure.sim.scripts.Script.await;

import io.tenure.protocol.proto.ReadMode;
import io.tenure.raft.Message;
import io.tenure.sim.invariants.Violation;
import io.tenure.sim.world.PeerMessages;
import io.tenure.sim.world.SimClient;
import io.tenure.sim.world.SimNode;
import io.tenure.sim.world.SimProcess;
import io.tenure.sim.world.World;

/** Scripts about readers and leases. */
public final class LeaseScripts {
    private static final long MILLI = 1_000_000;
    private static final long FOR_EVER = 1_000_000_000_000L;
    private static final int ROUNDS = 10;
    private static final int READS = 4;
    private static final long READ_EVERY_NANOS = 5 * MILLI;

    private LeaseScripts() {}

    /**
     * The leader is paused until a successor has committed a write, and reads are waiting when it resumes. It must
     * return no stale value, whether it handles its timer or the reads first.
     */
    static void askedAfterAPause(World world) {
        Script.startAndConnectTo0(world);
        SimClient writer = world.client(0);
        SimClient reader = world.client(1);
        world.filter((from, to, message) -> true);
        for (int round = 0; round < ROUNDS; round++) {
            int old = leader(world);
            for (int id = 0; id < 3; id++) {
                if (id != old) {
                    world.network().partition(id, world.endpointOf(reader));
                }
            }
            SimProcess process = world.process(old);
            process.pause(2000 * MILLI);
            long done = writer.done();
            writer.write(0, 1);
            await(world, "another leader has accepted a write", () -> writer.done() > done);
            // Send the reads just before the pause ends, so that the reader's connection does not time out.
            await(world, "the old leader is about to resume", () -> world.now() > process.pausedUntil() - 10 * MILLI);
            for (int i = 0; i < READS; i++) {
                reader.read(0);
            }
            await(world, "the old leader resumes", () -> world.now() > process.pausedUntil() + 50 * MILLI);
            world.network().healAll();
            await(world, "the reader is answered", reader::isIdle);
        }
    }

    /** The leader is isolated during its lease, and the successor measures its wait on a fast clock. */
    static void fastSuccessor(World world) {
        Script.startAndElect0(world);
        await(
                world,
                "node 0 has a lease",
                () -> world.node(0).validLease() != null && Script.committedEverywhere(world));
        world.filter(Script.onlyElects(1));
        world.network().isolate(0, world.nodes().size());
        SimNode next = world.node(1);
        await(
                world,
                "the successor commits",
                () -> Script.leads(world, 1)
                        && next.raft.log().term(next.raft.commitIndex()) == next.raft.currentTerm());
        world.network().healAll();
        world.filter((from, to, message) -> true);
    }

    /**
     * All messages with entries are lost, including heartbeats that resend them. The empty messages that confirm quorum
     * reads still arrive, and keep the lease alive.
     */
    static void entriesNeverArrive(World world) {
        Script.startAndElect0(world);
        SimClient writer = world.client(0);
        SimClient reader = world.client(1);
        writer.write(0, 1);
        await(world, "a first write is done", () -> writer.done() == 1 && Script.committedEverywhere(world));
        world.filter((from, to, message) -> from != 0 || !PeerMessages.hasEntries(message));
        writer.write(0, 1);
        long[] askedAt = new long[1];
        await(world, "another leader accepts the write", () -> {
            // Do not wait for the previous read, whose round is lost if it is combined with a heartbeat that has
            // entries.
            if (world.now() - askedAt[0] >= READ_EVERY_NANOS) {
                askedAt[0] = world.now();
                reader.read(0, ReadMode.QUORUM, 0);
            }
            return writer.done() == 2;
        });
        world.filter((from, to, message) -> true);
    }

    /**
     * The leader dies just after acknowledging a write, and the other nodes' appliers stall. A lease read at the next
     * leader must wait until that write is applied.
     */
    static void askedBeforeItIsApplied(World world) {
        Script.startAndElect0(world);
        SimClient writer = world.client(0);
        SimClient reader = world.client(1);
        writer.write(0, 1);
        await(world, "a first write is done", () -> writer.done() == 1 && Script.committedEverywhere(world));
        long index = world.node(0).log.lastIndex() + 1;
        world.filter((from, to, message) ->
                !(message instanceof Message.AppendEntry append && append.leaderCommit() >= index && from == 0));
        writer.write(0, 1);
        await(world, "a second one, which the others don't know committed", () -> writer.done() == 2);
        world.crash(0, false, FOR_EVER);
        for (int id = 1; id < 3; id++) {
            world.process(id).stallApplier(1000 * MILLI);
        }
        await(world, "another node leads, with a lease", () -> leaderOf(world) > 0);
        await(
                world,
                "the new leader has committed",
                () -> world.node(leaderOf(world)).raft.commitIndex() > index);
        reader.read(0);
        await(world, "the reader is answered", reader::isIdle);
    }

    /**
     * The leader's disk stalls while its network works. Another node takes over after the disk deadline and an election
     * timeout.
     */
    static void diskStalls(World world) {
        Script.startAndElect0(world);
        SimClient client = world.client(0);
        client.write(0, 1);
        await(world, "a first write is done", () -> client.done() == 1);
        world.filter((from, to, message) -> true);
        world.node(0).disk.latency().stallUntil(world.now() + 2000 * MILLI);
        client.write(0, 1);
        long allowedMillis = 150L + 2L * world.scenario().electionMillisMax + world.scenario().heartbeatMillis;
        if (!world.runUntil(() -> Script.leads(world, 1) || Script.leads(world, 2), allowedMillis * MILLI)) {
            throw new Violation("StalledLeaderIsReplaced", "nobody else leads after " + allowedMillis + " ms");
        }
        await(world, "node 0 leads no longer", () -> !Script.leads(world, 0));
        await(world, "the write is done", () -> client.done() == 2);
        client.write(0, 1);
        await(world, "a third write is done", () -> client.done() == 3);
    }

    /** The leader is isolated and its clock stops, so it serves a stale read after its successor has committed. */
    public static void clockStops(World world) {
        Script.startAndConnectTo0(world);
        SimClient writer = world.client(0);
        SimClient reader = world.client(1);
        // The reader's clock counts only for a lease that has begun after its first request.
        world.runUntil(() -> false, 2L * world.scenario().heartbeatMillis * MILLI);
        world.filter((from, to, message) -> true);
        world.node(0).clock.changeRate(0);
        world.process(0).wakeAllThreads();
        world.network().partition(0, world.endpointOf(writer));
        for (int id = 1; id < 3; id++) {
            world.network().partition(0, id);
            world.network().partition(id, world.endpointOf(reader));
        }
        writer.write(0, 1);
        await(world, "another leader has accepted a write", () -> writer.done() == 2);
        reader.read(0);
        await(world, "the old leader has answered", () -> reader.done() == 2);
    }

    private static int leader(World world) {
        int leader = leaderOf(world);
        if (leader < 0) {
            throw new IllegalStateException("the script is stuck: nobody leads");
        }
        return leader;
    }

    private static int leaderOf(World world) {
        for (SimNode node : world.nodes()) {
            if (node.isAlive() && node.raft.lease() != null) {
                return node.id;
            }
        }
        return -1;
    }
}
