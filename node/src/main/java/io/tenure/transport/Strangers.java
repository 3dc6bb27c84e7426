package io.tenure.transport;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.tenure.stage.Clock;
import io.tenure.transport.tls.TlsWait;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The connections of one port that have not authenticated. At a limit, it closes a connection whose client keeps the
 * node waiting, so that idle connections cannot lock out legitimate clients. If all make progress, it closes the new
 * one, which has cost nothing yet. Confined to the event loop.
 */
public final class Strangers {
    static final int IN_ALL_MAX = 1_024;

    /** The most unauthenticated connections from one address, such as a NAT gateway. */
    public static final int PER_ADDRESS_MAX = 768;

    /** A handshake is stalled once the node has waited this long for its client, in all steps together. */
    public static final long STALLED_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** The shorter time that a client has for its ClientHello, which needs no round trip. */
    static final long HELLO_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The states of a connection, in the order of eviction. */
    private enum Progress {
        STALLED,
        /** The node has not received a whole ClientHello. */
        NONE,
        WAITS_FOR_CLIENT,
        WAITS_FOR_NODE
    }

    private static final class Stranger {
        final Channel channel;
        final Object origin;
        Progress progress = Progress.NONE;
        long sinceNanos;
        long waitedBeforeNanos;

        Stranger(Channel channel, long nowNanos) {
            this.channel = channel;
            origin = originOf(channel);
            sinceNanos = nowNanos;
        }

        long waitedNanos(long nowNanos) {
            return waitedBeforeNanos + (progress == Progress.WAITS_FOR_NODE ? 0 : nowNanos - sinceNanos);
        }

        Progress progressAt(long nowNanos) {
            long allowedNanos = progress == Progress.NONE ? HELLO_NANOS : STALLED_NANOS;
            return progress != Progress.WAITS_FOR_NODE && waitedNanos(nowNanos) >= allowedNanos
                    ? Progress.STALLED
                    : progress;
        }
    }

    private final PortRules rules;
    private final RateLimitedLog log;
    private final Clock clock;

    /** The oldest is first, as in the sets of each origin. */
    private final Map<Channel, Stranger> all = new LinkedHashMap<>();

    private final Map<Object, Set<Stranger>> byOrigin = new HashMap<>();

    /** The connections that the port's handlers have, authenticated or not. The port refuses those beyond its limit. */
    private final Set<Channel> served = new HashSet<>();

    private int openCount;

    Strangers(PortRules rules, RateLimitedLog log, Clock clock) {
        this.rules = rules;
        this.log = log;
        this.clock = clock;
    }

    /** Adds a new connection, and keeps one place free for the next. */
    void add(Channel channel) {
        Stranger added = new Stranger(channel, clock.nanoTime());
        Set<Stranger> neighbors = byOrigin.computeIfAbsent(added.origin, first -> new LinkedHashSet<>());
        neighbors.add(added);
        all.put(channel, added);
        openCount++;
        channel.closeFuture().addListener(closed -> {
            openCount--;
            served.remove(channel);
            remove(channel);
        });
        if (neighbors.size() > PER_ADDRESS_MAX) {
            makeRoom(added, neighbors, false);
        } else if (all.size() > IN_ALL_MAX || (openCount >= rules.openMax() && all.size() > 1)) {
            // If one address has most of the connections, evict from that address, so that it cannot push out the
            // others.
            Set<Stranger> largest = Collections.max(byOrigin.values(), Comparator.comparingInt(Set::size));
            // A full port has so few places left that a trickle of abandoned handshakes could hold them all.
            makeRoom(added, 2 * largest.size() > all.size() ? largest : all.values(), all.size() <= IN_ALL_MAX);
        }
    }

    private void makeRoom(Stranger added, Collection<Stranger> candidates, boolean isPortFull) {
        long nowNanos = clock.nanoTime();
        Set<Stranger> neighbors = byOrigin.get(added.origin);
        oldest(candidates, added, each -> each.progressAt(nowNanos) == Progress.STALLED)
                .or(() -> ofOverrepresentedOrigin(neighbors, nowNanos))
                // Without this, a flood of silent connections through a proxy would lock out its other clients.
                .or(() -> oldest(neighbors, added, each -> each.progress == Progress.NONE))
                .or(() -> oldest(
                        candidates,
                        added,
                        each -> isPortFull
                                && each.progress != Progress.WAITS_FOR_NODE
                                && !outnumbers(neighbors, byOrigin.get(each.origin))))
                .ifPresentOrElse(
                        found -> evict(found.channel),
                        () -> close(
                                added.channel,
                                "too many TLS handshakes are in progress, so its client must try again"));
    }

    private static Optional<Stranger> oldest(Collection<Stranger> among, Stranger except, Predicate<Stranger> test) {
        return among.stream().filter(each -> each != except && test.test(each)).findFirst();
    }

    private Optional<Stranger> ofOverrepresentedOrigin(Set<Stranger> comparedTo, long nowNanos) {
        Set<Stranger> largest = Collections.max(byOrigin.values(), Comparator.comparingInt(Set::size));
        return outnumbers(largest, comparedTo)
                ? largest.stream().min(Comparator.comparing(each -> each.progressAt(nowNanos)))
                : Optional.empty();
    }

    private static boolean outnumbers(Set<Stranger> many, Set<Stranger> few) {
        return many.size() > 2 * few.size();
    }

    /** Records whose turn it is in the connection's handshake. */
    void onWait(Channel channel, TlsWait wait) {
        Stranger stranger = all.get(channel);
        if (stranger != null) {
            long nowNanos = clock.nanoTime();
            stranger.waitedBeforeNanos = stranger.waitedNanos(nowNanos);
            stranger.sinceNanos = nowNanos;
            stranger.progress = switch (wait) {
                case FOR_HELLO -> Progress.NONE;
                case FOR_NODE -> Progress.WAITS_FOR_NODE;
                case FOR_CLIENT -> Progress.WAITS_FOR_CLIENT;
                case FOR_CLOSE -> Progress.STALLED;
            };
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
        Stranger stranger = all.remove(channel);
        if (stranger != null) {
            Set<Stranger> neighbors = byOrigin.get(stranger.origin);
            neighbors.remove(stranger);
            if (neighbors.isEmpty()) {
                byOrigin.remove(stranger.origin);
            }
        }
    }

    private void evict(Channel channel) {
        close(channel, "it had not authenticated, and a newer connection needed its place");
    }

    private void close(Channel channel, String reason) {
        log.warn("closed connection {} on the port for {}: {}", channel.remoteAddress(), rules.who(), reason);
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
