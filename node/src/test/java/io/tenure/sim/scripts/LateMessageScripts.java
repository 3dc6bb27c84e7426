package io.tenure.sim.scripts;

import static io.tenure.sim.scripts.Script.await;

import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.Input;
import io.tenure.raft.Message;
import io.tenure.raft.PeerMessage;
import io.tenure.raft.lease.Lease;
import io.tenure.sim.world.DirectRequest;
import io.tenure.sim.world.PeerMessages;
import io.tenure.sim.world.SimClient;
import io.tenure.sim.world.SimNode;
import io.tenure.sim.world.SimWire;
import io.tenure.sim.world.World;
import io.tenure.transport.peer.PeerCodec;
import java.util.ArrayList;
import java.util.List;

/** Scripts in which a message arrives long after it has become obsolete. */
final class LateMessageScripts {
    private static final long MILLI = 1_000_000;
    private static final int WRITES = 60;
    /** After this many further requests, a small deduplication window has dropped a request ID. */
    private static final int FORGOTTEN = 20;

    private LateMessageScripts() {}

    /**
     * A reply arrives after the leader has reused its slot in the ring of send times for a message that reached no
     * follower.
     */
    static void answerInAReusedPlace(World world) {
        startAndLease(world);
        List<PeerMessage> stuck = new ArrayList<>();
        long[] latest = new long[1];
        world.filter((from, to, message) -> {
            PeerMessages.LeaseRequest ask = from == 0 ? PeerMessages.leaseRequestIn(message) : null;
            latest[0] = ask == null ? latest[0] : Math.max(latest[0], ask.seq());
            boolean holdsBack = from == 1 && stuck.isEmpty() && isPromise(message);
            if (holdsBack) {
                stuck.add(message);
            }
            return !holdsBack && (from != 0 || stuck.isEmpty()) && !(message instanceof Message.RequestVote);
        });
        await(world, "a promise is stuck", () -> !stuck.isEmpty());
        long answered = PeerMessages.leaseReplyIn(stuck.get(0)).seq();
        await(world, "the promise's slot is reused", () -> latest[0] >= answered + world.scenario().sentMax);
        deliver(world, 1, 0, stuck.get(0));
        world.runUntil(() -> false, 5 * MILLI);
    }

    /**
     * The leader aborts a transfer and starts a new lease epoch, whose messages are lost. A promise for the old epoch
     * then arrives.
     */
    static void promiseToAnOldEpoch(World world) {
        startAndLease(world);
        List<PeerMessage> stuck = new ArrayList<>();
        boolean[] begun = new boolean[1];
        world.filter((from, to, message) -> {
            PeerMessages.LeaseRequest ask = from == 0 ? PeerMessages.leaseRequestIn(message) : null;
            begun[0] |= ask != null && ask.epoch() == 1;
            boolean holdsBack = from == 1 && isPromise(message);
            if (holdsBack) {
                stuck.add(message);
            }
            return !holdsBack && !begun[0] && !(message instanceof Message.TimeoutNow);
        });
        await(world, "a promise is stuck", () -> !stuck.isEmpty());
        world.process(0).offer(new Input.Transfer(Input.NO_TICKET, 1, Long.MAX_VALUE));
        await(world, "a new epoch has begun", () -> begun[0]);
        deliver(world, 1, 0, stuck.get(0));
        world.runUntil(() -> false, 5 * MILLI);
    }

