package io.tenure.bench.measure.stalls;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/** Connections that all start at the same moment and repeat their request, each on a thread of its own. */
final class SenderGroup {
    private static final long PAUSE_AFTER_REFUSAL_NANOS = 50_000_000;

    private final List<Thread> threads = new ArrayList<>();
    private final Set<RequestSender> open = ConcurrentHashMap.newKeySet();
    private final CountDownLatch started = new CountDownLatch(1);
    private final AtomicLong done = new AtomicLong();
    private final AtomicLong refused = new AtomicLong();
    private final AtomicReference<Exception> failure = new AtomicReference<>();
    private volatile boolean isStopping;

    /** Opens additional connections, which wait for {@link #start}. */
    void add(RequestSender.Source source, RequestSender.Ports node, int connections) throws IOException {
        for (int i = 0; i < connections; i++) {
            int number = i;
            RequestSender first = source.open(node, number);
            open.add(first);
            Thread thread = new Thread(() -> run(first, source, node, number), "caller-" + threads.size());
            thread.setDaemon(true);
            threads.add(thread);
            thread.start();
        }
    }

    void start() {
        started.countDown();
    }

    /** Returns the number of requests that succeeded. */
    long done() {
        return done.get();
    }

    /** Returns the number of requests that were refused, or whose connection the node closed. */
    long refused() {
        return refused.get();
    }

    private void run(RequestSender first, RequestSender.Source source, RequestSender.Ports node, int number) {
        try {
            started.await();
            for (RequestSender sender = first; !isStopping; sender = source.open(node, number)) {
                repeat(sender);
            }
        } catch (IOException | InterruptedException | RuntimeException e) {
            failure.compareAndSet(null, e);
        }
    }

    private void repeat(RequestSender sender) {
        open.add(sender);
        try (sender) {
            while (!isStopping) {
                if (sender.call()) {
                    done.incrementAndGet();
                } else {
                    onRefused();
                }
            }
        } catch (IOException e) {
            onRefused(); // A node closes the largest connections when its clients use too much memory.
        } finally {
            open.remove(sender);
        }
    }

    private void onRefused() {
        if (!isStopping) {
            refused.incrementAndGet();
            LockSupport.parkNanos(PAUSE_AFTER_REFUSAL_NANOS);
        }
    }

    /** Closes all connections, and waits for their threads. */
    void stop() throws IOException, InterruptedException {
        isStopping = true;
        start();
        for (RequestSender sender : open) {
            sender.close();
        }
        for (Thread thread : threads) {
            thread.join();
        }
        if (failure.get() != null) {
            throw new IOException("a connection failed: " + failure.get(), failure.get());
        }
    }
}
