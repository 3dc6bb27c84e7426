package io.tenure.kv.store;

import io.tenure.gateway.LeaseRead;
import io.tenure.model.StoreReader;
import io.tenure.raft.Entry;
import io.tenure.raft.lease.Lease;
import io.tenure.storage.entry.KeyHash;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.LineParser;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;

/**
 * Races a reader against the applier. Of two keys that change in one transaction, the key read second must never be
 * older than the first.
 */
public final class TransactionStress {
    private static final int TRANSACTIONS = 30_000;
    private static final int READS_MIN = 30_000;

    private final StateMachine store = new StateMachine();
    private final LeaseRead byLease =
            new LeaseRead(() -> new Lease(1, 0, 0, 1, 0, Lease.Limbo.NONE), store, () -> 0, KeyHash::of);
    private volatile boolean isWritten;

    /** Returns a description of the failure, or null. */
    String run() {
        CompletableFuture<String> reader =
                CompletableFuture.supplyAsync(this::read, task -> new Thread(task, "reader").start());
        LineParser parser = new LineParser();
        for (long index = 1; !reader.isDone(); index++) {
            byte[] line = ("TXN SET a " + index + " SET between 1 DEL between SET b " + index + " 1\n")
                    .getBytes(StandardCharsets.US_ASCII);
            parser.parse(line, 0, line.length);
            store.apply(index, parser.changedKeyHash(store.hash()), Entry.NO_SESSION, parser);
            while (store.isInTransaction()) {
                store.applyNextChange(parser);
            }
            isWritten = index >= TRANSACTIONS;
        }
        return reader.join();
    }

    private String read() {
        long pairs = 0;
        for (boolean isLeased = true; !isWritten || pairs < READS_MIN; isLeased = !isLeased) {
            long a = read('a', isLeased);
            long b = read('b', isLeased);
            if (b >= 0 && b < a) {
                return "a was " + a + ", and then b " + b;
            }
            pairs += a > 0 && b > 0 ? 1 : 0;
        }
        return null;
    }

    /** Returns -1 if the read would have to go through the applier. */
    private long read(char name, boolean isLeased) {
        byte[] key = {(byte) name};
        if (isLeased) {
            return byLease.read(key) ? number(byLease.keyValue()) : -1;
        }
        StoreReader.Found found = store.read(key, 0);
        return found == null ? -1 : number(found.keyValue());
    }

    private static long number(byte[] keyValue) {
        return keyValue == null ? 0 : KeyValue.number(keyValue).orElseThrow();
    }
}
