package io.tenure.protocol;

import io.tenure.protocol.proto.ClientRequest;

/** A way to send client requests to a node. Confined to one event loop. */
public interface Link {
    /** Buffers a request. */
    void send(ClientRequest request);

    /** Sends the buffered requests. */
    void flush();

    /** After this, no more responses arrive. */
    void close();
}
