package io.tenure.gateway;

import io.tenure.protocol.proto.ChannelMessage;
import io.tenure.protocol.proto.ClientReply;
import java.util.List;
import java.util.function.Consumer;

/** Puts the Pub/Sub messages of Redis clients into one order, at the leader. It is called on the network thread. */
public interface PublishHost {
    /** Whether there is memory for another request of this size. */
    boolean hasRoom(long bytes);

    /**
     * Takes the messages of one request, and returns an internal connection. On that connection, the gateway runs the
     * request's transaction, or an empty linearizable read if there is none. The host later calls {@code onReply} once,
     * and then wakes the gateway's stage.
     */
    ClientConnection begin(List<ChannelMessage> messages, Consumer<ClientReply> onReply);
}
