package io.tenure.gateway;

import io.tenure.model.request.Response;
import io.tenure.model.request.TxnResult;
import io.tenure.protocol.MachineId;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.Outcome;

/** A client connection as the {@link ClientGateway} sees it. Called on the gateway's thread only. */
public interface ClientConnection {
    /** Buffers a response without blocking. The next {@link #flush} sends it. */
    void send(ClientReply reply);

    /**
     * Buffers one response to {@code count} successful writes with consecutive IDs and indexes. An override can avoid
     * the allocation.
     */
    default void sendWritten(long requestId, int nodeId, long term, int leaderId, long index, int count) {
        send(ClientReply.newBuilder()
                .setId(requestId)
                .setOutcome(Outcome.DONE)
                .setNodeId(nodeId)
                .setTerm(term)
                .setLeaderId(leaderId)
                .setIndex(index)
                .setFollowing(count - 1)
                .build());
    }

    /** Buffers the response to a transaction that consisted of one successful SET ({@link TxnResult#isOneSet}). */
    default void sendEvaluatedSet(long requestId, int nodeId, Response.Evaluated evaluated) {
        send(Responses.evaluated(requestId, nodeId, evaluated));
    }

    /**
     * Called when this client's transaction is queued for the Raft agent, which appends transactions to the log in the
     * same order.
     */
    default void onQueued() {}

    /** Whether the client has read most earlier responses, so that a watch may send more. */
    default boolean hasRoom() {
        return true;
    }

    /** Whether the client has left so many responses unread that the connection may soon be closed. */
    default boolean isCongested() {
        return false;
    }

    /** Returns the {@link MachineId} in the client's handshake. The node's own ports have none. */
    default long machineId() {
        return MachineId.NONE;
    }

    default void flush() {}

    /**
     * Stops reading from this client until {@link #resumeReading}. Requests that are already buffered may still arrive.
     */
    default void pauseReading() {}

    default void resumeReading() {}
}
