package io.tenure.server;

import static io.tenure.config.RequiredSecurity.isLoopback;

import io.tenure.api.etcd.EtcdMeter;
import io.tenure.api.forward.Forwarder;
import io.tenure.api.redis.RedisPort;
import io.tenure.api.redis.command.PortState;
import io.tenure.api.redis.command.RedisLimits;
import io.tenure.api.redis.command.RedisNode;
import io.tenure.api.redis.keys.Databases;
import io.tenure.api.redis.pubsub.Broker;
import io.tenure.api.redis.pubsub.ClusterPubSub;
import io.tenure.api.redis.script.LoadedScripts;
import io.tenure.api.redis.script.ScriptCluster;
import io.tenure.api.redis.script.ScriptLimits;
import io.tenure.api.redis.script.ScriptRunner;
import io.tenure.api.redis.script.ScriptRunners;
import io.tenure.api.redis.script.lua.LuaEngine;
import io.tenure.cluster.KnownPeers;
import io.tenure.cluster.Membership;
import io.tenure.cluster.NodeIdentity;
import io.tenure.cluster.PeerInbox;
import io.tenure.cluster.PeerSender;
import io.tenure.cluster.PortAddresses;
import io.tenure.config.Settings;
import io.tenure.config.SettingsRedis;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.proto.RedisDatabase;
import io.tenure.raft.Input;
import io.tenure.replica.Replica;
import io.tenure.server.metrics.NodeMetrics;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.format.EtcdAddressFile;
import io.tenure.storage.format.StorageException;
import io.tenure.transport.IoThreads;
import io.tenure.transport.Network;
import io.tenure.transport.client.ClientServer;
import io.tenure.transport.client.ClientServerLimits;
import io.tenure.transport.peer.PeerLinkLimits;
import io.tenure.transport.peer.PeerLinks;
import io.tenure.transport.peer.PeerServer;
import java.net.BindException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The peer, client, Redis and etcd ports through which a process serves one replica. One thread opens and closes them.
 */
final class Listeners {
    private static final Logger LOGGER = LoggerFactory.getLogger(Listeners.class);

    /** How long a shutdown waits for Redis and etcd replies to be sent, out of its total of ten seconds. */
    private static final int DRAIN_MILLIS_MAX = 3_000;

    private static final int MESSAGES_DRAIN_MILLIS_MAX = 500;

    /** Something that can listen on an address. */
    @FunctionalInterface
    interface Port {
        void open(HostPort address) throws BindException;
    }

    private final Settings settings;
    private final Network network;
    private final ProcessResources process;
    private final NodeMetrics metrics;
    private final Consumer<Throwable> onFailure;
    private final List<RedisPort> redisPorts = new ArrayList<>();
    private PeerLinks links;
    private PeerServer peers;
    private ClusterPubSub pubSub;
    private IoThreads ioThreads;

    /** Null unless the node has an etcd port. */
    private EtcdListener etcd;

    private EtcdAddresses etcdAddresses;

    /** Null unless the node compresses what it sends to other regions. */
    private ExecutorService compressor;

    /** Empty unless the node runs scripts. */
    private final List<LuaEngine> luaEngines = new ArrayList<>();

    /** The client port's server, or null until it listens. Any thread may read it. */
    private volatile ClientServer clients;

    /** {@code onFailure} is called on any thread if an I/O thread fails, or a peer shows that this node must stop. */
    Listeners(
            Settings settings,
            Network network,
            ProcessResources process,
            NodeMetrics metrics,
            Consumer<Throwable> onFailure) {
        this.metrics = metrics;
        this.process = process;
        this.onFailure = onFailure;
        this.settings = settings;
        this.network = network;
    }

