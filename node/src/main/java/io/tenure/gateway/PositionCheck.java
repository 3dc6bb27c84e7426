package io.tenure.gateway;

import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.protocol.proto.ScanRequest;
import io.tenure.security.Caller;
import io.tenure.security.Identity;
import io.tenure.security.Users;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Finds out whether the whole cluster is behind the position of a watch, which means that it has lost data. This node's
 * own index proves nothing, because it may lag, and a follower may have committed before the leader. Only a
 * {@code QUORUM} scan that began after the watch arrived does. A follower asks with a {@code FOLLOWER} scan, to send
 * the client on before new writes reach the position. All watches share one scan at a time. Confined to the network
 * thread.
 */
final class PositionCheck implements ClientConnection {
    /** A watch that is ahead of this node. */
    interface Suspect {
        /** {@code isProof} says that no higher index was committed when the watch arrived. */
        void onClusterIndex(long index, boolean isProof);
    }

    private final GatewayClient self =
            new GatewayClient(new Caller(Caller.Port.FORWARDER, "watch position", Identity.ROOT), this);
    private final Backpressure backpressure;
    private final ClientRing ring;
    private final BooleanSupplier leads;

    // Both sets hold only pending polls, whose number is limited.
    private Set<Suspect> waiting = new LinkedHashSet<>();
    private Set<Suspect> asked = new LinkedHashSet<>();

    /** The mode of the scan in flight, or null. */
    private ReadMode mode;

    PositionCheck(Backpressure backpressure, ClientRing ring, BooleanSupplier leads) {
        this.backpressure = backpressure;
        this.ring = ring;
        this.leads = leads;
    }

    void add(Suspect suspect) {
        waiting.add(suspect);
        scanIfAwaited();
    }

    void remove(Suspect suspect) {
        waiting.remove(suspect);
        asked.remove(suspect);
    }

    private void scanIfAwaited() {
        if (mode != null || waiting.isEmpty()) {
            return;
        }
        asked = waiting;
        waiting = new LinkedHashSet<>();
        mode = leads.getAsBoolean() ? ReadMode.QUORUM : ReadMode.FOLLOWER;
        Tickets.Slot slot = backpressure.admit(self, 0, Tickets.Kind.GET, Users.ANY_VERSION);
        if (slot != null) {
            slot.mode = mode;
            ClientRequest countAllKeys = ClientRequest.newBuilder()
                    .setScan(ScanRequest.newBuilder().setMode(mode).setBarrier(true))
                    .build();
            backpressure.afterOffer(self, slot.ticket, ring.offer(slot.ticket, countAllKeys));
        }
    }

    /** Takes the scan's response. After a failure, the polls time out, and their clients ask again. */
    @Override
    public void send(ClientReply reply) {
        Set<Suspect> answered = asked;
        boolean isProof = mode == ReadMode.QUORUM;
        asked = new LinkedHashSet<>();
        mode = null;
        if (reply.getOutcome() == Outcome.DONE) {
            answered.forEach(suspect -> suspect.onClusterIndex(reply.getIndex(), isProof));
        }
        scanIfAwaited();
    }
}
