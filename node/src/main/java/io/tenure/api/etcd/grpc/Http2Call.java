package io.tenure.api.etcd.grpc;

import io.netty.buffer.ByteBuf;

/** What a connection tells the request on one of its streams, be it gRPC or JSON. Confined to the port's loop. */
interface Http2Call {
    /** Takes bytes of the client, and returns for how many of them it gets a new window now. */
    int onData(ByteBuf data, boolean isLast);

    /** Follows {@link GrpcConnection#giveTurnSoon}. */
    void takeTurn();

    /** Tells the service if the stream accepts more responses again. */
    void offerRoom();

    /** The node stops, so a call that could wait forever must end. */
    void endIfUnbounded(String why);

    void onStreamClosed();
}
