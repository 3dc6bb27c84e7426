package io.tenure.api.redis.command;

import io.tenure.api.forward.CatchUp;
import io.tenure.api.redis.script.LoadedScripts;
import io.tenure.api.redis.script.ScriptCommands;
import io.tenure.api.redis.script.ScriptRunners;
import io.tenure.protocol.ClientPort;
import io.tenure.protocol.HostPort;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.ScriptReply;
import io.tenure.protocol.proto.ScriptRequest;
import io.tenure.security.Caller;
import io.tenure.transport.PortLoad;
import io.tenure.transport.client.ClientServerLimits;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** What the connections of one Redis port share. Confined to the network thread. */
public final class PortState {
    /** The size limit of a command is at least this, to allow a DEL of very many keys. */
    private static final int COMMAND_BYTES_MIN = 8 << 20;

    final Set<Session> sessions = new LinkedHashSet<>();
    final PortLoad load;
    public long connectionsTaken;
    public long commandsRead;
    public boolean isDraining;

    private final RedisNode node;
    private final RedisLimits limits;
    private final boolean isCluster;
    private final Topology topology;
    private final Commands commands = new Commands();
    private final CatchUp catchUp;
    private final long startNanos;

    /**
     * Creates the state of a port.
     *
     * @param isCluster whether the port acts as a node of Redis Cluster, and so redirects clients to the leader
     * @param advertised where clients find it
     */
    public PortState(RedisNode node, RedisLimits limits, boolean isCluster, HostPort advertised) {
        this.node = node;
        this.limits = limits;
        this.isCluster = isCluster;
        load = node.network()
                .loads()
                .add(
                        isCluster ? ClientPort.REDIS_CLUSTER : ClientPort.REDIS,
                        limits.clients().connectionsMax(),
                        node.network());
        topology = new Topology(node, isCluster, advertised);
        catchUp = new CatchUp(node.network(), node.gateway());
        startNanos = node.network().clock().nanoTime();
    }

    /** Adds a connection, and returns false if there are too many. */
    public boolean admit(Session session) {
        sessions.add(session);
        return sessions.size() <= limits.clients().connectionsMax();
    }

    CatchUp catchUp() {
        return catchUp;
    }

    public ClientServerLimits clientLimits() {
        return limits.clients();
    }

    public RedisNode node() {
        return node;
    }

    public Topology topology() {
        return topology;
    }

    public Commands commands() {
        return commands;
    }

    public LoadedScripts scripts() {
        return node.scripting().loaded();
    }

    /** Returns null if Lua scripts are turned off. */
    ScriptRunners scriptRunners() {
        return node.scripting().runners();
    }

    /** Runs a script that another node has handed over. */
    public void runForOtherNode(Caller caller, ScriptRequest request, Consumer<ScriptReply> onReply) {
        node.scripting()
                .runners()
                .of(caller)
                .runForOtherNode(caller, request, scriptCommands(new AbsentKeys()), onReply);
    }

    /** The commands that scripts call. They report the keys that they find to {@code watched}. */
    ScriptCommands.Factory scriptCommands(AbsentKeys watched) {
        return (caller, script) -> new ScriptCalls(this, caller, script, watched);
    }

    public boolean knowsLeader() {
        return node.cluster().status().get().leader() >= 0;
    }

    public boolean isCluster() {
        return isCluster;
    }

    public String mode() {
        return isCluster ? "cluster" : "standalone";
    }

    /**
     * Returns whether this node presents itself as the master. On the forwarding port every node does, because each
     * accepts writes.
     */
    public boolean isMaster() {
        return !isCluster || topology.leaderElsewhere() == null;
    }

    public long uptimeSeconds() {
        return TimeUnit.NANOSECONDS.toSeconds(node.network().clock().nanoTime() - startNanos);
    }

    public int timeoutMillis() {
        return limits.timeoutMillis().getAsInt();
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
