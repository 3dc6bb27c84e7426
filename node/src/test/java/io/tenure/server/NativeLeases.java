package io.tenure.server;

import com.google.protobuf.ByteString;
import io.tenure.client.TenureClient;
import io.tenure.client.members.Member;
import io.tenure.protocol.BlockingLink;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.LeaseKeys;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.OpenSessionRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.SessionOpened;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.protocol.tls.Dialer;
import java.io.IOException;
import java.util.Set;

/**
 * Makes etcd leases on a plaintext cluster , with the transactions that the etcd port sends. So the nodes need no such
 * port. Each method returns the log index of its write.
 */
public record NativeLeases(TenureClient client) {
    private static final Set<Outcome> NOT_DONE = Set.of(Outcome.BUSY, Outcome.NOT_LEADER, Outcome.NO_LEASE);

    public long grant(long id, long ttlSeconds) throws IOException {
        return send(onLease(id, StepKind.SET)
                .setValue(LeaseKeys.value(ttlSeconds, ""))
                .setMillisFromNow(ttlSeconds * 1000));
    }

    public long renew(long id, long ttlSeconds) throws IOException {
        return send(
                onLease(id, StepKind.EXPIRE).setMillisFromNow(ttlSeconds * 1000).setKeeps(true));
    }

    public long revoke(long id) throws IOException {
        return send(onLease(id, StepKind.DELETE));
    }

    /** Sets a key, and attaches it to the lease. */
    public long put(String key, String value, long id) throws IOException {
        return send(KeyStep.newBuilder()
                .setKind(StepKind.PUT)
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(ByteString.copyFromUtf8(value))
                .setLease(id));
    }

    private static KeyStep.Builder onLease(long id, StepKind kind) {
        return KeyStep.newBuilder().setKind(kind).setKey(LeaseKeys.of(id));
    }

    /** Runs one step, which may name a hidden key. */
    public long send(KeyStep.Builder step) throws IOException {
        long deadlineNanos = System.nanoTime() + client.options().timeout().toNanos();
        ClientReply reply = sendToLeader(step);
        while (NOT_DONE.contains(reply.getOutcome()) && System.nanoTime() - deadlineNanos < 0) {
            reply = sendToLeader(step);
        }
        if (!reply.getTransaction().getHeld()) {
            throw new IOException("the transaction has failed: " + reply);
        }
        return reply.getIndex();
    }

    private ClientReply sendToLeader(KeyStep.Builder step) throws IOException {
        Member leader =
                client.members().stream().filter(Member::isLeader).findAny().orElseThrow();
        try (BlockingLink link = new BlockingLink(client.options().timeout(), Dialer.PLAINTEXT)) {
            link.connect(HostPort.parse(leader.clientAddress()));
            ClientReply opened =
                    link.call(ClientRequest.newBuilder().setOpenSession(OpenSessionRequest.getDefaultInstance()));
            SessionOpened session = opened.getSession();
            return !opened.hasSession()
                    ? opened
                    : link.call(ClientRequest.newBuilder()
                            .setTransaction(TransactionRequest.newBuilder()
                                    .setSession(session.getSession())
                                    .setBirthIndex(session.getBirthIndex())
                                    .setNumber(1)
                                    .setUsesHiddenKeys(step.getKind() != StepKind.PUT)
                                    .addSteps(step)));
        }
    }
}
