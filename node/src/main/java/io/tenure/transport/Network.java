package io.tenure.transport;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.tenure.protocol.Channels;
import io.tenure.protocol.Resolver;
import io.tenure.protocol.Transport;
import io.tenure.protocol.proto.NodeStatus;
import io.tenure.protocol.proto.StatusRequest;
import io.tenure.protocol.tls.Dialer;
import io.tenure.stage.Clock;
import io.tenure.transport.tls.NodeTls;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * An event loop, and what the connections on it share.
 *
 * @param resolver looks up host names away from the event loop
 * @param turns shares {@code loop} between clients and everything else
 * @param memory the budget for clients, which all event loops of a process share
 * @param traffic counts the bytes of client connections
 * @param loads counts the connections and requests of each caller, on all event loops of a process
 * @param tls empty unless the node has the {@code security} setting
 * @param onConnected sets the options of each outgoing connection
 * @param ioThreads the threads that own the sockets of the client and Redis ports; empty if {@code loop} owns them
 */
public record Network(
        EventLoop loop,
        Transport transport,
        Clock clock,
        Resolver resolver,
        ClientTurns turns,
        ClientMemory memory,
        Traffic traffic,
        PortLoads loads,
        Optional<NodeTls> tls,
        Consumer<Channel> onConnected,
        Optional<IoThreads> ioThreads) {
    /** Uses a running event loop. */
    public Network(EventLoop loop, Transport transport, Clock clock, ClientMemory memory) {
        this(
                loop,
                transport,
                clock,
                Resolver.ofProcess(),
                new ClientTurns(loop, clock, memory::awaitsClosing),
                memory,
                new Traffic(),
                new PortLoads(),
                Optional.empty(),
                channel -> {},
                Optional.empty());
    }

    /** Uses a running event loop, without a memory budget. */
    public Network(EventLoop loop, Transport transport, Clock clock) {
        this(loop, transport, clock, new ClientMemory(Long.MAX_VALUE, clock));
    }

    /** Starts an event loop without a memory budget. */
    public static Network open(ThreadFactory threads, Clock clock) {
        return open(threads, clock, new ClientMemory(Long.MAX_VALUE, clock));
    }

    /** Starts an event loop with the best transport that works on this machine. */
    public static Network open(ThreadFactory threads, Clock clock, ClientMemory memory) {
        Transport transport = Transport.best();
        return new Network(transport.newGroup(1, threads).next(), transport, clock, memory);
    }

    /** The same event loop and budgets, for a node whose ports and outgoing connections use {@code nodeTls}. */
    public Network with(Optional<NodeTls> nodeTls) {
        return new Network(
                loop, transport, clock, resolver, turns, memory, traffic, loads, nodeTls, onConnected, ioThreads);
    }

    /** Returns the same network with another resolver. */
    public Network with(Resolver names) {
        return new Network(loop, transport, clock, names, turns, memory, traffic, loads, tls, onConnected, ioThreads);
    }

    /** Returns the same network, whose outgoing connections use this congestion control. */
    public Network with(CongestionControl algorithm) {
        return new Network(loop, transport, clock, resolver, turns, memory, traffic, loads, tls, algorithm, ioThreads);
    }

    /** Returns the same network, whose ports count their callers together with those of another event loop. */
    public Network with(PortLoads shared) {
        return new Network(
                loop, transport, clock, resolver, turns, memory, traffic, shared, tls, onConnected, ioThreads);
    }

    /** Returns the same network, whose client and Redis ports use these threads, if there are any. */
    public Network with(IoThreads threads) {
        Optional<IoThreads> used = threads.isEmpty() ? Optional.empty() : Optional.of(threads);
        return new Network(loop, transport, clock, resolver, turns, memory, traffic, loads, tls, onConnected, used);
    }

    /**
     * Returns an explanation if the node's certificate or its CA has expired, is not valid yet or is revoked. It is
     * empty without TLS. Any thread may call it.
     */
    public Optional<String> whyCertificateIsInvalid() {
        return tls.flatMap(NodeTls::whyCertificateIsInvalid);
    }

    public Channels channels() {
        return new Channels(loop, transport, tls.map(NodeTls::dialer).orElse(Dialer.PLAINTEXT), onConnected);
    }

    /** Creates a runner that gives a stage its turns on the event loop; {@code fatal} receives what a turn throws. */
    public NettyStageRunner newRunner(Consumer<Throwable> fatal) {
        return new NettyStageRunner(loop, clock, fatal);
    }

    /** Stops the event loop after its pending tasks, and waits for that. Do not call it on the event loop. */
    public void close() {
        loop.parent().shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
    }

    /** Adds the loads of the ports to a status, and the first certificate of their clients to expire. */
    public void addTo(StatusRequest request, NodeStatus.Builder status) {
        loads.addTo(request, status);
        tls.ifPresent(node -> node.clientCertificates().addTo(status));
    }
}
