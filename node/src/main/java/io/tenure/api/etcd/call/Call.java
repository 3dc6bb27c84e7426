package io.tenure.api.etcd.call;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.tenure.protocol.Limits;
import io.tenure.security.Access;
import io.tenure.security.Caller;
import io.tenure.security.DefaultUser;
import io.tenure.security.Identity;
import java.util.Optional;

/**
 * One call of a client, which its transport implements. A call is over once it has ended or was canceled, and all its
 * methods then do nothing. No method calls a {@link Listener} before it returns. Confined to the port's loop.
 */
public interface Call {
    /**
     * What a message may have in addition to the largest write. As in etcd, the service refuses such a write itself.
     */
    int MESSAGE_SPARE_BYTES = 512 << 10;

    /** A transport refuses a longer message, unless {@code limits.valueBytesMax} is above its default. */
    int MESSAGE_BYTES_MAX = Limits.VALUE_BYTES_MAX_DEFAULT + MESSAGE_SPARE_BYTES;

    /** Receives what happens to a call. The transport calls nothing once the call is over. */
    interface Listener {
        /** Receives a message of the type of {@link EtcdMethod#request}. Unless requests stream, there is only one. */
        void onRequest(Message request);

        /** The client has sent its last request. Only a method whose requests stream needs this. */
        default void onInputEnd() {}

        /** {@link #isWritable} has turned true again. */
        default void onWritable() {}

        /** The transport has ended the call: the client has canceled it or is gone, or its deadline has passed. */
        default void onCancel() {}
    }

    /** The caller. Until {@link #logIn}, it has the identity of its connection. */
    Caller caller();

    /** The rule that replaces the identity of the connection, if its certificate has a default user. */
    default Optional<DefaultUser> defaultUser() {
        return Optional.empty();
    }

    /** The token that the client has sent with this call, or null. */
    String token();

    /**
     * Gives the call an identity that exists, and has its connection closed once that is revoked. Returns false if the
     * node has no memory for another TLS connection.
     */
    boolean logIn(Identity identity, Access access);

    /** Reports that the call is refused because it has shown no identity. */
    default void onRefusedAsAnonymous() {}

    /** Whether the client has sent {@code hasleader: true}. */
    boolean needsLeader();

    /** Whether the call came as JSON, whose clients cannot add a watch to a stream later. */
    boolean isJson();

    /** Whether little enough is unsent. Sending works regardless, and the transport counts the unsent bytes. */
    boolean isWritable();

    /** Sends one response. The transport must not keep it, and flushes at the end of the loop's pass. */
    void send(Message response);

    /**
     * Begins one response that is too large to build. It is the merger of {@code head} and the parts that follow, so in
     * protobuf it is their concatenation, of {@code totalBytes}. The head has all fields but the repeated one.
     */
    void sendHead(Message head, long totalBytes);

    /** Continues that response with a message of its type that has only elements of the repeated field. */
    void sendPart(Message part, boolean isLast);

    /** Continues that response with the next bytes of its protobuf encoding. A call of JSON never gets them. */
    default void sendEncoded(ByteString part, boolean isLast) {
        throw new UnsupportedOperationException("this call does not use protobuf");
    }

    /**
     * Ends the call after all that was sent. Amid the parts of a response, it resets the stream instead.
     *
     * @param message the whole text for the client; empty with {@link StatusCode#OK}
     */
    void end(StatusCode code, String message);

    /**
     * Ends a call that has had no effect, so that its client repeats it at another node, even if it is a write. By
     * default, it just ends as unavailable.
     */
    default void sendAway(String why) {
        end(StatusCode.UNAVAILABLE, why);
    }

    /**
     * While it is paused, no request and no end of input is delivered, and flow control stops the client. A stream may
     * keep the request at which it pauses, because the transport counts it until the input resumes.
     */
    void setInputPaused(boolean isPaused);

    /**
     * Counts memory for the client, unless too little is free. What is still held when the call is over is released.
     */
    boolean tryHold(long bytes);

    void release(long bytes);

    /**
     * Keeps the call's memory counted until the returned task has run, even if the call is over before. Only a
     * transport whose connection outlives a canceled call needs that.
     */
    default Runnable keepMemory() {
        return () -> {};
    }
}
