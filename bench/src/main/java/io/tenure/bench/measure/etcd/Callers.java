package io.tenure.bench.measure.etcd;

import static io.tenure.bench.harness.etcd.Requests.check;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.bench.harness.etcd.EtcdCluster;
import io.tenure.bench.harness.etcd.Requests;
import io.tenure.bench.harness.process.Await;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/**
 * Callers that each keep one operation in flight. Like Go's client, they use the connections to all nodes in turn. One
 * thread controls them, and the operations run on the cluster's event loop. The first failure ends the load, and the
 * controlling thread gets it as an {@link IllegalStateException}.
 */
public final class Callers implements AutoCloseable {
    private static final int SET_UP_IN_FLIGHT = 64;

    private final EtcdCluster cluster;
    private final List<GrpcClient> connections;
    private final CompletableFuture<Void> failure = new CompletableFuture<>();
    private CompletableFuture<?> ended = CompletableFuture.completedFuture(null);
    private Runnable onClose = () -> {};
    private volatile boolean isStopped;

    // Only the event loop uses these fields.
    private Histogram latencies = new Histogram(3);
    private int turn;
    private long newestRevision;

    public Callers(EtcdCluster cluster, int connectionCount) {
        this.cluster = cluster;
        connections = IntStream.range(0, connectionCount)
                .mapToObj(number -> cluster.connect(number % cluster.ids().size()))
                .toList();
    }

    EtcdCluster cluster() {
        return cluster;
    }

    /**
     * Returns the connection whose turn it is. Call it on the event loop, like {@link #call}, {@link #put} and
     * {@link #get}.
     */
    GrpcClient connection() {
        turn = (turn + 1) % connections.size();
        return connections.get(turn);
    }

    <Q extends MessageLite, R> CompletableFuture<R> call(Rpc<Q, R> rpc, Q request) {
        return connection().call(rpc, request, cluster.options());
    }

    public CompletableFuture<?> put(PutRequest request) {
        long before = newestRevision;
        return call(Rpc.PUT, request).thenAccept(response -> {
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

    /** Counts one result, whose operation began at this {@link System#nanoTime}. Call it on the event loop. */
    void record(long startNanos) {
        latencies.recordValue(System.nanoTime() - startNanos);
    }

    void fail(Throwable cause) {
        failure.completeExceptionally(cause);
    }

    /** Runs an operation for each number below {@code count}, and waits for all. */
    public void forEach(int count, IntFunction<CompletableFuture<?>> operation) throws InterruptedException {
        forEach(count, SET_UP_IN_FLIGHT, operation);
    }

    void forEach(int count, int inFlight, IntFunction<CompletableFuture<?>> operation) throws InterruptedException {
        AtomicInteger next = new AtomicInteger();
        await(run(inFlight, () -> next.get() < count, caller -> operation.apply(next.getAndIncrement()), false));
    }

    void start(int count, Traffic traffic) {
        ended = run(count, () -> !isStopped, traffic, !traffic.recordsItself());
    }

    private CompletableFuture<?> run(int count, BooleanSupplier continues, Traffic traffic, boolean records) {
        CompletableFuture<Void> allEnded = new CompletableFuture<>();
        AtomicInteger running = new AtomicInteger(count);
        class Caller implements BiConsumer<Object, Throwable> {
            private final int number;
            private long startNanos;

            Caller(int number) {
                this.number = number;
            }

            void next() {
                if (continues.getAsBoolean() && !failure.isDone()) {
                    startNanos = System.nanoTime();
                    var _ = traffic.next(number).whenComplete(this);
                } else if (running.decrementAndGet() == 0) {
                    allEnded.complete(null);
                }
            }

            @Override
            public void accept(Object result, Throwable cause) {
                if (cause != null) {
                    fail(cause);
                } else if (records) {
                    record(startNanos);
                }
                next();
            }
        }
        IntStream.range(0, count).forEach(number -> cluster.loop().execute(new Caller(number)::next));
        return allEnded;
    }

    /** Returns the latencies, in nanoseconds, of the results since the last call. */
    Histogram take() throws InterruptedException {
        CompletableFuture<Histogram> taken = new CompletableFuture<>();
        cluster.loop().execute(() -> {
            Histogram full = latencies;
            latencies = new Histogram(3);
            taken.complete(full);
        });
        return await(taken);
    }

    /** Waits until the operations in flight have succeeded. */
    void stop() throws InterruptedException {
        isStopped = true;
        await(ended);
    }

    private <T> T await(CompletableFuture<T> result) throws InterruptedException {
        try {
            CompletableFuture.anyOf(failure, result).get(Await.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            return result.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause().toString(), e);
        } catch (TimeoutException e) {
            throw new IllegalStateException("a response or an event is missing after " + Await.TIMEOUT, e);
        }
    }

    /** Sets the action that ends a load's own timer. */
    void onClose(Runnable action) {
        onClose = action;
    }

    @Override
    public void close() {
        isStopped = true;
        onClose.run();
        connections.forEach(GrpcClient::close);
    }
}
