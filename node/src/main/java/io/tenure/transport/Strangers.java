package io.tenure.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * The connections of one port that have not authenticated. An old connection is closed whenever a new connection needs
 * its place, so that they cannot lock out legitimate clients. Confined to the event loop.
 */
final class Strangers {
    static final int IN_ALL_MAX = 1_024;

    /**
     * The most unauthenticated connections from one address. It is enough for the clients behind one NAT gateway, when
     * they all reconnect at once.
     */
    static final int PER_ADDRESS_MAX = 768;

    private final PortRules rules;
    private final RateLimitedLog log;

    /** Maps each connection to its remote address or network, oldest first. */
    private final Map<Channel, Object> all = new LinkedHashMap<>();

    private final Map<Object, Set<Channel>> byOrigin = new HashMap<>();

    /** The connections that the port's handlers have, authenticated or not. The port refuses those beyond its limit. */
    private final Set<Channel> served = new HashSet<>();

    private int openCount;

    Strangers(PortRules rules, RateLimitedLog log) {
        this.rules = rules;
        this.log = log;
    }

    /** Adds a new connection, and keeps one place free for the next. */
    void add(Channel channel) {
        Object origin = originOf(channel);
        Set<Channel> neighbors = byOrigin.computeIfAbsent(origin, first -> new LinkedHashSet<>());
        neighbors.add(channel);
        all.put(channel, origin);
        openCount++;
        channel.closeFuture().addListener(closed -> {
            openCount--;
            served.remove(channel);
            remove(channel);
        });
        if (neighbors.size() > PER_ADDRESS_MAX) {
            evict(neighbors.iterator().next());
        } else if (all.size() > IN_ALL_MAX || (openCount >= rules.openMax() && all.size() > 1)) {
            // If one address has most of the connections, evict from that address, so that it cannot push out the
            // others.
            Set<Channel> candidates = byOrigin.values().stream()
                    .filter(ofOne -> 2 * ofOne.size() > all.size())
                    .findAny()
                    .orElse(all.keySet());
            evict(candidates.iterator().next());
        }
    }

    /** If the port is at its connection limit, closes an unauthenticated connection to make room for this channel. */
    void beforeServing(Channel channel) {
        if (served.size() >= rules.connectionsMax()) {
            all.keySet().stream().filter(served::contains).findFirst().ifPresent(this::evict);
        }
        served.add(channel);
    }

    /** Stops tracking a connection that has authenticated or closed. */
    void remove(Channel channel) {
        Object origin = all.remove(channel);
        if (origin != null) {
            Set<Channel> neighbors = byOrigin.get(origin);
            neighbors.remove(channel);
            if (neighbors.isEmpty()) {
                byOrigin.remove(origin);
            }
        }
    }

    private void evict(Channel channel) {
        log.warn(
                "closed connection {} on the port for {}: it had not authenticated, and a newer connection needed its place",
                channel.remoteAddress(),
                rules.who());
        remove(channel);
        channel.close().addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
    }

    /**
     * Returns the remote address by which connections are grouped. For IPv6 that is the /64 network, which one host
     * usually owns.
     */
    private static Object originOf(Channel channel) {
        if (!(channel.remoteAddress() instanceof InetSocketAddress remote)) {
            return channel;
        }
        InetAddress address = remote.getAddress();
        return address instanceof Inet6Address
                ? ByteBuffer.wrap(address.getAddress()).getLong()
                : address;
    }
}
