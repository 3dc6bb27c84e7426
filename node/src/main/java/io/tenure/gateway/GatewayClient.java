package io.tenure.gateway;

import io.tenure.model.request.SecondClock;
import io.tenure.security.Caller;

/**
 * The gateway's state for one connection, and the handle that {@link ClientGateway#connect} returns. Confined to the
 * network thread.
 */
public final class GatewayClient {
    final Caller caller;
    final ClientConnection connection;
    boolean closed;

    final SenderClock clock;

    /** What {@link #clock} says about the request that is being received. */
    SecondClock secondClock = SecondClock.IS_ABSENT;

    boolean isPaused;
    boolean needsFlush;
    long unflushedBytes;
    int tickets;
    String lastAudited;

    // The requests that needed this leader since the client last reported its round trips, for leader placement.
    long reads;
    long writes;
    long writtenBytes;

    /** A request to publish of which only some parts have arrived, or null. */
    PublishUpload upload;

    GatewayClient(Caller caller, ClientConnection connection) {
        this.clock = new SenderClock(connection.machineId());
        this.caller = caller;
        this.connection = connection;
    }

    /** The memory of a request that has partly arrived. */
    public long heldBytes() {
        return upload == null ? 0 : upload.heldBytes();
    }
}
