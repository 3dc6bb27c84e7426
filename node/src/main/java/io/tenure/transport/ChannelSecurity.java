package io.tenure.transport;

import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import io.tenure.protocol.proto.ConnectionPurpose;
import io.tenure.security.DefaultUser;
import io.tenure.security.Identity;
import java.util.Optional;

/** What TLS has established about an accepted connection. Confined to its event loop. */
public interface ChannelSecurity {
    /** {@link Listener} sets it on the connections of a node that has the {@code security} setting. */
    AttributeKey<ChannelSecurity> KEY = AttributeKey.valueOf(ChannelSecurity.class, "security");

    /** A connection of a node without the {@code security} setting. */
    ChannelSecurity UNSECURED = () -> Identity.UNSECURED;

    static ChannelSecurity of(Channel channel) {
        ChannelSecurity security = channel.attr(KEY).get();
        return security == null ? UNSECURED : security;
    }

    /**
     * Returns the identity that the connection itself proves, ignoring any token. It is final once the first bytes have
     * reached the port's handlers, and anonymous before.
     */
    Identity identity();

    /** On the etcd port, returns the rule that replaces {@link #identity} if the certificate has a default user. */
    default Optional<DefaultUser> defaultUser() {
        return Optional.empty();
    }

    /** Returns whether the memory budget has room for the connection. An authenticated one reserves that room. */
    default boolean hasMemory() {
        return true;
    }

    /** Unless the connection {@link #hasMemory}, logs and returns why its port must refuse it. A port may ask again. */
    default Optional<String> refusal() {
        return Optional.empty();
    }

    /**
     * Like {@link #refusal}, but it always reserves. A port calls it for valid credentials, before it accepts them.
     *
     * @param purpose decides which reserve of memory the connection may use
     */
    default Optional<String> refusalOfLogin(ConnectionPurpose purpose) {
        return Optional.empty();
    }

    /**
     * Lifts the limits on time and bytes that hold before authentication. A port calls it once it has accepted a token.
     */
    default void onAuthenticated() {}

    /** Logs why the client's certificate was not enough. A port calls it when it refuses a request without a token. */
    default void onRefusedAsAnonymous() {}

    /**
     * Lifts the time limit of a TLS connection that has not authenticated, but may still lose its place to a newer one.
     * A gRPC client connects to all nodes, and would repeat the handshakes of those that it has not needed yet.
     */
    default void allowIdling() {}

    /**
     * Sends the TLS close_notify, so that the client can tell a clean end from a broken connection. A port calls it
     * before it shuts down the socket's output.
     */
    default void beforeOutputShutdown() {}
}
