package io.tenure.bench.measure.stalls;

import io.tenure.bench.harness.process.NodeConnection;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.OpenSessionRequest;
import io.tenure.protocol.proto.Outcome;
import io.tenure.protocol.proto.SessionOpened;
import io.tenure.protocol.proto.StatusRequest;
import java.io.IOException;

/** A {@link RequestSender} on the client port. It adds request IDs to writes, and moves watches forward. */
final class NativeSender implements RequestSender {
    private final NodeConnection connection;
    private final ClientRequest.Builder request;
    private final int pipelined;
    private SessionOpened session;
    private long number;

    /** Connects. Each call sends {@code pipelined} copies of the request before it reads their responses. */
    NativeSender(Ports node, ClientRequest request, int pipelined) throws IOException {
        connection = new NodeConnection(node.client(), Stalls.TIMEOUT);
        this.request = request.toBuilder();
        this.pipelined = pipelined;
    }

    @Override
    public boolean call() throws IOException {
        if (session == null && (request.hasSet() || request.hasTransaction()) && !openSession()) {
            return false;
        }
        for (int i = 0; i < pipelined; i++) {
            connection.send(next());
        }
        boolean isDone = true;
        for (int i = 0; i < pipelined; i++) {
            ClientReply reply = connection.receive();
            if (reply.getOutcome() == Outcome.INVALID) {
                throw new IllegalStateException("the benchmark sent an invalid request: " + reply.getReason());
            }
            isDone &= reply.getOutcome() == Outcome.DONE;
            if (reply.hasWatch()) {
                request.getWatchBuilder()
                        .setAfterIndex(reply.getWatch().getCompacted() ? appliedIndex() : reply.getIndex());
            }
        }
        return isDone;
    }

    private long appliedIndex() throws IOException {
        connection.send(ClientRequest.newBuilder()
                .setStatus(StatusRequest.getDefaultInstance())
                .build());
        return connection.receive().getStatus().getAppliedIndex();
    }

    private boolean openSession() throws IOException {
        connection.send(ClientRequest.newBuilder()
                .setOpenSession(OpenSessionRequest.getDefaultInstance())
                .build());
        ClientReply reply = connection.receive();
        session = reply.hasSession() ? reply.getSession() : null;
        return session != null;
    }

    private ClientRequest next() {
        request.setId(++number);
        if (request.hasSet()) {
            request.getSetBuilder()
                    .setSession(session.getSession())
                    .setBirthIndex(session.getBirthIndex())
                    .setNumber(number);
        } else if (request.hasTransaction()) {
            request.getTransactionBuilder()
                    .setSession(session.getSession())
                    .setBirthIndex(session.getBirthIndex())
                    .setNumber(number);
        }
        return request.build();
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
