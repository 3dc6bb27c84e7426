package io.tenure.api.redis.pubsub;

import io.tenure.protocol.PublishParts;
import io.tenure.protocol.proto.ChannelMessage;

/** What one PUBLISH sends, and then its result. Once it is sent, only the network thread uses it. */
public final class Message {
    /** The receiver count of a message whose transaction has committed, but which may not have been published. */
    public static final int UNKNOWN = -1;

    private final ChannelMessage content;

    /** How many subscriptions have received it, once it is published. */
    public int receivers;

    public Message(ChannelMessage content) {
        this.content = content;
    }

    public ChannelMessage content() {
        return content;
    }

    public long heldBytes() {
        return PublishParts.bytesOf(content);
    }
}
