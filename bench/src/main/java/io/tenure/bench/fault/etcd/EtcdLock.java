package io.tenure.bench.fault.etcd;

import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.client.GrpcException;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.Compare;
import io.tenure.api.etcd.proto.LeaseGrantRequest;
import io.tenure.api.etcd.proto.LeaseId;
import io.tenure.api.etcd.proto.PutRequest;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.RangeResponse;
import io.tenure.api.etcd.proto.RequestOp;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.bench.harness.process.Await;
import io.tenure.protocol.Spans;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;

/**
 * Clients contend for a lock as those of Go's {@code concurrency} package do: each puts a key with its lease, and the
 * oldest key owns the lock. Some holders die instead of revoking their lease. Thread-safe.
 */
final class EtcdLock {
    static final String PREFIX = "etcd-lock/";

    private static final Duration TTL = Duration.ofSeconds(2);
    private static final Duration POLL_PAUSE = Duration.ofMillis(200);

    private static final RangeRequest OLDEST = RangeRequest.newBuilder()
            .setKey(copyFromUtf8(PREFIX))
            .setRangeEnd(Spans.ofPrefix(copyFromUtf8(PREFIX)).getEnd())
            .setSortTarget(RangeRequest.SortTarget.CREATE)
            .setSortOrder(RangeRequest.SortOrder.ASCEND)
            .setLimit(1)
            .build();

    /** The time during which one client could believe that it held the lock. */
    record Holding(long lease, long fromNanos, long untilNanos) {}

    private final EtcdEndpoints endpoints;
    private final Queue<Holding> holdings = new ConcurrentLinkedQueue<>();

    EtcdLock(EtcdEndpoints endpoints) {
        this.endpoints = endpoints;
    }

    /** Waits for the lock with a new lease, and holds it for up to two TTLs. */
    void contend(BooleanSupplier isStopped) throws InterruptedException {
        Contender contender = new Contender();
        if (!contender.enqueue()) {
            return;
        }
        while (!contender.isFirst()) {
            if (isStopped.getAsBoolean() || !contender.pauseAndRenew()) {
                return;
            }
        }
        long fromNanos = System.nanoTime();
        long endNanos = fromNanos + ThreadLocalRandom.current().nextLong(2 * TTL.toNanos());
        boolean isValid = true;
        while (isValid && System.nanoTime() - endNanos < 0) {
            isValid = contender.pauseAndRenew();
        }
        boolean dies = ThreadLocalRandom.current().nextInt(3) == 0;
        long untilNanos = dies ? contender.validUntilNanos : Math.min(contender.validUntilNanos, System.nanoTime());
        if (fromNanos < untilNanos) {
            holdings.add(new Holding(contender.lease, fromNanos, untilNanos));
        }
        if (!dies) {
            contender.revoke();
        }
    }

    /** One lease and its key. A call that fails has no effect on what the client believes. */
    private final class Contender {
        private final long lease = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        private final ByteString key = copyFromUtf8(PREFIX + Long.toHexString(lease));
        private final LeaseId id = LeaseId.newBuilder().setID(lease).build();
        private long validUntilNanos = System.nanoTime() + TTL.toNanos();

        boolean enqueue() {
            LeaseGrantRequest grant = LeaseGrantRequest.newBuilder()
                    .setID(lease)
                    .setTTL(TTL.toSeconds())
                    .build();
            TxnRequest create = TxnRequest.newBuilder()
                    .addCompare(Compare.newBuilder()
                            .setKey(key)
                            .setTarget(Compare.CompareTarget.CREATE)
                            .setCreateRevision(0))
                    .addSuccess(RequestOp.newBuilder()
                            .setRequestPut(PutRequest.newBuilder().setKey(key).setLease(lease)))
                    .addSuccess(RequestOp.newBuilder().setRequestRange(OLDEST))
                    .build();
            return succeeds(() -> endpoints
                                    .any()
                                    .await(Rpc.LEASE_GRANT, grant, EtcdEndpoints.CALL)
                                    .getTTL()
                            > 0
                    && endpoints
                            .any()
                            .await(Rpc.TXN, create, EtcdEndpoints.CALL)
                            .getSucceeded());
        }

        boolean isFirst() {
            return succeeds(() -> {
                RangeResponse oldest = endpoints.any().await(Rpc.RANGE, OLDEST, EtcdEndpoints.CALL);
                return oldest.getKvsCount() > 0 && oldest.getKvs(0).getKey().equals(key);
            });
        }

        /** Returns whether the lease is still certain to exist. */
        boolean pauseAndRenew() throws InterruptedException {
            Await.pause(POLL_PAUSE);
            long sentNanos = System.nanoTime();
            if (succeeds(() -> endpoints
                            .any()
                            .await(Rpc.LEASE_KEEP_ALIVE, id, EtcdEndpoints.CALL)
                            .getTTL()
                    > 0)) {
                validUntilNanos = sentNanos + TTL.toNanos();
            }
            return System.nanoTime() < validUntilNanos;
        }

        /** If this fails, the lease expires. */
        void revoke() {
            succeeds(() -> endpoints
                    .any()
                    .await(Rpc.LEASE_REVOKE, id, EtcdEndpoints.CALL)
                    .hasHeader());
        }
    }

    /** Whether no key of the lock is left, as far as one call shows. */
    boolean isFree() {
        return succeeds(() ->
                endpoints.any().await(Rpc.RANGE, OLDEST, EtcdEndpoints.CALL).getCount() == 0);
    }

    static boolean succeeds(BooleanSupplier calls) {
        try {
            return calls.getAsBoolean();
        } catch (GrpcException e) {
            return false;
        }
    }

    List<String> verify() {
        return holdings.size() < 2 ? List.of("the etcd lock never changed hands") : overlaps(List.copyOf(holdings));
    }

    /** Returns a violation for each holder whose time began before that of the previous one had ended. */
    static List<String> overlaps(List<Holding> all) {
        List<Holding> sorted = all.stream()
                .sorted(Comparator.comparingLong(Holding::fromNanos))
                .toList();
        List<String> violations = new ArrayList<>();
        for (int i = 1; i < sorted.size(); i++) {
            long overlapNanos = sorted.get(i - 1).untilNanos - sorted.get(i).fromNanos;
            if (overlapNanos > 0) {
                violations.add("the leases %x and %x both held the etcd lock for %d ms"
                        .formatted(sorted.get(i - 1).lease, sorted.get(i).lease, overlapNanos / 1_000_000));
            }
        }
        return violations;
    }

    String summary() {
        return "etcd lock: " + holdings.size() + " holders";
    }
}
