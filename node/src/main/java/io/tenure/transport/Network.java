package io.tenure.transport;

import io.netty.channel.EventLoop;
import io.tenure.protocol.Transport;
import io.tenure.stage.Clock;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * What all of a node's network stands on.
 *
 * @param loop the one event loop for servers, links and gateway
 * @param transport of {@code loop}
 * @param resolver does what blocks, as to look up host names or to let go of large files: never the event loop
 * @param turns shares {@code loop} between clients and everything else
 * @param memory the budget for clients, which all event loops of a process share
 */
public record Network(
        EventLoop loop, Transport transport, Clock clock, Executor resolver, ClientTurns turns, ClientMemory memory) {
    /** Creates a network whose connections have only their own memory limits. */
    public Network(EventLoop loop, Transport transport, Clock clock, Executor resolver) {
        this(loop, transport, clock, resolver, new ClientTurns(loop, clock), new ClientMemory(Long.MAX_VALUE, clock));
    }

    /** Starts an event loop whose connections have only their own memory limits. */
    public static Network open(ThreadFactory threads, Clock clock, Executor resolver) {
        return open(threads, clock, resolver, new ClientMemory(Long.MAX_VALUE, clock));
    }

    /** Starts the event loop, on a thread of {@code threads}, with the best transport that works here. */
    public static Network open(ThreadFactory threads, Clock clock, Executor resolver, ClientMemory memory) {
        Transport transport = Transport.best();
        EventLoop loop = transport.newGroup(1, threads).next();
        return new Network(loop, transport, clock, resolver, new ClientTurns(loop, clock), memory);
    }

    /** A runner that gives a stage its turns on the event loop; {@code fatal} gets what a turn throws. */
    public NettyStageRunner newRunner(Consumer<Throwable> fatal) {
        return new NettyStageRunner(loop, clock, fatal);
    }

    /** Ends the event loop, after what it has been given, and waits for that; not to be called on it. */
    public void close() {
        loop.parent().shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
    }
}
