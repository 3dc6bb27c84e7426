package io.tenure.transport;

import io.netty.channel.EventLoop;
import io.tenure.protocol.Channels;
import io.tenure.protocol.Transport;
import io.tenure.stage.Clock;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * An event loop, and what the connections on it share.
 *
 * @param resolver runs what blocks, such as name lookups, away from the event loop
 * @param turns shares {@code loop} between clients and everything else
 * @param memory the budget for clients, which all event loops of a process share
 * @param traffic counts the bytes of client connections
 */
public record Network(
        EventLoop loop,
        Transport transport,
        Clock clock,
        Executor resolver,
        ClientTurns turns,
        ClientMemory memory,
        Traffic traffic) {
    /** Uses a running event loop. */
    public Network(EventLoop loop, Transport transport, Clock clock, Executor resolver, ClientMemory memory) {
        this(loop, transport, clock, resolver, new ClientTurns(loop, clock), memory, new Traffic());
    }

    /** Uses a running event loop, without a memory budget. */
    public Network(EventLoop loop, Transport transport, Clock clock, Executor resolver) {
        this(loop, transport, clock, resolver, new ClientMemory(Long.MAX_VALUE, clock));
    }

    /** Starts an event loop without a memory budget. */
    public static Network open(ThreadFactory threads, Clock clock, Executor resolver) {
        return open(threads, clock, resolver, new ClientMemory(Long.MAX_VALUE, clock));
    }

    /** Starts an event loop with the best transport that works on this machine. */
    public static Network open(ThreadFactory threads, Clock clock, Executor resolver, ClientMemory memory) {
        Transport transport = Transport.best();
        return new Network(transport.newGroup(1, threads).next(), transport, clock, resolver, memory);
    }

    public Channels channels() {
        return new Channels(loop, transport);
    }

    /** Creates a runner that gives a stage its turns on the event loop; {@code fatal} receives what a turn throws. */
    public NettyStageRunner newRunner(Consumer<Throwable> fatal) {
        return new NettyStageRunner(loop, clock, fatal);
    }

    /** Stops the event loop after its pending tasks, and waits for that. Do not call it on the event loop. */
    public void close() {
        loop.parent().shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
    }
}
