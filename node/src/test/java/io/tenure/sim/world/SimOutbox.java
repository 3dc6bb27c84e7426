package io.tenure.sim.world;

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
    private final SimHandshake handshake;
    private final PeerCodec codec;
    private final List<Sent> sent = new ArrayList<>();

    SimOutbox(World world, SimProcess process, SimHandshake handshake, PeerCodec codec) {
        this.world = world;
        this.process = process;
        this.handshake = handshake;
        this.codec = codec;
    }

    @Override
    public boolean send(int peer, PeerMessage message) {
        if (message instanceof Message ofCore) {
            world.leasePublishedFirst().onOutput(process.node(), ofCore);
            world.checker().leaving(process.node(), ofCore);
        }
        if (!handshake.dials(peer)) {
            return false;
        }
        sent.add(new Sent(peer, message));
        return world.transport().isLinkUp(process.node().id, peer);
    }

    @Override
    public void shutOut(int peer) {
        handshake.shutOut(peer);
    }

    @Override
    public void follow(MemberView members) {
        handshake.follow(members);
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
    void carryAll(boolean isChecked) {
        SimNode node = process.node();
        for (Sent each : sent) {
            if (isChecked && each.message instanceof Message ofCore) {
                world.checker().sent(node, each.to, ofCore);
            }
            world.trace().addMessage(world.now(), node.id, each.to, each.message);
            PeerMessage message = world.transport().onTheWire(node.id, each.to, each.message);
            world.transport().carry(handshake, each.to, message, SimWire.bytesOf(codec.encode(message)));
        }
        sent.clear();
    }
}
