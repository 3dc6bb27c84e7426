package io.tenure.bench.measure.stalls;

import com.google.protobuf.MessageLite;
import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.GrpcException;
import io.tenure.api.etcd.client.Rpc;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.IntFunction;

/** A {@link RequestSender} on the etcd port. It repeats a round, which may first write the keys that it needs. */
final class EtcdSender implements RequestSender {
    /** The calls of one round. */
    interface Round {
        void run(EtcdSender sender) throws IOException;
    }

    private static final CallOptions PATIENT = CallOptions.NONE.withTimeout(Stalls.TIMEOUT);

    private final String address;
    private final GrpcClient etcd;
    private final Round round;
    private boolean isClosed;

    private EtcdSender(int port, Round round) {
        address = "127.0.0.1:" + port;
        etcd = GrpcClient.to(address);
        this.round = round;
    }

    static Source of(Round round) {
        return (node, number) -> new EtcdSender(node.etcd(), round);
    }

    @Override
    public boolean call() throws IOException {
        try {
            round.run(this);
            return true;
        } catch (CompletionException e) {
            if (e.getCause() instanceof GrpcException status && status.code() != GrpcException.Code.INVALID_ARGUMENT) {
                return false;
            }
            throw new IllegalStateException("the benchmark sent an invalid request: " + e.getCause(), e);
        }
    }

    /** Opens another connection to the same node. The caller closes it. */
    GrpcClient connect() {
        return GrpcClient.to(address);
    }

    <Q extends MessageLite, R> R await(Rpc<Q, R> rpc, Q request) throws IOException {
        return start(rpc, request).join();
    }

    /** Makes {@code count} calls, of which at most {@code inFlightMax} are in flight at once. */
    <Q extends MessageLite> void awaitAll(Rpc<Q, ?> rpc, int count, int inFlightMax, IntFunction<Q> request)
            throws IOException {
        ArrayDeque<CompletableFuture<?>> inFlight = new ArrayDeque<>();
        for (int i = 0; i < count; i++) {
            if (inFlight.size() == inFlightMax) {
                inFlight.remove().join();
            }
            inFlight.add(start(rpc, request.apply(i)));
        }
        inFlight.forEach(CompletableFuture::join);
    }

    private synchronized <Q extends MessageLite, R> CompletableFuture<R> start(Rpc<Q, R> rpc, Q request)
            throws IOException {
        if (isClosed) {
            throw new IOException("the load has stopped");
        }
        return etcd.call(rpc, request, PATIENT);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        etcd.close();
    }
}
