package io.tenure.api.redis;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.tenure.api.redis.command.PortState;
import io.tenure.api.redis.command.Session;
import io.tenure.protocol.HostPort;
import io.tenure.stage.Wakeable;
import io.tenure.transport.Drain;
import io.tenure.transport.Listener;
import io.tenure.transport.Network;
import io.tenure.transport.PortRules;
import io.tenure.transport.RateLimitedLog;
import io.tenure.transport.client.ClientServer;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A listener for Redis clients. One thread opens and closes it, and that is not the network thread. */
public final class RedisPort {
    private static final Logger LOGGER = LoggerFactory.getLogger(RedisPort.class);

    private final PortState state;
    private final Network network;
    private final RateLimitedLog log;
    private final Drain drain = new Drain();
    private Listener listener;

    /** Creates a port that does not listen yet. */
    public RedisPort(PortState state) {
        this.state = state;
        network = state.node().network();
        log = new RateLimitedLog(LOGGER, network.clock());
    }

    /**
     * Starts listening.
     *
     * @throws BindException whose message names the host and port
     */
    public void open(HostPort bind) throws BindException {
        PortRules rules = ClientServer.portRules(
                        "Redis clients", state.clientLimits().connectionsMax())
                .withKind(PortRules.Kind.REDIS);
        listener = Listener.open(network, bind, rules, channel -> {
            // A client that pipes commands in closes its side and then waits for the replies.
            channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
            InetSocketAddress remote = (InetSocketAddress) channel.remoteAddress();
            accept(channel, remote.getHostString() + ":" + remote.getPort());
        });
    }

    /**
     * Lets other nodes hand scripts to this one, if it runs scripts. Call it on one port, before the client port opens.
     */
    public void acceptScriptsOfOtherNodes(Wakeable gatewayStage) {
        if (state.node().scripting().runners() != null) {
            state.node().gateway().runScriptsWith((caller, request, onReply) -> {
                Runnable done = drain.addWork();
                state.runForOtherNode(caller, request, reply -> {
                    onReply.accept(reply);
                    gatewayStage.wake();
                    done.run();
                });
            });
        }
    }

    void accept(Channel channel, String remoteAddress) {
        channel.config().setWriteBufferWaterMark(SocketOutput.WATER_MARK);
        Session session = new Session(state, ++state.connectionsTaken, remoteAddress);
        RedisConnection connection = new RedisConnection(session, log);
        channel.pipeline().addLast(network.traffic(), session.meter, connection);
        drain.add(channel, connection::finish);
    }

    /**
     * Starts no more commands, and closes each connection once it has its replies. Otherwise a client would send a
     * command again, and an INCR would count twice. The future completes when all connections are closed, and all
     * scripts that other nodes have handed over have their replies. Any thread.
     */
    public CompletableFuture<Void> drain() {
        network.loop().execute(() -> state.isDraining = true);
        return drain.begin(network.loop());
    }

    /** Stops listening and closes all connections. It may be called again. */
    public void close() {
        if (listener != null) {
            listener.close();
            listener = null;
        }
    }
}
