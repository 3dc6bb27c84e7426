package io.tenure.client.driver;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import io.tenure.protocol.Resolver;
import io.tenure.protocol.Transport;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** An event loop that several clients can share. It stops when the last of them closes. Thread-safe. */
public final class ClientThread {
    public static final String NAME = "tenure-client";

    /** A system property for load generators, which cannot afford an event loop for each background client. */
    public static final String SHARE_PROPERTY = "tenure.bench.shareClientThreads";

    private static final long END_SECONDS_MAX = 5;

    private final Transport transport;
    private final EventLoopGroup group;
    private final Set<Object> clients = new HashSet<>();
    private final Resolver resolver;
    private final ThreadPoolExecutor fileReader;
    private boolean hasEnded;

    public ClientThread(String name, boolean nativeTransport) {
        this(name, nativeTransport, Resolver.ofProcess(), new DefaultThreadFactory("tenure-files", true));
    }

    /** Uses this resolver, and reads credentials on a thread from this factory. */
    public ClientThread(String name, boolean nativeTransport, Resolver resolver, ThreadFactory fileThreads) {
        this.resolver = resolver;
        fileReader = new ThreadPoolExecutor(
                0,
                1,
                1,
                TimeUnit.MINUTES,
                new LinkedBlockingQueue<>(),
                fileThreads,
                new ThreadPoolExecutor.DiscardPolicy());
        transport = transportFor(nativeTransport);
        group = transport.newGroup(1, new DefaultThreadFactory(name, true));
    }

    private static Transport transportFor(boolean nativeTransport) {
        return nativeTransport ? Transport.bestForClients() : Transport.NIO;
    }

    /**
     * This thread if it has the requested transport, otherwise a new one. Throws an {@link IllegalStateException} if it
     * has ended.
     */
    public synchronized ClientThread withTransport(boolean nativeTransport) {
        refuseIfEnded();
        return transportFor(nativeTransport).channel().equals(transport.channel())
                ? this
                : new ClientThread(NAME, nativeTransport);
    }

    /** Returns a thread for the background client of one of this thread's clients. */
    public ClientThread forBackground(boolean nativeTransport) {
        return Boolean.getBoolean(SHARE_PROPERTY) ? this : new ClientThread(NAME + "-background", nativeTransport);
    }

    public Transport transport() {
        return transport;
    }

    /** Reads the credentials of all these clients. Starting a thread for each connection would stall the event loop. */
    public Executor fileReader() {
        return fileReader;
    }

    public Resolver resolver() {
        return resolver;
    }

    public EventLoop loop() {
        return group.next();
    }

    /** Registers another client, or throws an {@link IllegalStateException} if the thread has stopped. */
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
     * Unregisters a client, and waits for its last task, or for the thread to stop if no client remains. It does not
     * wait when called on the event loop.
     *
     * @return whether the task or the thread is known to have finished
     */
    public boolean leave(Object client, Future<?> lastTask) {
        boolean isLast = endsWithout(client);
        if (isLast) {
            fileReader.shutdownNow();
        }
        Future<?> over = isLast ? group.shutdownGracefully(0, END_SECONDS_MAX, TimeUnit.SECONDS) : lastTask;
        return !loop().inEventLoop() && over.awaitUninterruptibly(END_SECONDS_MAX, TimeUnit.SECONDS);
    }

    private synchronized boolean endsWithout(Object client) {
        clients.remove(client);
        hasEnded = clients.isEmpty();
        return hasEnded;
    }
}
