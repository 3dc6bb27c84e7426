package io.tenure.redis;

import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.socket.SocketChannel;
import io.tenure.forward.Forwarder;
import io.tenure.net.ClientServer;
import io.tenure.net.ClientServerLimits;
import io.tenure.net.Listener;
import io.tenure.net.SparseLog;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Limits;
import java.net.BindException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One listener for Redis clients, and what its connections share. Opened and closed by one thread, not the network's. */
public final class RedisPort {
    private static final Logger LOGGER = LoggerFactory.getLogger(RedisPort.class);

    /** For a DEL of very many keys. */
    private static final int COMMAND_BYTES_MIN = 8 << 20;

    private final RedisNode node;
    private final RedisLimits limits;
    private final boolean isCluster;
    private final Topology topology;
    private final Commands commands = new Commands();
    private final LoadedScripts scripts = new LoadedScripts();
    private final SparseLog sparseLog;
    private final long startNanos;
    private final Set<RedisConnection> connections = new LinkedHashSet<>();
    private final CompletableFuture<Void> drained = new CompletableFuture<>();
    private boolean isDraining;
    private long lastId;
    private long commandsRead;
    private Listener listener;

    /**
     * Makes one that does not listen yet.
     *
     * @param isCluster whether it speaks as a node of Redis Cluster, and so sends clients to the leader
     * @param advertised where clients find it
     */
    public RedisPort(RedisNode node, RedisLimits limits, boolean isCluster, HostPort advertised) {
        this.node = node;
        this.limits = limits;
        this.isCluster = isCluster;
        topology = new Topology(node, isCluster, advertised);
        sparseLog = new SparseLog(LOGGER, node.network().clock());
        startNanos = node.network().clock().nanoTime();
    }

    /**
     * Listens.
     *
     * @throws BindException whose message names host and port
     */
    public void open(HostPort bind) throws BindException {
        int openMax = limits.clients().connectionsMax() + ClientServerLimits.REFUSALS_MAX;
        listener =
                Listener.open(node.network(), bind, "Redis clients", openMax, new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        // Who pipes commands in and closes its side waits for the answers.
                        channel.config().setAllowHalfClosure(true);
                        accept(
                                channel,
                                channel.remoteAddress().getHostString() + ":"
                                        + channel.remoteAddress().getPort());
                    }
                });
    }

    void accept(Channel channel, String remoteAddress) {
        channel.config()
                .setRecvByteBufAllocator(ClientServer.readSizes())
                .setWriteBufferWaterMark(SocketOutput.WATER_MARK);
        Session session = new Session(this, ++lastId, remoteAddress);
        channel.pipeline().addLast(node.gateway().meter().traffic(), new RedisConnection(session));
    }

    /**
     * Begins no more commands, and closes each connection once it has its answers: a client sends again what was not answered,
     * and an INCR would count twice. Done when all are closed. Any thread.
     */
    public CompletableFuture<Void> drain() {
        node.network().loop().execute(() -> {
            isDraining = true;
            List.copyOf(connections).forEach(RedisConnection::finish);
            noteDrained();
        });
        return drained;
    }

    /** Stops listening and closes all connections, once. */
    public void close() {
        if (listener != null) {
            listener.close();
            listener = null;
        }
    }

    /** False if there are too many. */
    boolean admit(RedisConnection connection) {
        connections.add(connection);
        return connections.size() <= limits.clients().connectionsMax();
    }

    void onClosed(RedisConnection connection) {
        connections.remove(connection);
        noteDrained();
    }

    private void noteDrained() {
        if (isDraining && connections.isEmpty()) {
            drained.complete(null);
        }
    }

    long connectionsTaken() {
        return lastId;
    }

    void onCommandRead() {
        commandsRead++;
    }

    long commandsRead() {
        return commandsRead;
    }

    boolean isDraining() {
        return isDraining;
    }

    Stream<Session> sessions() {
        return connections.stream().map(RedisConnection::session);
    }

    RedisNode node() {
        return node;
    }

    Forwarder forwarder() {
        return node.forwarder();
    }

    Topology topology() {
        return topology;
    }

    Commands commands() {
        return commands;
    }

    LoadedScripts scripts() {
        return scripts;
    }

    boolean knowsLeader() {
        return node.status().get().leader() >= 0;
    }

    long unreadBytesMax() {
        return limits.clients().unreadBytesMax();
    }

    SparseLog sparseLog() {
        return sparseLog;
    }

    boolean isCluster() {
        return isCluster;
    }

    String mode() {
        return isCluster ? "cluster" : "standalone";
    }

    /** The listener that forwards takes writes on every node. */
    boolean isMaster() {
        return !isCluster || topology.leaderElsewhere() == null;
    }

    long uptimeSeconds() {
        return TimeUnit.NANOSECONDS.toSeconds(node.network().clock().nanoTime() - startNanos);
    }

    int timeoutMillis() {
        return limits.timeoutMillis();
    }

    int readOnlyStalenessMillis() {
        return limits.readOnlyStalenessMillis();
    }

    int valueBytesMax() {
        return limits.clients().valueBytesMax();
    }

    int commandBytesMax() {
        return Math.max(COMMAND_BYTES_MIN, Limits.clientFrameBytesMax(valueBytesMax()));
    }
}
