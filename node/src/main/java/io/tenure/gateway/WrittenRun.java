package io.tenure.gateway;

import io.tenure.model.request.WritesDone;

/**
 * Successful writes that share one response: neighbors in a frame that are also neighbors in the log. That is usually
 * the whole frame, but a refusal, a retry or the end of a commit can split it. Confined to the network thread.
 */
final class WrittenRun {
    /** Null while the run is empty. */
    private GatewayClient client;

    private long firstRequestId;
    private long firstTicket;
    private long firstIndex;
    private int count;

    void begin(Tickets.Slot slot, long ticket, long index) {
        client = slot.client;
        firstRequestId = slot.requestIdOf(ticket);
        firstTicket = ticket;
        firstIndex = index;
        count = 1;
    }

    /** Adds a write if it continues the run, and returns whether it does. */
    boolean extend(long ticket, long index) {
        boolean continues = client != null && ticket == firstTicket + count && index == firstIndex + count;
        count += continues ? 1 : 0;
        return continues;
    }

    /** Buffers the response, if there are any writes, and empties the run. */
    void send(int nodeId, WritesDone done) {
        if (client != null) {
            client.connection.sendWritten(firstRequestId, nodeId, done.term(), done.leader(), firstIndex, count);
            client = null;
        }
    }
}
