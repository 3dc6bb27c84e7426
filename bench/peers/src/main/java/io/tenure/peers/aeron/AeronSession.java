package io.tenure.peers.aeron;

import io.aeron.Aeron;
import io.aeron.Publication;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.EgressListener;
import io.aeron.exceptions.AeronException;
import io.aeron.logbuffer.Header;
import io.tenure.bench.harness.load.Target;
import io.tenure.peers.ClusterLayout;
import io.tenure.peers.MapRequest;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One session of Aeron's client. Any thread may submit requests, but only the thread of {@link AeronClient} calls
 * Aeron.
 */
final class AeronSession implements Target, EgressListener {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long CONNECT_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long KEEP_ALIVE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int SENDS_PER_POLL_MAX = 64;

    private final ClusterLayout layout;
    private final boolean sharesIngress;
    private final Aeron aeron;
    private final ConcurrentLinkedQueue<Request> waiting = new ConcurrentLinkedQueue<>();
    private volatile boolean closing;
    private volatile int leader = -1;

    /** Only the polling thread uses this field and those below. */
    private final Map<Long, Request> sent = new HashMap<>();

    private AeronCluster cluster;
    private Request next;
    private boolean hasEnded;
    private long lastId;
    private long keepAliveAtNanos;

    /** A pending request. The first eight bytes are reserved for its ID. */
    private record Request(UnsafeBuffer bytes, CompletableFuture<byte[]> response, long deadlineNanos) {}

    AeronSession(ClusterLayout layout, Aeron aeron, boolean sharesIngress) {
        this.layout = layout;
        this.sharesIngress = sharesIngress;
        this.aeron = aeron;
    }

    @Override
    public CompletableFuture<?> set(String key, String value) {
        return submit(MapRequest.set(key, value));
    }

    @Override
    public CompletableFuture<String> get(String key) {
        return submit(MapRequest.get(key)).thenApply(MapRequest::value);
    }

    private CompletableFuture<byte[]> submit(byte[] request) {
        UnsafeBuffer bytes = new UnsafeBuffer(new byte[Long.BYTES + request.length]);
        bytes.putBytes(Long.BYTES, request);
        CompletableFuture<byte[]> response = new CompletableFuture<>();
        waiting.add(new Request(bytes, response, System.nanoTime() + TIMEOUT_NANOS));
        return response;
    }

    /** Polls the session, and returns the amount of work done. */
    int work() {
        if (closing) {
            disconnect(new IOException("closed"));
            hasEnded = true;
            return 0;
        }
        try {
            if (cluster == null || cluster.isClosed()) {
                connect();
            }
            return turn();
        } catch (AeronException e) {
            disconnect(e);
            return 0;
        }
    }

    boolean hasEnded() {
        return hasEnded;
    }

    private void connect() {
        cluster = AeronCluster.connect(new AeronCluster.Context()
                .aeron(aeron)
                .ownsAeronClient(false)
                .isIngressExclusive(!sharesIngress)
                .ingressEndpoints(AeronNode.ingressEndpoints(layout))
                .ingressChannel("aeron:udp?term-length=4m|mtu=8k")
                .egressChannel("aeron:udp?endpoint=" + ClusterLayout.HOST + ":0")
                .messageTimeoutNs(CONNECT_NANOS)
                .egressListener(this));
        leader = cluster.leaderMemberId();
    }

    private void disconnect(Throwable reason) {
        failSent(new IOException("the session ended: " + reason.getMessage(), reason));
        leader = -1;
        if (cluster != null) {
            cluster.close();
            cluster = null;
        }
        expireWaiting(); // Queued requests must time out even if no session is ever established.
    }

    private int turn() {
        int work = 0;
        while (work < SENDS_PER_POLL_MAX && send()) {
            work++;
        }
        work += cluster.pollEgress();
        work += cluster.pollStateChanges();
        long now = System.nanoTime();
        if (now - keepAliveAtNanos >= 0) {
            keepAliveAtNanos = now + KEEP_ALIVE_NANOS;
            cluster.sendKeepAlive();
            expireSent(now);
        }
        return work;
    }

    private boolean send() {
        if (next == null) {
            next = waiting.poll();
            if (next == null) {
                return false;
            }
            next.bytes().putLong(0, ++lastId);
        }
        long result = cluster.offer(next.bytes(), 0, next.bytes().capacity());
        if (result == Publication.CLOSED || result == Publication.MAX_POSITION_EXCEEDED) {
            throw new AeronException("the connection to the leader is closed");
        }
        if (result < 0) {
            return false;
        }
        sent.put(lastId, next);
        next = null;
        return true;
    }

    private void expireSent(long now) {
        sent.values().removeIf(request -> {
            boolean isLate = now - request.deadlineNanos() >= 0;
            if (isLate) {
                request.response().completeExceptionally(new IOException("no answer in time"));
            }
            return isLate;
        });
    }

    private void expireWaiting() {
        long now = System.nanoTime();
        for (Request oldest = waiting.peek();
                oldest != null && (closing || now - oldest.deadlineNanos() >= 0);
                oldest = waiting.peek()) {
            waiting.remove();
            oldest.response().completeExceptionally(new IOException("no session in time"));
        }
    }

    private void failSent(IOException reason) {
        Map<Long, Request> lost = new HashMap<>(sent);
        sent.clear();
        lost.values().forEach(request -> request.response().completeExceptionally(reason));
    }

    @Override
    public void onMessage(long sessionId, long timestamp, DirectBuffer buffer, int offset, int length, Header header) {
        Request request = sent.remove(buffer.getLong(offset));
        if (request != null) {
            byte[] response = new byte[length - Long.BYTES];
            buffer.getBytes(offset + Long.BYTES, response);
            request.response().complete(response);
        }
    }

    /** Fails the requests in flight, because the new leader will not respond to them. */
    @Override
    public void onNewLeader(long sessionId, long termId, int leaderId, String ingressEndpoints) {
        leader = leaderId;
        failSent(new IOException("the leader has changed"));
    }

    int leader() {
        return leader;
    }

    @Override
    public Failure failure(Throwable error) {
        return Failure.UNKNOWN;
    }

    @Override
    public void close() {
        closing = true;
    }
}
