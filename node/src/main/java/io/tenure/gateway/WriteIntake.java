package io.tenure.gateway;

import com.google.protobuf.ByteString;
import io.tenure.model.status.Published;
import io.tenure.protocol.EtcdSteps;
import io.tenure.protocol.Transactions;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.security.Caller;
import io.tenure.security.Identity;
import java.util.List;

/** Counts, traces and queues the writes that have been validated and authorized. Confined to the network thread. */
final class WriteIntake {
    private final Published published;
    private final Tickets tickets;
    private final Backpressure backpressure;
    private final KeyReservations reservations;
    private final GatewayMeter meter;
    private final RequestTrace trace;
    private final ReadPrefetch comparePrefetch;

    // The following fields describe the frame of writes that is being received.
    private boolean leads;
    private boolean wantsProvisional;
    private long lastId;
    private long lastTicket;

    WriteIntake(
            ReplicaView replica,
            Tickets tickets,
            Backpressure backpressure,
            KeyReservations reservations,
            GatewayMeter meter,
            RequestTrace trace) {
        this.published = replica.published();
        this.tickets = tickets;
        this.backpressure = backpressure;
        this.reservations = reservations;
        this.meter = meter;
        this.trace = trace;
        comparePrefetch = new ReadPrefetch(replica.store());
    }

    /** Call it before the writes of each frame. {@code confirmingNode} is negative if the frame names none. */
    void beginFrame(boolean isLeader, int confirmingNode) {
        leads = isLeader;
        trace.beginFrame();
        wantsProvisional = confirmingNode >= 0 && published.confirmingNodes().contains(confirmingNode);
        lastTicket = Tickets.NONE;
    }

    void onWrite(GatewayClient client, long id, Write write, long usersVersion) {
        if (leads) {
            client.writes++;
            client.writtenBytes += write.key().capacity() + write.value().capacity();
            meter.onSet(write.isCompareAndSet());
            if (write.isCompareAndSet()) {
                comparePrefetch.add(write.key());
            }
            trace.write(write);
        }
        long ticket = admit(client, id, usersVersion);
        if (ticket != Tickets.NONE) {
            backpressure.afterOffer(client, ticket, reservations.offerWrite(ticket, write, usersVersion));
        }
    }

    void onTransaction(GatewayClient client, ClientRequest request, Caller caller, long usersVersion) {
        if (leads) {
            client.writes++;
            client.writtenBytes += request.getSerializedSize();
            meter.onTransaction(request.getTransaction());
            List<KeyStep> steps = request.getTransaction().getStepsList();
            // Renewals that write no entry must not write to dump.txt either.
            if (!steps.stream().allMatch(Transactions::keeps)) {
                trace.transaction(steps);
            }
        }
        long ticket = admit(client, request.getId(), usersVersion);
        if (ticket != Tickets.NONE) {
            tickets.find(ticket).caller = originOf(request, caller);
            Identity user = caller.identity();
            ClientRequest named = withLeaseUser(request, user);
            backpressure.afterOffer(client, ticket, reservations.offerTransaction(ticket, named, user, usersVersion));
        }
    }

    /** The etcd port sends a revocation as root, and names its user. */
    private static Caller originOf(ClientRequest request, Caller caller) {
        String user = request.getTransaction().getLeaseUser();
        return user.isEmpty()
                        || caller.port() != Caller.Port.FORWARDER
                        || caller.identity().kind() != Identity.Kind.ROOT
                ? caller
                : caller.as(new Identity(Identity.Kind.USER, user, ByteString.EMPTY));
    }

    /** The right to a lease depends on its keys, which only the evaluation knows. */
    private static ClientRequest withLeaseUser(ClientRequest request, Identity user) {
        if (user.kind() != Identity.Kind.USER || !EtcdSteps.mayAttach(request.getTransaction())) {
            return request;
        }
        return request.toBuilder()
                .setTransaction(request.getTransaction().toBuilder().setLeaseUser(user.user()))
                .build();
    }

    private long admit(GatewayClient client, long id, long usersVersion) {
        // Writes that share a slot need consecutive request IDs, so a write after a refused write gets a new slot.
        long previous = id == lastId + 1 ? lastTicket : Tickets.NONE;
        lastId = id;
        lastTicket = backpressure.admitWrite(client, id, usersVersion, previous, wantsProvisional);
        return lastTicket;
    }

    void onReadComplete() {
        comparePrefetch.onEnd();
    }
}
