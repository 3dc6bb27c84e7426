package io.tenure.transport.client;

import io.netty.util.concurrent.Future;
import io.tenure.cluster.ClusterView;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Resolver;
import io.tenure.protocol.proto.ConnectionPurpose;
import io.tenure.protocol.proto.Hello;
import io.tenure.transport.Network;
import io.tenure.transport.Strangers;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Decides which {@link Tunnel}s this node carries, and when each may connect. Confined to the network thread. */
final class Entrance {
    /**
     * How many tunnels to one member may still be logging in. They share this node's address with its forwarder, which
     * must always get in.
     */
    static final int LOGINS_MAX = Strangers.PER_ADDRESS_MAX / 2;

    private static final long MEMBER_CHECK_MILLIS = 500;

    final Tunnel.Timeouts timeouts;

    private final Network network;
    private final ClusterView cluster;
    private final int tunnelsMax;
    private final Tunnel.Check check;
    private final Map<String, Exit> exits = new HashMap<>();
    private int count;

    Entrance(Network network, ClusterView cluster, int tunnelsMax, Tunnel.Timeouts timeouts, Tunnel.Check check) {
        this.check = check;
        this.timeouts = timeouts;
        this.network = network;
        this.cluster = cluster;
        this.tunnelsMax = tunnelsMax;
    }

    /** A removed node no longer learns who the members and users are. */
    boolean isOpen() {
        return !cluster.isRemoved();
    }

    /** The tunnels that are open or waiting. */
    int count() {
        return count;
    }

    /** Returns why a client that has logged in gets no tunnel, or null. */
    String objection(Hello hello, ConnectionPurpose purpose) {
        if (!isOpen()) {
            return "a removed node carries no tunnels";
        }
        if (hello.getTunneled()) {
            return "a tunnel cannot carry another tunnel";
        }
        if (!cluster.hasClientAddress(hello.getTunnelTo())) {
            return "a tunnel can lead only to the client address of a member";
        }
        return count < tunnelsMax + ConnectionPlaces.reserve(purpose, tunnelsMax)
                ? null
                : "the node has reached its limit of " + tunnelsMax + " tunnels (limits.tunnelsMax)";
    }

    /** Takes a tunnel against which there is no {@link #objection}. */
    void admit(Tunnel tunnel, String address, ConnectionPurpose purpose) {
        exits.computeIfAbsent(address, Exit::new).add(tunnel, purpose == ConnectionPurpose.ADMINISTRATION);
    }

    /** The tunnels to one member. Each member has its own queue, so that a dead one delays no tunnel to another. */
    private final class Exit {
        private final String address;
        private final Future<?> memberCheck;
        private final Set<Tunnel> all = new HashSet<>();
        private final Set<Tunnel> waiting = new LinkedHashSet<>();
        private int logins;

        Exit(String address) {
            this.address = address;
            memberCheck = network.loop()
                    .scheduleWithFixedDelay(
                            this::checkMember, MEMBER_CHECK_MILLIS, MEMBER_CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }

        void add(Tunnel tunnel, boolean isOperator) {
            count++;
            all.add(tunnel);
            if (logins < LOGINS_MAX + (isOperator ? ClientServerLimits.RESERVE : 0)) {
                start(tunnel);
            } else {
                waiting.add(tunnel);
            }
            tunnel.client().closeFuture().addListener(closed -> {
                count--;
                all.remove(tunnel);
                waiting.remove(tunnel);
            });
        }

        private void start(Tunnel tunnel) {
            logins++;
            waiting.remove(tunnel);
            connect(tunnel).addListener(loginIsOver -> {
                if (--logins < LOGINS_MAX && !waiting.isEmpty()) {
                    start(waiting.iterator().next());
                }
            });
        }

        private Future<Void> connect(Tunnel tunnel) {
            HostPort member = HostPort.parse(address);
            if (member.equals(cluster.clientAddresses().get(cluster.nodeId()))) {
                // A balancer has chosen the member itself. Behind NAT, it may not reach its own advertised address.
                Resolver.Answer own = new Resolver.Answer(
                        List.of((InetSocketAddress) tunnel.client().localAddress()), "");
                return tunnel.connect(address, CompletableFuture.completedFuture(own), Tunnel.Check.NONE);
            }
            return tunnel.connect(address, network.resolver().resolve(member, network.loop()), check);
        }

        private void checkMember() {
            if (all.isEmpty()) {
                exits.remove(address);
                memberCheck.cancel(false);
            } else if (!isOpen() || !cluster.hasClientAddress(address)) {
                waiting.clear();
                all.forEach(tunnel -> network.turns().runLater(tunnel::close));
            }
        }
    }
}