    /** The {@code Dependencies.Links} of a real node. Nothing connects or listens yet. */
    PeerSender createLinks(NodeIdentity self, KnownPeers known, PeerInbox inbox, Consumer<Input> linkEvents) {
        Membership membership = new Membership(
                self,
                settings.addresses(Settings.Member::peer),
                known,
                settings.memberIds(),
                settings.source().fileName());
        membership.onLostData(() -> onFailure.accept(new StorageException("Other nodes know node " + self.nodeId()
                + " as a member of a larger cluster, but " + settings.nodeFolder()
                + " has none of that cluster's data. This node has stopped,"
                + " because it must not serve as a separate cluster. To recover: mount the right disk. If the data is lost, move that directory"
                + " away and replace the member, as docs/members.md#replace-a-machine describes. Keep that directory if"
                + " this node has accepted writes since it started empty, because no other node has them")));
        PeerLinkLimits limits = PeerLinkLimits.of(settings.limits().peerQueueBytesMax());
        if (settings.links().compress() && compressor == null) {
            compressor = ProcessResources.prestarted(1, "tenure-compress");
        }
        if (etcdAddresses == null) {
            etcdAddresses =
                    new EtcdAddresses(new EtcdAddressFile(new FileDisk(), settings.nodeFolder()), process.background);
        }
        links = new PeerLinks(
                network,
                membership,
                limits,
                new SplittableRandom(),
                Optional.ofNullable(compressor),
                linkEvents.andThen(this::onLinkEvent));
        peers = new PeerServer(network, membership, inbox, links::reconnectNow);
        peers.deliverTo(links);
        return links;
    }

    private void onLinkEvent(Input event) {
        if (event instanceof Input.LinkUp up) {
            etcdAddresses.onAnnounced(up.peer(), links.portAddresses(up.peer()).etcd());
        }
    }

    /** Opens all ports, or throws a {@code SettingsException} that names the one that failed. */
    void open(Replica replica, Forwarder forwarder) {
        ClientServerLimits limits = clientLimits(settings, true);
        ioThreads = new IoThreads(network, settings.ioThreads(), task -> new Thread(task, "tenure-io"), onFailure);
        SettingsRedis redis = settings.redis();
        RedisLimits redisLimits = new RedisLimits(limits, redisTimeoutMillis(replica), redis.readOnlyStalenessMillis());
        Databases databases = new Databases(redis.databases());
        Broker broker = newBroker(replica, databases);
        pubSub = new ClusterPubSub(
                network,
                replica.cluster(),
                replica.published(),
                broker,
                links.publications()::sendNote,
                replica.gatewayStage().wakeup());
        pubSub.serve(replica.gateway());
        links.publications().deliverTo(pubSub);
        RedisNode node = new RedisNode(
                network.with(ioThreads),
                replica.gateway(),
                replica.access(),
                forwarder,
                databases,
                new RedisNode.Cluster(replica.cluster(), replica.published()::status, links::portAddresses),
                new RedisNode.Store(replica.store(), replica.store()::keyCount, replica.store()::expiringKeyCount),
                new RedisNode.PubSub(broker, pubSub),
                new RedisNode.Scripting(
                        new LoadedScripts(),
                        redis.scripts()
                                        && (redis.bind().isPresent()
                                                || redis.clusterBind().isPresent())
                                ? newScriptRunners(replica, ScriptCluster.of(forwarder, replica.gateway()), limits)
                                : null));
        peers.announce(new PortAddresses(
                redis.bind()
                        .map(bind -> openRedis(node, redisLimits, false, bind))
                        .orElse(null),
                redis.clusterBind()
                        .map(bind -> openRedis(node, redisLimits, true, bind))
                        .orElse(null),
                settings.etcd().isOn() ? prepareEtcd(replica, forwarder) : null));
        if (!redisPorts.isEmpty()) {
            redisPorts.get(0).acceptScriptsOfOtherNodes(replica.gatewayStage().wakeup());
        }
        openPeerPort();
        ClientServer server = new ClientServer(network.with(ioThreads), replica.identity(), replica.gateway(), limits);
        server.addToStatus(status -> {
            etcdAddresses.addTo(status);
            if (etcd != null) {
                etcd.addTo(status);
            }
        });
        server.announceAddress(replica.cluster());
        server.carryTunnels(replica.cluster(), settings.limits().tunnelsMax());
        server.announce(databases.all().stream()
                .map(database -> RedisDatabase.newBuilder()
                        .setNumber(database.number())
                        .setPrefixBytes(database.prefix())
                        .build())
                .toList());
        openRequired(settings, settings.clientBind(), "client port", server::open);
        clients = server;
    }

