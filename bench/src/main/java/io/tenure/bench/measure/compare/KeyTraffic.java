package io.tenure.bench.measure.compare;

import static io.tenure.bench.harness.etcd.Requests.check;
import static io.tenure.bench.harness.etcd.Requests.random;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.Compare;
import io.tenure.api.etcd.proto.LockRequest;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.api.etcd.proto.UnlockRequest;
import io.tenure.bench.harness.etcd.Requests;
import io.tenure.bench.harness.load.ClosedLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** The loads that read, write and lock keys through etcd's API. Each method prepares what its load needs. */
final class KeyTraffic {
    /** A cluster has so many keys before these loads begin. */
    static final int KEYS = 100_000;

    private static final int PUTS_PER_TXN = 100;
    private static final int TXNS_IN_FLIGHT = 8;
    private static final int PAGE_KEYS = 500;
    private static final int LISTED_KEYS = 10_000;
    private static final int OBJECTS = 1_024;
    private static final int OBJECT_BYTES = 2 << 10;
    private static final int LARGE_KEYS = 100;
    private static final int LARGE_BYTES = 100 << 10;

    private KeyTraffic() {}

    private static ByteString key(int number) {
        return Requests.key("keys", number);
    }

    static CompletableFuture<?> put(Clients clients, int number) {
        return clients.put(key(number), Requests.letters());
    }

    /** Writes all keys, many in each Txn. */
    static void create(Servers servers) throws IOException, InterruptedException {
        try (Clients clients = Clients.forSetUp(servers)) {
            ClosedLoop.forEach(
                    KEYS / PUTS_PER_TXN, TXNS_IN_FLIGHT, servers.etcd().loop(), batch -> {
                        TxnRequest.Builder txn = TxnRequest.newBuilder();
                        for (int i = 0; i < PUTS_PER_TXN; i++) {
                            txn.addSuccessBuilder()
                                    .setRequestPut(Requests.put(key(batch * PUTS_PER_TXN + i), Requests.letters()));
                        }
                        return clients.call(Rpc.TXN, txn.build());
                    });
        }
    }

    static Traffic puts(Clients clients) {
        return caller -> put(clients, random(KEYS));
    }

    static Traffic ranges(Clients clients) {
        return caller -> clients.get(key(random(KEYS)), Requests.VALUE_BYTES);
    }

    private static CompletableFuture<?> putLarge(Clients clients, int number) {
        return clients.put(Requests.key("large", number), Requests.binary(LARGE_BYTES));
    }

    static Traffic largePuts(Clients clients) {
        return caller -> putLarge(clients, random(LARGE_KEYS));
    }

    static Traffic largeRanges(Clients clients) throws InterruptedException {
        clients.forEach(LARGE_KEYS, number -> putLarge(clients, number));
        return caller -> clients.get(Requests.key("large", random(LARGE_KEYS)), LARGE_BYTES);
    }

    /** Updates objects as kube-apiserver does. No two callers share an object, so each comparison must succeed. */
    static Traffic updates(Clients clients) throws InterruptedException {
        long[] revisions = new long[OBJECTS];
        clients.forEach(
                OBJECTS,
                number -> clients.call(
                                Rpc.PUT, Requests.put(Requests.key("objects", number), Requests.binary(OBJECT_BYTES)))
                        .thenAccept(written ->
                                revisions[number] = written.getHeader().getRevision()));
        return caller -> {
            int number = caller + clients.callers * random(OBJECTS / clients.callers);
            ByteString key = Requests.key("objects", number);
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            txn.addCompareBuilder()
                    .setKey(key)
                    .setTarget(Compare.CompareTarget.MOD)
                    .setModRevision(revisions[number]);
            txn.addSuccessBuilder().setRequestPut(Requests.put(key, Requests.binary(OBJECT_BYTES)));
            txn.addFailureBuilder().setRequestRange(Requests.get(key));
            return clients.call(Rpc.TXN, txn.build()).thenAccept(response -> {
                check(response.getSucceeded(), "the comparison of an update has failed");
                revisions[number] = response.getHeader().getRevision();
            });
        };
    }

    /** Reads the first page of a range of keys, with their count. */
    static Traffic pages(Clients clients) {
        int to = 2 * LISTED_KEYS;
        return caller -> {
            int from = random(LISTED_KEYS);
            RangeRequest range = RangeRequest.newBuilder()
                    .setKey(key(from))
                    .setRangeEnd(key(to))
                    .setLimit(PAGE_KEYS)
                    .build();
            return clients.call(Rpc.RANGE, range).thenAccept(page -> {
                check(page.getKvsCount() == PAGE_KEYS && page.getCount() == to - from, "a page has a wrong count");
                check(
                        Requests.numberOf(page.getKvs(PAGE_KEYS - 1).getKey()) == from + PAGE_KEYS - 1,
                        "a page has a gap");
            });
        };
    }

    /** Each caller waits for the Lock service's one lock, and releases it at once. No lease expires during a run. */
    static Traffic handovers(Clients clients) throws InterruptedException {
        LockRequest[] requests = new LockRequest[clients.callers];
        clients.forEach(
                requests.length,
                caller -> clients.call(Rpc.LEASE_GRANT, Requests.grant(Duration.ofHours(10)))
                        .thenAccept(lease -> requests[caller] = LockRequest.newBuilder()
                                .setName(Requests.key("lock", 0))
                                .setLease(lease.getID())
                                .build()));
        AtomicLong lastRevision = new AtomicLong();
        return caller -> clients.call(Rpc.LOCK, requests[caller]).thenCompose(held -> {
            long revision = held.getHeader().getRevision();
            check(revision > lastRevision.getAndSet(revision), "the lock was granted twice without a release");
            return clients.call(
                    Rpc.UNLOCK, UnlockRequest.newBuilder().setKey(held.getKey()).build());
        });
    }
}
