package io.tenure.transport;

import io.netty.channel.Channel;
import io.tenure.protocol.ClientPort;
import io.tenure.protocol.proto.CallerLoad;
import io.tenure.transport.tls.NodeTls;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The connections and callers of one port. It keeps each caller that is connected, and a limited number of those that
 * have left. The port's thread changes it, and any thread may read it.
 */
public final class PortLoad {
    static final int DEPARTED_MAX = 1024;
    private static final Logger LOGGER = LoggerFactory.getLogger(PortLoad.class);
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final ClientPort port;
    private final int connectionsMax;
    private final Network network;
    private final Map<CallerCounts.Key, CallerCounts> callers = new ConcurrentHashMap<>();
    /** The callers without a connection, in the order in which they left. */
    private final Set<CallerCounts> departed = new LinkedHashSet<>();

    private final AtomicInteger connections = new AtomicInteger();
    private final AtomicInteger tunnels = new AtomicInteger();
    private final AtomicLong refusedTunnels = new AtomicLong();
    private long nextWarningNanos = Long.MIN_VALUE;

    PortLoad(ClientPort port, int connectionsMax, Network network) {
        this.port = port;
        this.connectionsMax = connectionsMax;
        this.network = network;
    }

    public ConnectionMeter newMeter() {
        return new ConnectionMeter(this);
    }

    public ClientPort port() {
        return port;
    }

    public int connections() {
        return connections.get();
    }

    /** Counts the outgoing socket of a tunnel, also as a connection, until it closes. */
    public void countTunnel(Channel outgoing) {
        tunnels.incrementAndGet();
        onOpened();
        outgoing.closeFuture().addListener(closed -> {
            tunnels.decrementAndGet();
            onClosed(null);
        });
    }

    public void countRefusedTunnel() {
        refusedTunnels.incrementAndGet();
    }

    public long refusedTunnels() {
        return refusedTunnels.get();
    }

    public int tunnels() {
        return tunnels.get();
    }

    /** The limit that applies now. With TLS, the memory that all ports share may end before the setting does. */
    public long connectionsMax() {
        return network.tls().isEmpty()
                ? connectionsMax
                : Math.min(connectionsMax, connections() + network.memory().reservableBytes() / NodeTls.ENGINE_BYTES);
    }

    long nowNanos() {
        return network.clock().nanoTime();
    }

    void onOpened() {
        if (ClientPort.isNearLimit(connections.incrementAndGet(), connectionsMax()) && nowNanos() >= nextWarningNanos) {
            nextWarningNanos = nowNanos() + WARNING_INTERVAL_NANOS;
            LOGGER.warn(
                    "the {} port has {} of at most {} connections; run 'kv clients' to see who holds them",
                    port.label(),
                    connections(),
                    connectionsMax());
        }
    }

    void onClosed(CallerCounts caller) {
        connections.decrementAndGet();
        leave(caller);
    }

    /** Moves a connection from one caller, which may be null, to another. */
    CallerCounts move(CallerCounts from, CallerCounts.Key to) {
        CallerCounts caller = callers.computeIfAbsent(to, CallerCounts::new);
        caller.connections++;
        departed.remove(caller);
        leave(from);
        return caller;
    }

    void leave(CallerCounts caller) {
        if (caller != null && --caller.connections == 0) {
            departed.add(caller);
        }
        if (departed.size() > DEPARTED_MAX) {
            CallerCounts oldest = departed.iterator().next();
            departed.remove(oldest);
            callers.remove(oldest.key);
        }
    }

    /** Returns the busiest callers, in no order. */
    List<CallerLoad.Builder> busiest(int countMax) {
        record Weighed(CallerCounts caller, double weight) {}
        long nowNanos = nowNanos();
        PriorityQueue<Weighed> busiest = new PriorityQueue<>(Comparator.comparingDouble(Weighed::weight));
        for (CallerCounts caller : callers.values()) {
            double weight = caller.weight(nowNanos);
            if (weight > (busiest.size() < countMax ? 0 : busiest.element().weight())) {
                busiest.add(new Weighed(caller, weight));
            }
            if (busiest.size() > countMax) {
                busiest.remove();
            }
        }
        return busiest.stream()
                .map(each -> each.caller().describe(nowNanos).setPort(port.label()))
                .toList();
    }
}