    /** Returns the address to announce, or null. */
    private HostPort prepareEtcd(Replica replica, Forwarder forwarder) {
        EtcdListener listener = new EtcdListener(
                settings,
                new EtcdListener.Threads(network, process.etcdNetwork().with(network.tls()), process.background),
                replica,
                forwarder,
                etcdAddresses::of,
                metrics,
                onFailure);
        etcd = listener.probe() ? listener : null;
        return etcd == null ? null : EtcdListener.announced(settings);
    }

    Optional<EtcdMeter> etcdMeter() {
        return Optional.ofNullable(etcd).map(EtcdListener::meter);
    }

    /** Has the etcd port, if any, open once the replica has caught up. Call it when all stages run. */
    void startEtcd() {
        if (etcd != null) {
            etcd.start();
        }
    }

    private Broker newBroker(Replica replica, Databases databases) {
        return new Broker(new Broker.Node(
                network,
                databases,
                () -> replica.access().users().version(),
                replica.store()::appliedIndex,
                settings.redis().keyspaceNotifications() ? Broker.changesFrom(replica.gateway()) : null));
    }

    private ScriptRunners newScriptRunners(Replica replica, ScriptCluster cluster, ClientServerLimits limits) {
        Runnable checkMemory = () -> ScriptWarnings.ofSecondWorker(settings, ScriptWarnings::outsideHeapBytes)
                .ifPresent(LOGGER::warn);
        return new ScriptRunners(
                replica.access(),
                newScriptRunner(replica, cluster, limits, () -> {}),
                newScriptRunner(replica, cluster, limits, checkMemory));
    }

    private ScriptRunner newScriptRunner(
            Replica replica, ScriptCluster cluster, ClientServerLimits limits, Runnable onFirstUse) {
        SettingsRedis redis = settings.redis();
        LuaEngine lua = new LuaEngine(
                redis.scriptMillisMax(),
                redis.scriptMemoryBytesMax(),
                List.of(System.getProperty("java.io.tmpdir"), settings.nodeFolder()),
                onFirstUse);
        luaEngines.add(lua);
        return new ScriptRunner(new ScriptRunner.Node(
                network,
                cluster,
                replica.access(),
                new ScriptLimits(limits.keyBytesMax(), limits.valueBytesMax(), redisTimeoutMillis(replica)),
                lua,
                lua.scriptThread()));
    }

    private IntSupplier redisTimeoutMillis(Replica replica) {
        return () -> settings.redis().timeoutMillis().get(replica.published().hasGeoTiming());
    }

    /** The stage that orders published messages. Call it after {@link #open}. */
    Replica.Part pubSubStage() {
        return new Replica.Part(pubSub, pubSub.wakeup());
    }

    void openPeerPort() {
        openRequired(settings, settings.peerBind(), "peer port", peers::open);
    }

    void connectToPeers() {
        links.open();
    }

    /** The port for clients, or the configured one while it is closed. */
    int clientPort() {
        ClientServer server = clients;
        return server == null ? settings.clientBind().port() : server.address().getPort();
    }

    String describe() {
        return "clients " + clients.address() + ", peers " + peers.address();
    }

    /** Returns the address to announce: null if the port is closed, or if other machines could not reach it. */
    private HostPort openRedis(RedisNode node, RedisLimits limits, boolean isCluster, HostPort bind) {
        RedisPort port = new RedisPort(new PortState(node, limits, isCluster, advertised(settings, bind)));
        String key = isCluster ? "redis.clusterPort" : "redis.port";
        if (!openOptional(settings, key, bind, settings.redis().optional(), port::open)) {
            return null;
        }
        redisPorts.add(port);
        return announced(settings, bind);
    }

    /** Returns the address that a listener gives its own clients. */
    static HostPort advertised(Settings settings, HostPort bind) {
        InetAddress host = bind.resolve().getAddress();
        return host != null && host.isAnyLocalAddress()
                ? new HostPort(settings.self().client().host(), bind.port())
                : bind;
    }

    /** Returns the address that other members give their clients, or null if other machines could not reach it. */
    static HostPort announced(Settings settings, HostPort bind) {
        return isLoopback(bind) && !isLoopback(settings.self().client()) ? null : advertised(settings, bind);
    }

