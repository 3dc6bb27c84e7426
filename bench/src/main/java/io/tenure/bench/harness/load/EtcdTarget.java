package io.tenure.bench.harness.load;

import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.protobuf.MessageLite;
import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.GrpcException;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.EmptyRequest;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.client.logic.value.Result.Failure;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A gRPC client of etcd's API. It prefers the first endpoint. After a failure, and until it is back there, it uses the
 * quickest endpoint that knows a leader. A request is retried only if it was never sent, and then at the next endpoint.
 */
public final class EtcdTarget implements Target {
    /** The timeout is etcdctl's default. Without one, requests to an unresponsive host pile up. */
    private static final CallOptions CALL = CallOptions.NONE.withTimeout(Duration.ofSeconds(5));

    private static final long SEARCH_INTERVAL_NANOS = 500_000_000;

    /** Makes unary calls to one node. */
    interface Endpoint {
        <Q extends MessageLite, R> CompletableFuture<R> call(Rpc<Q, R> rpc, Q request, CallOptions options);
    }

    private final List<Endpoint> endpoints;
    private final Runnable onClose;
    private final AtomicInteger current = new AtomicInteger();
    private final AtomicLong nextSearchNanos = new AtomicLong(System.nanoTime());

    EtcdTarget(List<Endpoint> endpoints, Runnable onClose) {
        this.endpoints = endpoints;
        this.onClose = onClose;
    }

    /**
     * Returns a client that connects when it is first used.
     *
     * @param addresses host:port, the nearest one first
     */
    public static EtcdTarget to(List<String> addresses) {
        List<GrpcClient> clients = addresses.stream().map(GrpcClient::to).toList();
        return new EtcdTarget(
                clients.stream().<Endpoint>map(client -> client::call).toList(),
                () -> clients.forEach(GrpcClient::close));
    }

    @Override
    public CompletableFuture<?> set(String key, String value) {
        PutRequest put = PutRequest.newBuilder()
                .setKey(copyFromUtf8(key))
                .setValue(copyFromUtf8(value))
                .build();
        return call(Rpc.PUT, put, 1);
    }

    @Override
    public CompletableFuture<String> get(String key) {
        return call(
                        Rpc.RANGE,
                        RangeRequest.newBuilder().setKey(copyFromUtf8(key)).build(),
                        1)
                .thenApply(found -> found.getKvsCount() == 0
                        ? null
                        : found.getKvs(0).getValue().toStringUtf8());
    }

    private <Q extends MessageLite, R> CompletableFuture<R> call(Rpc<Q, R> rpc, Q request, int attempt) {
        int asked = current.get();
        if (asked % endpoints.size() != 0) {
            chooseEndpoint();
        }
        return endpoints.get(asked % endpoints.size()).call(rpc, request, CALL).exceptionallyCompose(cause -> {
            boolean isUnsent = cause instanceof GrpcException failed
                    && failed.code() == GrpcException.Code.UNAVAILABLE
                    && !failed.mayHaveArrived();
            if (isUnsent) {
                current.compareAndSet(asked, asked + 1);
            } else if (endpoints.size() > 1) {
                chooseEndpoint();
            }
            return isUnsent && attempt < endpoints.size()
                    ? call(rpc, request, attempt + 1)
                    : CompletableFuture.failedFuture(cause);
        });
    }

    /**
     * Requests that were forwarded to a lost leader time out after the election. Moving blindly to the next endpoint
     * could then lead into the lost region, and lengthen the measured outage.
     */
    private void chooseEndpoint() {
        long now = System.nanoTime();
        long due = nextSearchNanos.get();
        if (now - due < 0 || !nextSearchNanos.compareAndSet(due, now + SEARCH_INTERVAL_NANOS)) {
            return;
        }
        CompletableFuture<Integer> quickest = new CompletableFuture<>();
        for (Endpoint endpoint : endpoints) {
            var _ = endpoint.call(Rpc.STATUS, EmptyRequest.getDefaultInstance(), CALL)
                    .thenAccept(status -> {
                        if (status.getLeader() != 0) {
                            quickest.complete(endpoints.indexOf(endpoint));
                        }
                    });
        }
        var _ = quickest.thenAccept(current::set);
    }

    @Override
    public Failure failure(Throwable error) {
        return Failure.UNKNOWN;
    }

    @Override
    public void close() {
        onClose.run();
    }
}
