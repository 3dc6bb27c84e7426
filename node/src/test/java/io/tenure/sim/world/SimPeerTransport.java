package io.tenure.sim.world;

import io.tenure.raft.Entry;
import io.tenure.raft.Input;
import io.tenure.raft.Message;
import io.tenure.raft.PeerMessage;
import io.tenure.sim.invariants.KnownReleases;
import io.tenure.transport.peer.Lane;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Carries frames between nodes, subject to the filters of a script. It can also delay lease promises and releases, and
 * deliver releases again much later.
 */
public final class SimPeerTransport {
    /** Which entries a script lets through. */
    @FunctionalInterface
    public interface EntryLimit {
        long lastIndex(int from, int to);
    }

    private final World world;
    private final RandomGenerator random;
    private MessageFilter filter = (from, to, message) -> true;
    private EntryLimit entryLimit = (from, to) -> Long.MAX_VALUE;
    private MessageFilter notHeld = (from, to, message) -> true;
    private final List<Runnable> held = new ArrayList<>();
    private boolean delaysLeaseMessages;

    /** The nodes that are asked for no lease promises, as a bit mask. */
    private int withoutPromises;

    SimPeerTransport(World world, RandomGenerator random) {
        this.world = world;
        this.random = random;
    }

    /** Drops all further peer messages that do not pass the filter. */
    void filter(MessageFilter newFilter) {
        filter = newFilter;
    }

    /** Sets whether lease promises and releases are sometimes delayed, and releases duplicated. */
    void delayLeaseMessages(boolean delays) {
        delaysLeaseMessages = delays;
    }

    /**
     * Makes these nodes (a bit mask) acknowledge entries without promising leases, so that the wait for a lease cannot
     * hide an election bug.
     */
    public void askNoPromisesOf(int nodes) {
        withoutPromises = nodes;
    }

    /** From now on, a message loses its entries above the limit. It still arrives, as a heartbeat. */
    public void limitEntries(EntryLimit limit) {
        entryLimit = limit;
    }

    /** Messages that do not pass are kept from now on, instead of being sent. */
    public void holdBack(MessageFilter passes) {
        notHeld = passes;
    }

    /** Sends the messages that were kept, whatever the filter says, and keeps no more. */
    public void releaseHeld() {
        notHeld = (from, to, message) -> true;
        held.forEach(Runnable::run);
        held.clear();
    }

    /** The message as its receiver will get it. */
    PeerMessage onTheWire(int from, int to, PeerMessage message) {
        if (message instanceof Message.Pulse pulse && (withoutPromises >> to & 1) != 0) {
            return new Message.Pulse(pulse.term(), 0, pulse.leaseEpoch(), pulse.seq(), 0);
        }
        if (!(message instanceof Message.AppendEntry append)) {
            return message;
        }
        long room = Math.max(0, entryLimit.lastIndex(from, to) - append.prev().index());
        List<Entry> entries =
                room < append.entries().size() ? append.entries().subList(0, (int) room) : append.entries();
        long leaseMillis = (withoutPromises >> to & 1) == 0 ? append.leaseMillis() : 0;
        boolean isCut = entries.size() < append.entries().size();
        Message.Echo echo = append.echo() != null && isCut
                ? new Message.Echo(append.echo().stamp(), append.echo().commitIndex())
                : append.echo();
        return new Message.AppendEntry(
                append.term(),
                append.prev(),
                entries,
                append.leaderCommit(),
                leaseMillis,
                append.leaseEpoch(),
                append.seq(),
                echo,
                append.timeMillis(),
                append.usesDiskReserve(),
                append.founding());
    }

    /** Takes a frame from node to node. */
    void carry(SimHandshake sender, int to, PeerMessage message, byte[] frame) {
        long addressee = world.node(to).incarnation;
        Lane lane = Lane.of(message);
        long number = lane == Lane.MAIN ? world.checker().costs().onFrameSent(sender.nodeId(), to) : 0;
        Runnable send = () -> send(sender, to, addressee, lane, number, frame);
        if (!notHeld.passes(sender.nodeId(), to, message)) {
            held.add(send);
            return;
        }
        if (!filter.passes(sender.nodeId(), to, message)) {
            return;
        }
        boolean isRelease = delaysLeaseMessages && KnownReleases.in(message) != null;
        PeerMessages.LeaseReply answer = delaysLeaseMessages ? PeerMessages.leaseReplyIn(message) : null;
        boolean isPromise = answer != null && answer.granted();
        if ((isRelease && random.nextInt(4) == 0) || (isPromise && random.nextInt(50) == 0)) {
            world.timeline().in(delay(), send);
        } else {
            send.run();
        }
        if (isRelease && random.nextInt(3) == 0) {
            world.timeline().in(delay(), send);
        }
    }

    private long delay() {
        return random.nextLong(3L * 1_000_000 * world.scenario().electionMillisMax);
    }

    /**
     * Sends a frame. It is dropped if the receiver's data directory no longer has the ID {@code addressee} on arrival.
     */
    private void send(SimHandshake sender, int to, long addressee, Lane lane, long number, byte[] frame) {
        int from = sender.nodeId();
        world.network().send(from, to, lane, frame.length, () -> {
            SimProcess process = world.process(to);
            boolean sameDirectory = world.node(to).incarnation == addressee;
            if (process != null && sameDirectory && process.hears(sender)) {
                world.trace().mix(world.now(), from * 31L + to, frame.length);
                if (lane == Lane.MAIN) {
                    world.checker().costs().onFrameArrived(from, to, number);
                }
                process.receive(from, frame);
            }
        });
    }

    /** Whether a node would know of a connection to another one. */
    boolean isLinkUp(int from, int to) {
        return world.process(to) != null && !world.network().isCut(from, to);
    }

    /** Notifies most of the reachable peers that a process has died, as a refused connection would. */
    void gone(int id) {
        for (SimNode node : world.nodes()) {
            long delay = random.nextLong(25_000_000);
            if (node.id != id && random.nextInt(4) > 0) {
                world.timeline().in(delay, () -> {
                    SimProcess process = world.process(node.id);
                    if (process != null
                            && world.process(id) == null
                            && !world.network().isCut(node.id, id)) {
                        process.offer(new Input.PeerGone(id));
                    }
                });
            }
        }
    }

    /** Notifies a new process and its peers, after a short delay, that they are connected. */
    void linkUp(SimProcess process) {
        for (SimNode node : world.nodes()) {
            SimProcess other = world.process(node.id);
            if (other != null && other != process) {
                world.timeline().in(random.nextLong(20_000_000), () -> process.linkUp(node.id));
                world.timeline().in(random.nextLong(20_000_000), () -> other.linkUp(process.node().id));
            }
        }
    }
}
