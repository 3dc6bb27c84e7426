package io.tenure.gateway;

import io.tenure.model.Response;
import io.tenure.model.TxnResult;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.Outcome;

/** A client connection as the {@link ClientGateway} sees it. Called on the gateway's thread only. */
public interface ClientConnection {
    /** Hands over an answer; never waits. It leaves at the next {@link #flush}. */
    void send(ClientReply reply);

    /** Hands over the answer to a write that is done. */
    default void sendWritten(long requestId, int nodeId, long term, int leaderId, long index) {
        send(ClientReply.newBuilder()
                .setId(requestId)
                .setOutcome(Outcome.DONE)
                .setNodeId(nodeId)
                .setTerm(term)
                .setLeaderId(leaderId)
                .setIndex(index)
                .build());
    }

    /** Sends the response to a transaction whose result {@link TxnResult#isOneSet}. */
    default void sendJudgedSet(long requestId, int nodeId, Response.Evaluated evaluated) {
        send(Responses.evaluated(requestId, nodeId, evaluated));
    }

    /** Its transaction has entered the ring, whose order is that of the log. */
    default void onQueued() {}

    /** Whether little of what was sent is still unread. */
    default boolean hasRoom() {
        return true;
    }

    /** Whether so much is unread that the connection is in danger of being closed. */
    default boolean isCongested() {
        return false;
    }

    /** Lets go what was sent. */
    default void flush() {}

    /** Takes no more requests from this client until {@link #resumeReading}; it may still deliver a few. */
    default void pauseReading() {}

    /** Takes requests again. */
    default void resumeReading() {}
}
