package io.tenure.transport.client;

import io.tenure.cluster.ClusterView;
import io.tenure.protocol.ClientLink;
import io.tenure.protocol.ClusterIdentity;
import io.tenure.protocol.Resolver;
import io.tenure.protocol.proto.ClientReply;
import io.tenure.protocol.proto.ConnectionPurpose;
import io.tenure.protocol.proto.HelloReply;
import io.tenure.transport.Network;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Checks that a member responds at an IP address, before a tunnel may carry a client's bytes there. The member list
 * alone proves nothing, because an operator or a stale DNS record can point it at any service. Confined to the network
 * thread.
 */
final class MemberProbe implements Tunnel.Check {
    /** How long a success counts, so that a crowd of tunnels needs only one handshake. */
    private static final long TRUSTED_NANOS = TimeUnit.SECONDS.toNanos(60);

    private static final int TARGETS_MAX = 256;

    private final Network network;
    private final ClusterView cluster;
    private final Supplier<ClusterIdentity> identity;
    private final Tunnel.Timeouts timeouts;
    private final Map<Tunnel.Target, Probe> probes = new HashMap<>();

    /** The handshakes with one target. The result is an objection, or the empty string. */
    private static final class Probe {
        final CompletableFuture<String> result = new CompletableFuture<>();
        final List<ClientLink> links = new ArrayList<>();
        long dialedAtNanos;
    }

    MemberProbe(Network network, ClusterView cluster, Supplier<ClusterIdentity> identity, Tunnel.Timeouts timeouts) {
        this.network = network;
        this.cluster = cluster;
        this.identity = identity;
        this.timeouts = timeouts;
    }

    @Override
    public CompletableFuture<String> objection(Tunnel.Target target, int connectMillis) {
        long now = network.clock().nanoTime();
        probes.values()
                .removeIf(each -> each.result.isDone()
                        && (now - each.dialedAtNanos > TRUSTED_NANOS || probes.size() > TARGETS_MAX));
        Probe probe = probes.computeIfAbsent(target, _ -> new Probe());
        // A slow handshake and a lost one look alike, so a further one runs beside it, after ever longer waits.
        long waitNanos = TimeUnit.MILLISECONDS.toNanos(timeouts.connectMillis()) * probe.links.size();
        if (!probe.result.isDone() && (probe.links.isEmpty() || now - probe.dialedAtNanos >= waitNanos)) {
            probe.dialedAtNanos = now;
            dial(target, probe, connectMillis);
        }
        return probe.result;
    }

    @Override
    public void onUnreachable(Tunnel.Target target) {
        probes.computeIfPresent(target, (_, probe) -> probe.result.isDone() ? null : probe);
    }

    /** Connects as the node's forwarder does, which works in every stage of security. */
    private void dial(Tunnel.Target target, Probe probe, int connectMillis) {
        ClientLink link = new ClientLink(
                0,
                new Events(target, probe),
                network.channels(),
                ConnectionPurpose.FORWARDING,
                connectMillis,
                timeouts.responseMillis());
        probe.links.add(link);
        link.open(new Resolver.Answer(List.of(target.address()), ""));
    }

    private String objectionTo(Tunnel.Target target, HelloReply hello) {
        if (!identity.get().matches(ClusterIdentity.of(hello))) {
            return "its address leads to another cluster";
        }
        return cluster.isClientAddressOf(hello.getNodeId(), target.member())
                ? ""
                : "its address leads to node " + hello.getNodeId();
    }

    private final class Events implements ClientLink.Listener {
        private final Tunnel.Target target;
        private final Probe probe;

        Events(Tunnel.Target target, Probe probe) {
            this.target = target;
            this.probe = probe;
        }

        @Override
        public void connected(int connection, HelloReply hello) {
            end(objectionTo(target, hello));
        }

        /** A member whose port is full still says who it is, and may have a place for an operator. */
        @Override
        public void refused(HelloReply reply) {
            if (!reply.getClusterId().isEmpty()) {
                end(objectionTo(target, reply));
            }
        }

        @Override
        public void disconnected(int connection, String reason) {
            end(reason);
        }

        @Override
        public void received(int connection, ClientReply reply) {}

        @Override
        public void readComplete() {}

        private void end(String objection) {
            probe.links.forEach(ClientLink::close);
            if (!objection.isEmpty()) {
                probes.remove(target, probe);
            }
            probe.result.complete(objection);
        }
    }
}
