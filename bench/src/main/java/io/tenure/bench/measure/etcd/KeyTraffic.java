package io.tenure.bench.measure.etcd;

import static io.tenure.bench.harness.etcd.Requests.check;
import static io.tenure.bench.harness.etcd.Requests.random;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.client.Rpc;
import io.tenure.api.etcd.proto.Compare;
import io.tenure.api.etcd.proto.RangeRequest;
import io.tenure.api.etcd.proto.TxnRequest;
import io.tenure.bench.harness.etcd.EtcdCluster;
import io.tenure.bench.harness.etcd.Requests;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** The loads that read and write keys. Each method prepares what its load needs. */
final class KeyTraffic {
    /** Every cluster has so many keys before its loads begin. */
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

    private static CompletableFuture<?> put(Callers callers, int number) {
        return callers.put(Requests.put(key(number), Requests.letters()));
    }

    /** Writes the keys with these numbers, many in each Txn. */
    static void create(Callers callers, int from, int to) throws InterruptedException {
        callers.forEach((to - from) / PUTS_PER_TXN, TXNS_IN_FLIGHT, batch -> {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int i = 0; i < PUTS_PER_TXN; i++) {
                txn.addSuccessBuilder()
                        .setRequestPut(Requests.put(key(from + batch * PUTS_PER_TXN + i), Requests.letters()));
            }
            return callers.call(Rpc.TXN, txn.build());
        });
    }

    static Traffic putsInOrder(Callers callers) {
        AtomicInteger next = new AtomicInteger();
        return caller -> put(callers, next.getAndIncrement() % KEYS);
    }

    static Traffic puts(Callers callers) {
        return caller -> put(callers, random(KEYS));
    }

    static Traffic ranges(Callers callers) {
        return caller -> callers.get(key(random(KEYS)), Requests.VALUE_BYTES);
    }

    /** Creates the keys that are missing from {@code count}. An operation writes one key, and then reads another. */
    static Traffic putsAndRanges(Callers callers, int count) throws InterruptedException {
        create(callers, KEYS, count);
        return caller -> put(callers, random(count))
                .thenCompose(written -> callers.get(key(random(count)), Requests.VALUE_BYTES));
    }

    private static CompletableFuture<?> putLarge(Callers callers, int number) {
        return callers.put(Requests.put(Requests.key("large", number), Requests.binary(LARGE_BYTES)));
    }

    static Traffic largePuts(Callers callers) {
        return caller -> putLarge(callers, random(LARGE_KEYS));
    }

    static Traffic largeRanges(Callers callers) throws InterruptedException {
        callers.forEach(LARGE_KEYS, number -> putLarge(callers, number));
        return caller -> callers.get(Requests.key("large", random(LARGE_KEYS)), LARGE_BYTES);
    }

    /** Updates objects as kube-apiserver does. No two callers share an object, so each comparison must succeed. */
    static Traffic updates(Callers callers, int callerCount) throws InterruptedException {
        long[] revisions = new long[OBJECTS];
        callers.forEach(
                OBJECTS,
                number -> callers.call(
                                Rpc.PUT, Requests.put(Requests.key("objects", number), Requests.binary(OBJECT_BYTES)))
                        .thenAccept(written ->
                                revisions[number] = written.getHeader().getRevision()));
        return caller -> {
            int number = caller + callerCount * random(OBJECTS / callerCount);
            ByteString key = Requests.key("objects", number);
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            txn.addCompareBuilder()
                    .setKey(key)
                    .setTarget(Compare.CompareTarget.MOD)
                    .setModRevision(revisions[number]);
            txn.addSuccessBuilder().setRequestPut(Requests.put(key, Requests.binary(OBJECT_BYTES)));
            txn.addFailureBuilder().setRequestRange(Requests.get(key));
            return callers.call(Rpc.TXN, txn.build()).thenAccept(response -> {
                check(response.getSucceeded(), "the comparison of an update has failed");
                revisions[number] = response.getHeader().getRevision();
            });
        };
    }

    static Traffic pages(Callers callers) {
        return caller -> page(callers, random(LISTED_KEYS), 2 * LISTED_KEYS, 0);
    }

    /** Reads the first page of the keys with these numbers. A revision of 0 is the current one. */
    private static CompletableFuture<?> page(Callers callers, int from, int to, long revision) {
        RangeRequest range = RangeRequest.newBuilder()
                .setKey(key(from))
                .setRangeEnd(key(to))
                .setLimit(PAGE_KEYS)
                .setRevision(revision)
                .build();
        return callers.call(Rpc.RANGE, range).thenAccept(page -> {
            check(page.getKvsCount() == PAGE_KEYS && page.getCount() == to - from, "a page has a wrong count");
            check(Requests.numberOf(page.getKvs(PAGE_KEYS - 1).getKey()) == from + PAGE_KEYS - 1, "a page has a gap");
            check(
                    revision == 0 || page.getKvsList().stream().allMatch(kv -> kv.getModRevision() <= revision),
                    "a page has a key from after its revision");
        });
    }

    /** Lists keys page by page at the revision from before the load, while one of them is written each millisecond. */
    static Traffic pastLists(Callers callers) throws InterruptedException {
        EtcdCluster cluster = callers.cluster();
        long revision =
                cluster.ask(0, Rpc.RANGE, Requests.get(key(0))).getHeader().getRevision();
        Runnable write = () -> {
            var _ = put(callers, random(LISTED_KEYS)).exceptionally(cause -> {
                callers.fail(cause);
                return null;
            });
        };
        Future<?> writer = cluster.loop().scheduleAtFixedRate(write, 0, 1, TimeUnit.MILLISECONDS);
        callers.onClose(() -> writer.cancel(false));
        return caller -> listFrom(callers, 0, revision);
    }

    private static CompletableFuture<?> listFrom(Callers callers, int from, long revision) {
        CompletableFuture<?> page = page(callers, from, LISTED_KEYS, revision);
        return from + PAGE_KEYS == LISTED_KEYS
                ? page
                : page.thenCompose(checked -> listFrom(callers, from + PAGE_KEYS, revision));
    }
}
