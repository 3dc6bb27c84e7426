package io.tenure.api.redis;

import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.socket.SocketChannel;
import io.tenure.api.forward.Forwarder;
import io.tenure.api.redis.command.Commands;
import io.tenure.api.redis.command.LoadedScripts;
import io.tenure.api.redis.command.RedisLimits;
import io.tenure.api.redis.command.RedisNode;
import io.tenure.api.redis.command.Session;
import io.tenure.api.redis.command.Topology;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Limits;
import io.tenure.transport.Listener;
import io.tenure.transport.RateLimitedLog;
import io.tenure.transport.client.ClientServer;
import io.tenure.transport.client.ClientServerLimits;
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
    private final RateLimitedLog sparseLog;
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
        sparseLog = new RateLimitedLog(LOGGER, node.network().clock());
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

    public long connectionsTaken() {
        return lastId;
    }

    void onCommandRead() {
        commandsRead++;
    }

    public long commandsRead() {
        return commandsRead;
    }

    public boolean isDraining() {
        return isDraining;
    }

    public Stream<Session> sessions() {
        return connections.stream().map(RedisConnection::session);
    }

    public RedisNode node() {
        return node;
    }

    public Forwarder forwarder() {
        return node.forwarder();
    }

    public Topology topology() {
        return topology;
    }

    Commands commands() {
        return commands;
    }

    public LoadedScripts scripts() {
        return scripts;
    }

    public boolean knowsLeader() {
        return node.status().get().leader() >= 0;
    }

    long unreadBytesMax() {
        return limits.clients().unreadBytesMax();
    }

    RateLimitedLog sparseLog() {
        return sparseLog;
    }

    public boolean isCluster() {
        return isCluster;
    }

    public String mode() {
        return isCluster ? "cluster" : "standalone";
    }

    /** The listener that forwards takes writes on every node. */
    public boolean isMaster() {
        return !isCluster || topology.leaderElsewhere() == null;
    }

    public long uptimeSeconds() {
        return TimeUnit.NANOSECONDS.toSeconds(node.network().clock().nanoTime() - startNanos);
    }

    public int timeoutMillis() {
        return limits.timeoutMillis();
    }

    public int readOnlyStalenessMillis() {
        return limits.readOnlyStalenessMillis();
    }

    public int valueBytesMax() {
        return limits.clients().valueBytesMax();
    }

    public int commandBytesMax() {
        return Math.max(COMMAND_BYTES_MIN, Limits.clientFrameBytesMax(valueBytesMax()));
    }
}
