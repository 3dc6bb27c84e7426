package io.tenure.protocol;

import io.tenure.protocol.proto.Hello;
import io.tenure.protocol.proto.HelloReply;

/** The result of a handshake, which later handlers in the pipeline receive as a user event. */
public sealed interface HandshakeEvent {
    /** The other side connected, and was accepted. */
    record Accepted(Hello hello) implements HandshakeEvent {}

    /** This side connected, and was accepted. */
    record Welcomed(HelloReply reply) implements HandshakeEvent {}

    /**
     * This side refused the other, or was refused; the connection closes. {@code reason} is a sentence for the log.
     * {@code reply} is what the accepting side answered; null if there is no such answer.
     */
    record Refused(String reason, HelloReply reply) implements HandshakeEvent {
        public Refused(String reason) {
            this(reason, null);
        }
    }
}
