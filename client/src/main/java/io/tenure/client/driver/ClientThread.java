package io.tenure.client.driver;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import io.tenure.protocol.Transport;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** The event loop of a client, and of those that were made of it. It ends with the last of them. Any thread. */
public final class ClientThread {
    public static final String NAME = "tenure-client";

    private static final long END_SECONDS_MAX = 5;

    private final Transport transport;
    private final EventLoopGroup group;
    private final Set<Object> clients = new HashSet<>();
    private boolean hasEnded;

    public ClientThread(String name, boolean nativeTransport) {
        transport = transportFor(nativeTransport);
        group = transport.newGroup(1, new DefaultThreadFactory(name, true));
    }

    private static Transport transportFor(boolean nativeTransport) {
        return nativeTransport ? Transport.best() : Transport.NIO;
    }

    /** This thread if it has the requested transport, otherwise a new one. Throws an {@link IllegalStateException} if it has ended. */
    public synchronized ClientThread withTransport(boolean nativeTransport) {
        refuseIfEnded();
        return transportFor(nativeTransport).channel().equals(transport.channel())
                ? this
                : new ClientThread(NAME, nativeTransport);
    }

    public Transport transport() {
        return transport;
    }

    public EventLoop loop() {
        return group.next();
    }

    /** For one client more; throws an {@link IllegalStateException} if it has ended. */
    public synchronized void join(Object client) {
        refuseIfEnded();
        clients.add(client);
    }

    private void refuseIfEnded() {
        if (hasEnded) {
            throw new IllegalStateException("the client was closed");
        }
    }

    /**
     * A client has given it its last task. Unless it calls itself, waits until that is done, or after the last client until it has ended.
     *
     * @return whether it is known to be so
     */
    public boolean leave(Object client, Future<?> lastTask) {
        Future<?> over =
                endsWithout(client) ? group.shutdownGracefully(0, END_SECONDS_MAX, TimeUnit.SECONDS) : lastTask;
        return !loop().inEventLoop() && over.awaitUninterruptibly(END_SECONDS_MAX, TimeUnit.SECONDS);
    }

    private synchronized boolean endsWithout(Object client) {
        clients.remove(client);
        hasEnded = clients.isEmpty();
        return hasEnded;
    }
}
