package io.tenure.peers;

import io.aeron.Publication;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.EgressListener;
import io.aeron.driver.MediaDriver;
import io.aeron.exceptions.TimeoutException;
import io.aeron.logbuffer.Header;
import java.io.Closeable;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One session of Aeron's client. Any thread may submit requests, but only its own thread calls Aeron. It implements
 * only interfaces of the JDK, because {@code bench.jar} has another version of Agrona, and so loads this jar apart.
 */
public final class AeronClient implements BiFunction<String, String, CompletableFuture<String>>, Closeable {
    private static final int CONNECT_ATTEMPTS_MAX = 24;
    private static final long CONNECT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long KEEP_ALIVE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int SENDS_PER_POLL_MAX = 64;

    private final MediaDriver driver;
    private final AeronCluster cluster;
    private final Thread thread;
    private final Queue<Request> waiting = new ConcurrentLinkedQueue<>();
    private volatile boolean isClosing;

    // Only the polling thread uses these fields.
    private final Map<Long, Request> sent = new HashMap<>();
    private long nextId;
    private long keepAliveAtNanos = System.nanoTime();

    /** The first eight bytes are reserved for the ID. */
    private record Request(UnsafeBuffer bytes, CompletableFuture<String> response) {}

    /** Waits until the cluster has a leader. The arguments are those of {@link AeronNode#main}. */
    public AeronClient(String buffers, String ports) {
        ClusterLayout layout = new ClusterLayout(buffers, ports);
        driver = MediaDriver.launch(layout.driver("client"));
        try {
            cluster = connect(layout);
        } catch (RuntimeException e) {
            driver.close();
            throw e;
        }
        thread = Thread.ofPlatform().daemon().name("aeron-client").start(this::poll);
    }

    private AeronCluster connect(ClusterLayout layout) {
        for (int attempt = 1; ; attempt++) {
            try {
                return AeronCluster.connect(new AeronCluster.Context()
                        .aeronDirectoryName(driver.aeronDirectoryName())
                        .ingressEndpoints(layout.ingressEndpoints())
                        .ingressChannel("aeron:udp?term-length=4m|mtu=8k")
                        .egressChannel(ClusterLayout.ANY_PORT)
                        .messageTimeoutNs(CONNECT_NANOS)
                        .egressListener(new Responses()));
            } catch (TimeoutException e) {
                if (attempt == CONNECT_ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }

    /** Sets a key, or gets it if {@code value} is null. The result is null for a SET and for an absent key. */
    @Override
    public CompletableFuture<String> apply(String key, String value) {
        byte[] encoded = value == null ? MapRequest.get(key) : MapRequest.set(key, value);
        Request request =
                new Request(new UnsafeBuffer(new byte[Long.BYTES + encoded.length]), new CompletableFuture<>());
        request.bytes.putBytes(Long.BYTES, encoded);
        waiting.add(request);
        return request.response;
    }

    private void poll() {
        IdleStrategy idle = new BackoffIdleStrategy();
        while (!isClosing) {
            int work = 0;
            while (work < SENDS_PER_POLL_MAX && send()) {
                work++;
            }
            work += cluster.pollEgress() + cluster.pollStateChanges();
            if (System.nanoTime() - keepAliveAtNanos >= 0 && cluster.sendKeepAlive()) {
                keepAliveAtNanos = System.nanoTime() + KEEP_ALIVE_NANOS;
            }
            idle.idle(work);
        }
    }

    private boolean send() {
        Request request = waiting.peek();
        if (request == null) {
            return false;
        }
        request.bytes.putLong(0, nextId);
        long result = cluster.offer(request.bytes, 0, request.bytes.capacity());
        if (result >= 0) {
            sent.put(nextId++, waiting.remove());
        } else if (result == Publication.CLOSED || result == Publication.MAX_POSITION_EXCEEDED) {
            waiting.remove().response.completeExceptionally(new IllegalStateException("the session has ended"));
        }
        return result >= 0;
    }

    private final class Responses implements EgressListener {
        @Override
        public void onMessage(long session, long time, DirectBuffer buffer, int offset, int length, Header header) {
            Request request = sent.remove(buffer.getLong(offset));
            if (request != null) {
                byte[] response = new byte[length - Long.BYTES];
                buffer.getBytes(offset + Long.BYTES, response);
                request.response.complete(MapRequest.value(response));
            }
        }

        /** Fails the requests in flight, because the new leader will not respond to them. */
        @Override
        public void onNewLeader(long session, long term, int leader, String ingressEndpoints) {
            IllegalStateException reason = new IllegalStateException("the leader has changed");
            sent.values().forEach(request -> request.response.completeExceptionally(reason));
            sent.clear();
        }
    }

    @Override
    public void close() {
        isClosing = true;
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        cluster.close();
        driver.close();
    }
}
