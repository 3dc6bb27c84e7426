package io.tenure.protocol;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** A name service that a test controls. Each name has the same answer. */
public final class FakeDns implements AutoCloseable {
    public final AtomicInteger lookups = new AtomicInteger();
    public final Resolver resolver = new Resolver(this::lookUp, this::start);

    private volatile List<String> addresses = List.of("127.0.0.1");
    private volatile CompletableFuture<Void> responds = CompletableFuture.completedFuture(null);
    private volatile boolean hasThreads = true;

    /** Sets the answer, and ends the lookups that hang. Without addresses, lookups fail. */
    public void answer(String... numeric) {
        addresses = List.of(numeric);
        responds.complete(null);
    }

    /** Makes lookups wait for the next {@link #answer}. */
    public void hang() {
        responds = new CompletableFuture<>();
    }

    public void allowThreads(boolean allows) {
        hasThreads = allows;
    }

    private void start(Runnable task) {
        if (!hasThreads) {
            throw new OutOfMemoryError("unable to create native thread");
        }
        lookups.incrementAndGet();
        new Thread(task).start();
    }

    private InetAddress[] lookUp(String host) throws UnknownHostException {
        responds.join();
        List<InetAddress> found = new ArrayList<>();
        for (String address : addresses) {
            found.add(InetAddress.getByAddress(
                    host, InetAddress.getByName(address).getAddress()));
        }
        if (found.isEmpty()) {
            throw new UnknownHostException(host);
        }
        return found.toArray(InetAddress[]::new);
    }

    @Override
    public void close() {
        answer();
    }
}
