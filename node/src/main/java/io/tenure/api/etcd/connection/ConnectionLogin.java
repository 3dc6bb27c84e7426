package io.tenure.api.etcd.connection;

import io.netty.channel.Channel;
import io.tenure.protocol.proto.ConnectionPurpose;
import io.tenure.security.Access;
import io.tenure.security.Caller;
import io.tenure.security.DefaultUser;
import io.tenure.security.Identity;
import io.tenure.transport.ChannelSecurity;
import io.tenure.transport.ConnectionMeter;
import java.util.Optional;

/**
 * The caller of a connection's latest call. A token counts only for its own call, because a proxy sends the calls of
 * many users on one connection. Confined to the port's loop.
 */
public final class ConnectionLogin {
    private final Channel channel;
    private final ConnectionMeter meter;
    private final Caller connection;
    private final Runnable onRevoked;
    private final Optional<DefaultUser> defaultUser;

    /** Null until a call has shown an identity. */
    private Caller latest;

    private Access.Registration revocation = () -> {};
    private boolean hasUsedCertificate;

    /**
     * {@code onRevoked} runs on the port's loop when the token or user of the latest call is removed, or the
     * certificate gets another user.
     */
    ConnectionLogin(Channel channel, ConnectionMeter meter, Caller connection, Runnable onRevoked) {
        this.channel = channel;
        this.meter = meter;
        this.connection = connection;
        this.onRevoked = onRevoked;
        defaultUser = ChannelSecurity.of(channel).defaultUser();
        channel.closeFuture().addListener(closed -> revocation.cancel());
    }

    /** Whether nobody has logged in, so that a secured port closes the connection after a few seconds. */
    public boolean isStranger() {
        Identity identity = connection.identity();
        return latest == null && (identity.isAnonymous() || identity.kind() == Identity.Kind.USER);
    }

    Optional<DefaultUser> defaultUser() {
        return defaultUser;
    }

    void onRefusedAsAnonymous() {
        ChannelSecurity.of(channel).onRefusedAsAnonymous();
    }

    /** Returns the caller that has this identity, or null if the node has no memory for the connection. */
    Caller logIn(Identity identity, Access access) {
        if (latest != null && latest.identity().equals(identity)) {
            return latest;
        }
        ChannelSecurity security = ChannelSecurity.of(channel);
        if (!channel.isOpen()
                || security.refusalOfLogin(ConnectionPurpose.APPLICATION).isPresent()) {
            return null;
        }
        security.onAuthenticated();
        latest = connection.as(identity);
        meter.countFor(latest);
        revocation.cancel();
        revocation = access.onRevoked(
                identity,
                () -> channel.eventLoop().execute(() -> {
                    if (latest.identity().equals(identity)) {
                        onRevoked.run();
                    }
                }));
        if (defaultUser.isPresent() && identity.tokenHash().isEmpty() && !hasUsedCertificate) {
            hasUsedCertificate = true;
            stopOnceAnotherUser(defaultUser.get(), identity, access);
        }
        return latest;
    }

    /** Open watches would keep the default user's rights after the certificate has got a user of its own. */
    private void stopOnceAnotherUser(DefaultUser rule, Identity identity, Access access) {
        Access.Registration change = access.onceFalse(
                users -> rule.identityAmong(users).equals(identity),
                () -> channel.eventLoop().execute(onRevoked));
        channel.closeFuture().addListener(closed -> change.cancel());
    }
}
