package io.tenure.bench.fault.etcd;

import static com.google.protobuf.ByteString.copyFromUtf8;

import io.tenure.api.etcd.client.GrpcException;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.bench.harness.load.Target;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;

/** Sends each Put and each linearizable Range to a random node. */
final class EtcdTarget implements Target {
    private final EtcdEndpoints endpoints;

    EtcdTarget(EtcdEndpoints endpoints) {
        this.endpoints = endpoints;
    }

    /** With {@code prev_kv}, the node sends a transaction instead of a plain SET, and computes the response itself. */
    @Override
    public CompletableFuture<?> set(String key, String value) {
        PutRequest put = PutRequest.newBuilder()
                .setKey(copyFromUtf8(key))
                .setValue(copyFromUtf8(value))
                .setPrevKv(ThreadLocalRandom.current().nextBoolean())
                .build();
        return endpoints.any().call(Rpc.PUT, put, EtcdEndpoints.CALL);
    }

    @Override
    public CompletableFuture<String> get(String key) {
        RangeRequest range = RangeRequest.newBuilder().setKey(copyFromUtf8(key)).build();
        return endpoints
                .any()
                .call(Rpc.RANGE, range, EtcdEndpoints.CALL)
                .thenApply(found -> found.getKvsCount() == 0
                        ? null
                        : found.getKvs(0).getValue().toStringUtf8());
    }

    @Override
    public Failure failure(Throwable error) {
        Throwable cause = error instanceof CompletionException ? error.getCause() : error;
        if (!(cause instanceof GrpcException failed)) {
            return Failure.INVALID;
        }
        return switch (failed.code()) {
            // A node of the previous version refuses calls while it joins.
            case RESOURCE_EXHAUSTED, FAILED_PRECONDITION -> Failure.NOT_DONE;
            case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELED ->
                failed.mayHaveArrived() ? Failure.UNKNOWN : Failure.NOT_DONE;
            default -> Failure.INVALID;
        };
    }

    @Override
    public void close() {
        // The endpoints are shared.
    }
}
