package io.tenure.bench.fault.clients;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.client.CallOptions;
import io.tenure.api.etcd.client.GrpcClient;
import io.tenure.api.etcd.client.GrpcException;
import io.tenure.api.etcd.client.GrpcStream;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.EmptyRequest;
import io.tenure.api.etcd.proto.LeaseId;
import io.tenure.api.etcd.proto.LeaseResponse;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.WatchRequest;
import io.tenure.api.etcd.proto.WatchResponse;
import io.tenure.bench.harness.etcd.EtcdCluster;
import io.tenure.bench.harness.etcd.Requests;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * An application that registers a key with a lease, and may watch {@link #WATCHED}. It retries as Go's client does
 * without keep-alive pings, so only an error or a closed connection moves a stream to the next node. All its methods
 * run on the cluster's event loop.
 */
final class EtcdInstance {
    static final Duration TIME_TO_LIVE = Duration.ofSeconds(15);
    static final String GROUP = "instances";
    static final ByteString WATCHED = Requests.key("config", 0);

    /**
     * Go's client sends due renewals at this interval until one is answered, and waits so long to reopen the stream.
     */
    private static final long RETRY_MILLIS = 500;

    private static final long WATCH_RETRY_MILLIS = 100;
    private static final long TTL_NANOS = TIME_TO_LIVE.toNanos();

    private final EtcdCluster cluster;
    private final int number;
    private final List<GrpcClient> connections;
    private final CallOptions renewalOptions;
    private int renewalNode;
    private int watchNode;
    private LeaseId lease;
    private GrpcStream<LeaseId, LeaseResponse> renewals;
    private long renewedNanos;
    private boolean hasGivenUp;
    private long nextRevision;
    private long seenRevision;
    private int canceledWatches;

    /** Its streams begin at the first of these nodes. */
    EtcdInstance(EtcdCluster cluster, int number, List<Integer> nodes) {
        this.cluster = cluster;
        this.number = number;
        connections = nodes.stream().map(cluster::connect).toList();
        renewalOptions = cluster.options().with("hasleader", "true");
    }

    /** Opens each missing connection, as Go's client does in the background. */
    CompletableFuture<?> connect() {
        return CompletableFuture.allOf(connections.stream()
                .map(node -> node.call(Rpc.STATUS, EmptyRequest.getDefaultInstance(), cluster.options()))
                .toArray(CompletableFuture<?>[]::new));
    }

    /** Creates the key with a new lease, which is renewed from then on. */
    CompletableFuture<?> register() {
        GrpcClient node = connections.get(renewalNode);
        return node.call(Rpc.LEASE_GRANT, Requests.grant(TIME_TO_LIVE), cluster.options())
                .thenCompose(granted -> {
                    lease = Requests.lease(granted.getID());
                    renewedNanos = System.nanoTime();
                    hasGivenUp = false;
                    if (renewals == null) {
                        openRenewals();
                        long phase = ThreadLocalRandom.current().nextLong(RETRY_MILLIS);
                        var _ = cluster.loop()
                                .scheduleWithFixedDelay(this::renewIfDue, phase, RETRY_MILLIS, TimeUnit.MILLISECONDS);
                    }
                    renewals.send(lease);
                    PutRequest put = Requests.put(Requests.key(GROUP, number), Requests.letters()).toBuilder()
                            .setLease(granted.getID())
                            .build();
                    return node.call(Rpc.PUT, put, cluster.options());
                });
    }

    private void openRenewals() {
        renewals = connections.get(renewalNode).open(Rpc.LEASE_KEEP_ALIVE, renewalOptions, renewed -> {
            if (renewed.getID() == lease.getID()) {
                hasGivenUp |= renewed.getTTL() <= 0;
                renewedNanos = System.nanoTime();
            }
        });
        reopenAfter(renewals, RETRY_MILLIS, () -> {
            renewalNode = (renewalNode + 1) % connections.size();
            openRenewals();
            renewIfDue();
        });
    }

    private void renewIfDue() {
        long sinceNanos = System.nanoTime() - renewedNanos;
        hasGivenUp |= sinceNanos > TTL_NANOS;
        if (!hasGivenUp && sinceNanos > TTL_NANOS / 3 && !renewals.ended().isDone()) {
            renewals.send(lease);
        }
    }

    /** Go's client waits for no node that refuses its connection, because it uses only those that are established. */
    private void reopenAfter(GrpcStream<?, ?> stream, long millis, Runnable reopen) {
        var _ = stream.ended().whenComplete((last, cause) -> {
            boolean isRefused = cause instanceof GrpcException failed && !failed.mayHaveArrived();
            if (!cluster.loop().isShuttingDown()) {
                var unusedTimer = cluster.loop().schedule(reopen, isRefused ? 10 : millis, TimeUnit.MILLISECONDS);
            }
        });
    }

    /** Starts the watch, which resumes at the next node whenever its stream ends. */
    void watch() {
        AtomicReference<GrpcStream<WatchRequest, WatchResponse>> stream = new AtomicReference<>();
        stream.set(connections.get(watchNode).open(Rpc.WATCH, cluster.options(), response -> {
            if (response.getCanceled()) {
                canceledWatches++;
                nextRevision = 0;
                stream.get().close();
            } else if (response.getEventsCount() > 0) {
                seenRevision = response.getEvents(response.getEventsCount() - 1)
                        .getKv()
                        .getModRevision();
                nextRevision = seenRevision + 1;
            } else if (nextRevision == 0) {
                nextRevision = response.getHeader().getRevision();
            }
        }));
        WatchRequest.Builder request = WatchRequest.newBuilder();
        request.getCreateRequestBuilder().setKey(WATCHED).setStartRevision(nextRevision);
        stream.get().send(request.build());
        reopenAfter(stream.get(), WATCH_RETRY_MILLIS, () -> {
            watchNode = (watchNode + 1) % connections.size();
            watch();
        });
    }

    /** Whether Go's client would have reported the lease as lost: it was told so, or got no response for a TTL. */
    boolean hasGivenUp() {
        return hasGivenUp;
    }

    boolean isWatching() {
        return nextRevision > 0;
    }

    boolean hasSeen(long revision) {
        return seenRevision >= revision;
    }

    int canceledWatches() {
        return canceledWatches;
    }
}
