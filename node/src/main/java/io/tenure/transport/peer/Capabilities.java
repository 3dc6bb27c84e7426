package io.tenure.transport.peer;

import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.PeerFrame;
import java.util.Arrays;

/**
 * The messages that a node can decode, as it announces them in its handshake. A node closes the connection when it gets
 * any other message, so none is sent to it.
 *
 * @param messages bit N is set for the message in field N of {@code PeerFrame}
 * @param takesNotes whether its publications may contain a {@code PubSubNote}
 */
record Capabilities(long messages, boolean takesNotes) {
    static final Capabilities OWN = new Capabilities(
            Arrays.stream(PeerFrame.MessageCase.values())
                    .filter(message -> message != PeerFrame.MessageCase.MESSAGE_NOT_SET)
                    .mapToLong(message -> 1L << message.getNumber())
                    .sum(),
            true);

    /** The capabilities of older versions that announce none: the messages in fields 1 to 12. */
    static final Capabilities BASELINE = new Capabilities(0b1_1111_1111_1110, false);

    static Capabilities of(HelloReply hello) {
        return hello.getPeerMessages() == 0
                ? BASELINE
                : new Capabilities(hello.getPeerMessages(), hello.getOrdersMessages());
    }

    HelloReply addTo(HelloReply hello) {
        return hello.toBuilder()
                .setPeerMessages(messages)
                .setOrdersMessages(takesNotes)
                .build();
    }

    boolean canDecode(PeerFrame frame) {
        return canDecode(frame.getMessageCase());
    }

    boolean canDecode(PeerFrame.MessageCase message) {
        return (messages >>> message.getNumber() & 1) != 0;
    }
}
