package io.tenure.server;

import io.tenure.api.etcd.EtcdMeter;
import io.tenure.api.etcd.EtcdPort;
import io.tenure.api.etcd.NodeBridge;
import io.tenure.api.etcd.service.EtcdService;
import io.tenure.api.etcd.service.MetricsPage;
import io.tenure.api.forward.Forwarder;
import io.tenure.config.Settings;
import io.tenure.config.SettingsSecurity;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.NamedNumbers;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.replica.Replica;
import io.tenure.server.metrics.NodeMetrics;
import io.tenure.transport.Network;
import java.net.BindException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The etcd port of one replica. It listens only once the replica has caught up with a leader, because etcd's clients
 * use every node that accepts their connection. Thread-safe, but no event loop may call it.
 */
final class EtcdListener {
    private static final Logger LOGGER = LoggerFactory.getLogger(EtcdListener.class);
    private static final String SETTING = "etcd.port";

    /**
     * The threads that the port uses.
     *
     * @param own its own event loop
     * @param opener opens it after the wait, which an event loop cannot do
     */
    record Threads(Network main, Network own, Executor opener) {}

    private final Settings settings;
    private final Threads threads;
    private final HostPort bind;
    private final HostPort own;
    private final NodeBridge bridge;
    private final EtcdService service;
    private final EtcdPort port;
    private final Consumer<Throwable> onFailure;
    private boolean isStopping;

    /** {@code peers} returns the address that another member has announced, or null. */
    EtcdListener(
            Settings settings,
            Threads threads,
            Replica replica,
            Forwarder forwarder,
            IntFunction<HostPort> peers,
            NodeMetrics metrics,
            Consumer<Throwable> onFailure) {
        this.settings = settings;
        this.threads = threads;
        this.onFailure = onFailure;
        bind = settings.etcd().bind().orElseThrow();
        own = Optional.ofNullable(settings.etcd().advertiseAddress())
                .orElseGet(() -> Listeners.advertised(settings, bind));
        NodeBridge.Parts parts = new NodeBridge.Parts(
                threads.main(),
                forwarder,
                replica.gateway(),
                replica.store(),
                replica.history().oldChanges(),
                replica.published()::status,
                member -> member == settings.nodeId() ? own : peers.apply(member));
        bridge = new NodeBridge(threads.own().loop(), parts, onFailure);
        service = new EtcdService(
                bridge,
                new MetricsPage(
                        settings.security()
                                .filter(SettingsSecurity::openMetrics)
                                .isPresent(),
                        () -> metrics.readForEtcdPort(replica, meter())));
        port = new EtcdPort(
                threads.own(),
                service,
                bridge.meter(),
                Listeners.clientLimits(settings, false).connectionsMax());
    }

    /**
     * Returns whether the port is free, so that a mistake fails the start, and peers hear of no address that another
     * program has.
     *
     * @throws io.tenure.config.SettingsException if it is not free and not optional
     */
    boolean probe() {
        try {
            port.probe(bind);
            return true;
        } catch (BindException e) {
            Listeners.refuseUnlessOptional(
                    settings, SETTING, bind, settings.etcd().optional(), e);
            return false;
        }
    }

    /** Returns the address for the other members' lists, or null if there is none that their clients could reach. */
    static HostPort announced(Settings settings) {
        HostPort chosen = settings.etcd().advertiseAddress();
        return settings.etcd()
                .bind()
                .map(bind -> chosen != null ? chosen : Listeners.announced(settings, bind))
                .orElse(null);
    }

    EtcdMeter meter() {
        return bridge.meter();
    }

    void addTo(NodeStatus.Builder status) {
        status.addNumbersBuilder()
                .setName(NamedNumbers.ETCD_PORT_OF + own.host())
                .setValue(own.port());
    }

    /** Call it once the forwarder runs. */
    void start() {
        LOGGER.info("will listen on {} ({}) once this node has caught up with a leader", bind, SETTING);
        Executor loop = threads.own().loop();
        loop.execute(() -> bridge.measure(service));
        loop.execute(() -> service.start(() -> threads.opener().execute(this::open)));
    }

    private synchronized void open() {
        try {
            if (!isStopping) {
                Listeners.openOptional(settings, SETTING, bind, settings.etcd().optional(), port::open);
            }
        } catch (RuntimeException e) {
            onFailure.accept(e);
        }
    }

    /** The future completes when all calls in flight have their responses, and Lock calls have deleted their keys. */
    synchronized CompletableFuture<Void> drain() {
        isStopping = true;
        CompletableFuture<Void> left = new CompletableFuture<>();
        return port.drain()
                .thenRunAsync(
                        () -> service.whenLockCallsHaveLeft(() -> left.complete(null)),
                        threads.own().loop())
                .thenCompose(_ -> left);
    }

    synchronized void close() {
        isStopping = true;
        port.close();
        bridge.close();
    }
}
