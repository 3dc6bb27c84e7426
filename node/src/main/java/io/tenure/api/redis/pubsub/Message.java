package io.tenure.api.redis.pubsub;

import com.google.protobuf.ByteString;

/** What one PUBLISH sends. It waits for the outcome of its transaction, if it has one. Confined to the network thread. */
public final class Message {
    private static final int OVERHEAD_BYTES = 128;

    final ByteString channel;
    final ByteString text;
    int receivers;

    public Message(ByteString channel, ByteString text) {
        this.channel = channel;
        this.text = text;
    }

    public ByteString channel() {
        return channel;
    }

    public ByteString text() {
        return text;
    }

    /** How many subscriptions on this node have received it, once it is published. */
    public int receivers() {
        return receivers;
    }

    public long heldBytes() {
        return (long) OVERHEAD_BYTES + channel.size() + text.size();
    }
}
