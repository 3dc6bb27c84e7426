package io.tenure.bench.measure.compare;

import static io.tenure.bench.harness.etcd.Requests.check;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.bench.harness.etcd.Requests;
import io.tenure.bench.harness.load.ClosedLoop;
import java.io.IOException;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/**
 * What the callers of one load share on one system. Like Go's client, they use the gRPC connections in turn. One thread
 * controls them. {@link #call}, {@link #put} and {@link #get} must run on the cluster's event loop, as operations that
 * do not block do.
 */
final class Clients implements AutoCloseable {
    private static final int SET_UP_IN_FLIGHT = 64;

    final Servers servers;
    final int callers;
    final List<GrpcClient> connections;

    private final Recorder latencies = new Recorder(3);
    private final CompletableFuture<Void> failure = new CompletableFuture<>();
    private final Deque<AutoCloseable> resources = new ConcurrentLinkedDeque<>();

    // Only the event loop uses these fields.
    private int turn;
    private long newestRevision;

    Clients(Servers servers, int callers, int connectionCount) {
        this.servers = servers;
        this.callers = callers;
        connections = IntStream.range(0, connectionCount)
                .mapToObj(number ->
                        own(servers.etcd().connect(number % servers.nodes().size())))
                .toList();
    }

    /** Returns clients with a connection to each node, for {@link #forEach}. */
    static Clients forSetUp(Servers servers) {
        return new Clients(servers, SET_UP_IN_FLIGHT, servers.nodes().size());
    }

    /** Closes the resource with these clients, before those that were added earlier. Any thread may call it. */
    <T extends AutoCloseable> T own(T resource) {
        resources.push(resource);
        return resource;
    }

    /** Returns the connection whose turn it is. */
    GrpcClient connection() {
        turn = (turn + 1) % connections.size();
        return connections.get(turn);
    }

    <Q extends MessageLite, R> CompletableFuture<R> call(Rpc<Q, R> rpc, Q request) {
        return connection().call(rpc, request, servers.etcd().options());
    }

    CompletableFuture<?> put(ByteString key, ByteString value) {
        long before = newestRevision;
        return call(Rpc.PUT, Requests.put(key, value)).thenAccept(response -> {
            long revision = response.getHeader().getRevision();
            check(revision > before, "a Put has no newer revision than one that had already returned");
            newestRevision = Math.max(newestRevision, revision);
        });
    }

    CompletableFuture<?> get(ByteString key, int valueBytes) {
        return call(Rpc.RANGE, Requests.get(key))
                .thenAccept(found -> check(
                        found.getKvsCount() == 1
                                && found.getKvs(0).getKey().equals(key)
                                && found.getKvs(0).getValue().size() == valueBytes,
                        "a Range has not returned its key with the whole value"));
    }

    /** Runs an operation for each number below {@code count}, and waits for all. */
    void forEach(int count, IntFunction<CompletableFuture<?>> operation) throws InterruptedException {
        ClosedLoop.forEach(count, SET_UP_IN_FLIGHT, servers.etcd().loop(), operation);
    }

    /** Starts the callers. Each makes one operation, and more while {@code continues} says so. */
    CompletableFuture<?> start(Traffic traffic, BooleanSupplier continues) {
        Executor starter = traffic.blocks()
                ? Thread.ofPlatform().daemon()::start
                : connections.isEmpty() ? Runnable::run : servers.etcd().loop();
        return CompletableFuture.anyOf(failure, ClosedLoop.run(callers, starter, continues, caller -> {
            long startNanos = System.nanoTime();
            CompletableFuture<?> operation = traffic.next(caller);
            return traffic.recordsItself() ? operation : operation.thenRun(() -> record(startNanos));
        }));
    }

    /** Counts one result, whose operation began at this {@link System#nanoTime}. Any thread may call it. */
    void record(long startNanos) {
        latencies.recordValue(System.nanoTime() - startNanos);
    }

    /** Returns the latencies, in nanoseconds, of the results since the last call. */
    Histogram takeLatencies() {
        return latencies.getIntervalHistogram();
    }

    /** Fails the load because of something that is not the response to an operation. */
    void fail(String reason) {
        failure.completeExceptionally(new IllegalStateException(reason));
    }

    @Override
    public void close() throws IOException {
        IOException first = null;
        for (AutoCloseable resource = resources.poll(); resource != null; resource = resources.poll()) {
            try {
                resource.close();
            } catch (Exception e) {
                first = first == null ? new IOException("cannot close a client: " + e, e) : first;
            }
        }
        if (first != null) {
            throw first;
        }
    }
}