    /**
     * A voter has promised the leader's new lease epoch when a message of the old epoch arrives, followed by the old
     * epoch's release. The voter must still report its promise to the successor.
     */
    static void messageOfAnOldEpoch(World world) {
        startAndLease(world);
        List<PeerMessage> timeoutNows = new ArrayList<>();
        List<PeerMessage> stuck = new ArrayList<>();
        world.filter((from, to, message) -> {
            if (message instanceof Message.TimeoutNow) {
                timeoutNows.add(message);
                return false;
            }
            boolean holdsBack = from == 0 && to == 2 && stuck.isEmpty() && PeerMessages.leaseRequestIn(message) != null;
            if (holdsBack) {
                stuck.add(message);
            }
            return !holdsBack;
        });
        await(world, "a message is stuck", () -> !stuck.isEmpty());
        world.process(0).offer(new Input.Transfer(Input.NO_TICKET, 1, Long.MAX_VALUE));
        await(world, "the leader has a new lease", () -> {
            Lease lease = world.node(0).validLease();
            return lease != null && lease.epoch() == 1;
        });
        world.runUntil(() -> false, 50 * MILLI);
        world.network().isolate(0, world.nodes().size());
        deliver(world, 0, 2, stuck.get(0));
        deliver(world, 0, 1, timeoutNows.get(0));
        await(world, "the successor leads", () -> Script.leads(world, 1));
    }

    /** A snapshot replaces a former leader's log, whose uncommitted entries extend beyond the snapshot. */
    static void snapshotOfAShorterLog(World world) {
        Script.startAndConnectTo0(world);
        SimClient writer = world.client(0);
        world.network().partition(0, 1);
        world.network().partition(0, 2);
        for (int i = 0; i < WRITES; i++) {
            writer.write(0, 1);
        }
        await(world, "the leader has stored them alone", () -> Script.stores(world, 0, WRITES));
        world.network().isolate(0, world.nodes().size() + world.clients().size());
        world.network().isolate(world.endpointOf(writer), world.nodes().size());
        world.filter(Script.onlyElects(1));
        await(world, "another node leads", () -> Script.leads(world, 1));
        SimClient other = world.client(1);
        SimNode leader = world.node(1);
        while (leader.raft.log().base().equals(EntryId.NONE)) {
            if (other.isIdle()) {
                other.write(0, 1000);
            }
            world.timeline().runUntil(world.now() + MILLI);
        }
        if (leader.raft.log().lastIndex() >= WRITES) {
            throw new IllegalStateException("the snapshot reaches too far");
        }
        world.network().healAll();
        await(world, "node 0 has the snapshot", () -> world.checker().installs() > 0);
    }

    /**
     * All nodes drop an old request ID, and restart from a snapshot with a larger deduplication window. A duplicate of
     * that request may then get an unknown outcome, but must not be applied again.
     */
    static void repeatInALargerWindow(World world) {
        Script.startAndConnectTo0(world);
        SimClient writer = world.client(0);
        long index = world.node(0).log.lastIndex();
        Entry old = world.node(0).log.entry(index);
        while (world.nodes().stream().anyMatch(node -> node.raft.log().base().index() <= index + FORGOTTEN)) {
            if (writer.isIdle()) {
                writer.write(0, 1000);
            }
            world.timeline().runUntil(world.now() + MILLI);
        }
        await(world, "all is written", () -> writer.isIdle() && Script.committedEverywhere(world));
        for (SimNode node : world.nodes()) {
            world.crash(node.id, false, MILLI);
        }
        await(world, "node 0 leads again", () -> Script.leads(world, 0) && Script.committedEverywhere(world));
        DirectRequest copy = new DirectRequest();
        copy.deliver(world.process(0), old, index - 1);
        await(world, "the copy has its answer", copy::isAnswered);
        world.runUntil(() -> false, 50 * MILLI);
    }

    private static void startAndLease(World world) {
        Script.startAndElect0(world);
        await(
                world,
                "node 0 has a lease",
                () -> world.node(0).validLease() != null && Script.committedEverywhere(world));
        world.runUntil(() -> false, 50 * MILLI);
    }

    private static boolean isPromise(PeerMessage message) {
        PeerMessages.LeaseReply answer = PeerMessages.leaseReplyIn(message);
        return answer != null && answer.granted() && answer.seq() > 0;
    }

    private static void deliver(World world, int from, int to, PeerMessage message) {
        world.process(to).receive(from, SimWire.bytesOf(new PeerCodec(from).encode(message)));
    }
}