    /** Waits until the Redis commands and etcd calls in flight have their replies and their connections are closed. */
    void drain() {
        CompletableFuture<Void> messagesSent = new CompletableFuture<>();
        ScheduledExecutorService loop = network.loop();
        loop.execute(() -> awaitMessages(messagesSent, MESSAGES_DRAIN_MILLIS_MAX));
        CompletableFuture<Void> callsEnded = etcd == null ? CompletableFuture.completedFuture(null) : etcd.drain();
        CompletableFuture<?>[] drained = Stream.concat(
                        redisPorts.stream().map(RedisPort::drain), Stream.of(messagesSent, callsEnded))
                .toArray(CompletableFuture<?>[]::new);
        try {
            CompletableFuture.allOf(drained).get(DRAIN_MILLIS_MAX, TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            LOGGER.warn(
                    "some Redis or etcd clients did not receive their replies within {} ms; stopping anyway",
                    DRAIN_MILLIS_MAX);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Waits until this former leader has sent its last pub/sub messages and announced the end of its term. Otherwise
     * the other nodes would disconnect their subscribers.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // The task throws nothing.
    private void awaitMessages(CompletableFuture<Void> sent, int leftMillis) {
        if (leftMillis == 0 || (pubSub.isIdle() && links.publications().isDrained())) {
            sent.complete(null);
        } else {
            ScheduledExecutorService loop = network.loop();
            loop.schedule(() -> awaitMessages(sent, leftMillis - 1), 1, TimeUnit.MILLISECONDS);
        }
    }

    void close() {
        if (etcd != null) {
            etcd.close();
        }
        if (etcdAddresses != null) {
            etcdAddresses.close();
        }
        redisPorts.forEach(RedisPort::close);
        luaEngines.forEach(LuaEngine::close);
        if (clients != null) {
            clients.close();
        }
        if (ioThreads != null) {
            ioThreads.close();
        }
        if (peers != null) {
            peers.close();
            links.close().join();
        }
        if (compressor != null) {
            compressor.shutdown();
        }
    }

    /** The limits of each port for clients, whatever its protocol. */
    static ClientServerLimits clientLimits(Settings settings, boolean warns) {
        return ClientServerLimits.of(
                FileDescriptors.connectionsMax(settings, warns),
                settings.limits().valueBytesMax());
    }

    static void openRequired(Settings settings, HostPort address, String name, Port port) {
        try {
            port.open(address);
        } catch (BindException e) {
            throw AbsentAddressException.refine(settings.notBound(address, e.getMessage()), address);
        }
        warnIfUnprotected(settings, address, name);
    }

    /**
     * Opens a Redis, HTTP or etcd port, and returns whether it listens.
     *
     * @param key the setting that names the port
     * @throws io.tenure.config.SettingsException if it cannot listen and is not optional
     */
    static boolean openOptional(Settings settings, String key, HostPort address, boolean isOptional, Port port) {
        try {
            port.open(address);
        } catch (BindException e) {
            refuseUnlessOptional(settings, key, address, isOptional, e);
            return false;
        }
        if (!warnIfUnprotected(settings, address, key)) {
            LOGGER.info("listens on {} ({})", address, key);
        }
        return true;
    }

    static void refuseUnlessOptional(
            Settings settings, String key, HostPort address, boolean isOptional, BindException cause) {
        if (!isOptional) {
            throw AbsentAddressException.refine(
                    settings.source()
                            .refuse(
                                    key,
                                    address.toString(),
                                    cause.getMessage(),
                                    "an address of this machine and a free port"),
                    address);
        }
        LOGGER.warn("{}; this node runs without that listener ({})", cause.getMessage(), key);
    }

    /** Warns if the port is exposed while the cluster moves to TLS, and returns whether it did. */
    private static boolean warnIfUnprotected(Settings settings, HostPort address, String port) {
        boolean acceptsPlaintext = settings.security()
                .filter(security -> security.stage().acceptsPlaintext())
                .isPresent();
        if (!acceptsPlaintext || isLoopback(address)) {
            return false;
        }
        LOGGER.warn(
                "listens on {} ({}) without passwords or TLS: anyone who can reach this port can read, write and delete every key."
                        + " This ends with security.stage: require",
                address,
                port);
        return true;
    }
}
