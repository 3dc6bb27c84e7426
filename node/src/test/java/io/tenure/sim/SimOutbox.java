package io.tenure.sim;

import io.tenure.cluster.PeerSender;
import io.tenure.raft.MemberView;
import io.tenure.raft.Message;
import io.tenure.raft.PeerMessage;
import io.tenure.transport.peer.PeerCodec;
import java.util.ArrayList;
import java.util.List;

/** Collects the messages that a process sends to peers during a turn. */
final class SimOutbox implements PeerSender {
    private record Sent(int to, PeerMessage message) {}

    private final World world;
    private final SimProcess process;
    private final SimDoor door;
    private final PeerCodec codec;
    private final List<Sent> sent = new ArrayList<>();

    SimOutbox(World world, SimProcess process, SimDoor door, PeerCodec codec) {
        this.world = world;
        this.process = process;
        this.door = door;
        this.codec = codec;
    }

    @Override
    public boolean send(int peer, PeerMessage message) {
        if (message instanceof Message ofCore) {
            world.leasePublishedFirst().onOutput(process.node(), ofCore);
            world.witness().leaving(process.node(), ofCore);
        }
        if (!door.dials(peer)) {
            return false;
        }
        sent.add(new Sent(peer, message));
        return world.post().isLinkUp(process.node().id, peer);
    }

    @Override
    public void shutOut(int peer) {
        door.shutOut(peer);
    }

    @Override
    public void follow(MemberView members) {
        door.follow(members);
    }

    @Override
    public void flush() {}

    @Override
    public long bytesCarried(int peer) {
        int self = process.node().id;
        return world.network().queue(self, peer).sentBytes()
                + world.network().queue(peer, self).sentBytes();
    }

    @Override
    public long bytesQueued(int peer) {
        return world.network().queue(process.node().id, peer).queuedBytes();
    }

    /** Sends the collected messages at the end of a turn. */
    void carryAll(boolean witnessed) {
        SimNode node = process.node();
        for (Sent each : sent) {
            if (witnessed && each.message instanceof Message ofCore) {
                world.witness().sent(node, each.to, ofCore);
            }
            world.story().tellMessage(world.timeline().now(), node.id, each.to, each.message);
            PeerMessage message = world.post().onTheWire(node.id, each.to, each.message);
            world.post().carry(door, each.to, message, SimWire.bytesOf(codec.encode(message)));
        }
        sent.clear();
    }
}
