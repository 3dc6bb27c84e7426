package io.tenure.sim.scripts;

import static io.tenure.sim.scripts.Script.await;

import io.tenure.raft.Input;
import io.tenure.raft.Message;
import io.tenure.raft.PeerMessage;
import io.tenure.raft.lease.Lease;
import io.tenure.sim.invariants.Violation;
import io.tenure.sim.world.SimClient;
import io.tenure.sim.world.SimProcess;
import io.tenure.sim.world.SimWire;
import io.tenure.sim.world.World;
import io.tenure.transport.peer.PeerCodec;
import java.util.ArrayList;
import java.util.List;

/** Scripts about leadership transfers. */
final class TransferScripts {
    private static final long MILLI = 1_000_000;
    private static final int ROUNDS = 20;
    /** This allows three round trips and three fsyncs. */
    private static final long TAKES_NANOS_MAX = 15 * MILLI;

    private TransferScripts() {}

    /**
     * A client transfers leadership repeatedly while another reads and writes. Each successor serves within three round
     * trips despite long leases, and no request fails.
     */
    static void transfer(World world) {
        Script.startAndConnectTo0(world);
        SimClient writer = world.client(0);
        SimClient mover = world.client(1);
        world.filter((from, to, message) -> true);
        for (int round = 1; round <= ROUNDS; round++) {
            int target = round % 3;
            long done = writer.done();
            writer.write(0, 1);
            mover.transfer(target);
            writer.read(0);
            writer.write(1, 1);
            if (!world.runUntil(() -> Script.leads(world, target) && writer.done() == done + 3, TAKES_NANOS_MAX)) {
                throw new Violation("TransferIsQuick", "node " + target + " did not serve in time, in round " + round);
            }
            await(
                    world,
                    "the transfer is acknowledged, and all is committed",
                    () -> mover.isIdle() && Script.committedEverywhere(world));
        }
    }

    /**
     * The leader releases its lease while a read is checking the clock. The lease has not expired, but the read must
     * not use it.
     */
    static void overtakesARead(World world) {
        Script.startAndConnectTo0(world);
        SimClient reader = world.client(1);
        world.filter((from, to, message) -> true);
        for (int round = 1; round <= ROUNDS; round++) {
            int target = round % 3;
            SimProcess leader = world.process((round - 1) % 3);
            // The gateway also reads the clock for other purposes, so vary which reading is interrupted.
            leader.overtakeGateway(1 + round % 2, new Input.Transfer(Input.NO_TICKET, target, Long.MAX_VALUE));
            reader.read(0);
            reader.read(0);
            await(
                    world,
                    "the successor leads, and the reader is answered",
                    () -> Script.leads(world, target) && Script.committedEverywhere(world) && reader.isIdle());
        }
    }

    /**
     * TimeoutNow is delayed until the leader has aborted the transfer, acquired a new lease and been isolated with its
     * reader. The successor is elected at once, and must wait for the new lease.
     */
    static void lateTimeoutNow(World world) {
        Script.startAndConnectTo0(world);
        SimClient writer = world.client(0);
        SimClient reader = world.client(1);
        List<PeerMessage> stuck = new ArrayList<>();
        world.filter((from, to, message) -> {
            boolean isTimeoutNow = message instanceof Message.TimeoutNow;
            if (isTimeoutNow) {
                stuck.add(message);
            }
            return !isTimeoutNow;
        });
        world.process(0).offer(new Input.Transfer(Input.NO_TICKET, 1, Long.MAX_VALUE));
        await(world, "TimeoutNow has been sent", () -> stuck.size() == 1);
        await(world, "the leader has a new lease", () -> {
            Lease lease = world.node(0).validLease();
            return lease != null && lease.epoch() == 1;
        });
        for (int other = 1; other < 3; other++) {
            world.network().partition(0, other);
            world.network().partition(other, world.endpointOf(reader));
        }
        world.network().partition(0, world.endpointOf(writer));
        world.process(1).receive(0, SimWire.bytesOf(new PeerCodec(0).encode(stuck.get(0))));
        await(world, "the successor leads", () -> Script.leads(world, 1));
        long written = writer.done();
        while (writer.done() == written) {
            if (writer.isIdle()) {
                writer.write(0, 1); // Retries after a timeout.
            }
            reader.read(0);
            world.timeline().runUntil(world.now() + MILLI);
        }
        await(world, "the reader is answered", () -> {
            world.network().healAll();
            return reader.isIdle();
        });
    }
}
