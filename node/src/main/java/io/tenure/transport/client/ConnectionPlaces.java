package io.tenure.transport.client;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.tenure.protocol.proto.ConnectionPurpose;
import io.tenure.security.Access;
import io.tenure.security.Identity;
import io.tenure.security.Needs;
import io.tenure.security.Privilege;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Applies {@code limits.connectionsMax} on the client port. Operators, other nodes and second connections each have a
 * reserve beyond it. Confined to the network thread.
 */
final class ConnectionPlaces {
    private final int connectionsMax;
    private final Map<ConnectionPurpose, Integer> taken = new EnumMap<>(ConnectionPurpose.class);

    /** The connections without a place, oldest first. */
    private final Set<Channel> newcomers = new LinkedHashSet<>();

    ConnectionPlaces(int connectionsMax) {
        this.connectionsMax = connectionsMax;
    }

    int placesMax() {
        return connectionsMax
                + 2 * ClientServerLimits.RESERVE
                + ClientServerLimits.secondConnectionsMax(connectionsMax);
    }

    /** Keeps a socket free for the next connection, so that silent ones cannot keep the operator out. */
    void onAccepted(Channel channel, int openCount) {
        newcomers.add(channel);
        channel.closeFuture().addListener(closed -> newcomers.remove(channel));
        if (openCount >= placesMax() + ClientServerLimits.REFUSALS_MAX) {
            newcomers.iterator().next().close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
        }
    }

    /** Returns the purpose that a handshake claims if the caller may have it, and otherwise that of an application. */
    static ConnectionPurpose verify(ConnectionPurpose claimed, Identity identity, Access access) {
        boolean isAllowed = switch (claimed) {
            case ADMINISTRATION -> access.refusal(identity, Needs.of(Privilege.MONITOR)) == null;
            case FORWARDING -> identity.equals(Identity.NODE) || !identity.usesTls();
            case SECOND_CONNECTION -> true;
            case APPLICATION, UNRECOGNIZED -> false;
        };
        return isAllowed ? claimed : ConnectionPurpose.APPLICATION;
    }

    /** Gives the connection a place until it closes, or returns false if there is none. */
    boolean take(Channel channel, ConnectionPurpose purpose) {
        return take(channel, ConnectionPurpose.APPLICATION, connectionsMax)
                || take(channel, purpose, reserve(purpose, connectionsMax));
    }

    /** How many connections with this purpose are served beyond a limit. */
    static int reserve(ConnectionPurpose purpose, int connectionsMax) {
        return switch (purpose) {
            case ADMINISTRATION, FORWARDING -> ClientServerLimits.RESERVE;
            case SECOND_CONNECTION -> ClientServerLimits.secondConnectionsMax(connectionsMax);
            case APPLICATION, UNRECOGNIZED -> 0;
        };
    }

    private boolean take(Channel channel, ConnectionPurpose pool, int countMax) {
        if (taken.getOrDefault(pool, 0) >= countMax) {
            return false;
        }
        newcomers.remove(channel);
        taken.merge(pool, 1, Integer::sum);
        channel.closeFuture().addListener(closed -> taken.merge(pool, -1, Integer::sum));
        return true;
    }
}
