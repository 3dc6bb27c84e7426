package io.tenure.bench.measure.etcd;

import static io.tenure.bench.harness.etcd.Requests.check;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.LeaseGrantRequest;
import io.tenure.api.etcd.proto.LeaseId;
import io.tenure.api.etcd.proto.LockRequest;
import io.tenure.api.etcd.proto.UnlockRequest;
import io.tenure.bench.harness.etcd.Requests;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** The loads that use leases. Their leases outlast the cluster, so that none expires during a later load. */
final class LeaseTraffic {
    private static final LeaseGrantRequest LONG_LEASE = Requests.grant(Duration.ofHours(10));

    private LeaseTraffic() {}

    /** Each caller waits for the one lock, and releases it at once. */
    static Traffic handovers(Callers callers, int callerCount) throws InterruptedException {
        LockRequest[] requests = new LockRequest[callerCount];
        callers.forEach(
                callerCount,
                caller -> callers.call(Rpc.LEASE_GRANT, LONG_LEASE)
                        .thenAccept(lease -> requests[caller] = LockRequest.newBuilder()
                                .setName(Requests.key("lock", 0))
                                .setLease(lease.getID())
                                .build()));
        AtomicLong lastRevision = new AtomicLong();
        return caller -> callers.call(Rpc.LOCK, requests[caller]).thenCompose(held -> {
            long revision = held.getHeader().getRevision();
            check(revision > lastRevision.getAndSet(revision), "the lock was granted twice without a release");
            return callers.call(
                    Rpc.UNLOCK, UnlockRequest.newBuilder().setKey(held.getKey()).build());
        });
    }

    /**
     * Adds the leases with these numbers, each with a key. An operation grants a further lease, attaches a key, renews
     * the lease and revokes it.
     */
    static Traffic lifeCycles(Callers callers, int from, int to) throws InterruptedException {
        callers.forEach(to - from, number -> register(callers, LONG_LEASE, Requests.key("leased", from + number)));
        LeaseGrantRequest grant = Requests.grant(Duration.ofSeconds(60));
        return caller -> register(callers, grant, Requests.key("cycled", caller))
                .thenCompose(lease -> callers.call(Rpc.LEASE_KEEP_ALIVE, lease).thenCompose(renewed -> {
                    check(renewed.getTTL() > 0, "a new lease is already lost");
                    return callers.call(Rpc.LEASE_REVOKE, lease);
                }));
    }

    private static CompletableFuture<LeaseId> register(Callers callers, LeaseGrantRequest grant, ByteString key) {
        return callers.call(Rpc.LEASE_GRANT, grant)
                .thenCompose(lease -> callers.put(Requests.put(key, Requests.letters()).toBuilder()
                                .setLease(lease.getID())
                                .build())
                        .thenApply(written -> Requests.lease(lease.getID())));
    }
}
