package io.tenure.kv.store;

import io.tenure.storage.entry.KeyHash;
import io.tenure.storage.entry.KeyValue;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/**
 * Overwrites a few keys while others are added and deleted. The bucket is replaced and each slab number is reused
 * within microseconds, so any delayed reader races with both. In a large table these races are too rare to test.
 */
final class SmallTableStress {
    private static final int KEYS = 4;
    private static final int READERS = 3;
    private static final int WRITES = 300_000;

    private final KeyTable table = new KeyTable();
    private volatile boolean isOver;

    /** Returns a description of the failure, or null. */
    String run() {
        for (int write = 0; write < KEYS; write++) {
            overwrite(write);
        }
        List<CompletableFuture<Void>> readers = Stream.generate(
                        () -> CompletableFuture.runAsync(this::read, task -> new Thread(task, "stress").start()))
                .limit(READERS)
                .toList();
        try {
            for (int write = KEYS; write < WRITES; write++) {
                overwrite(write);
                String passing = "passing" + write;
                table.set(KeyHash.of(passing), KeyValue.of(passing, ""));
                table.delete(KeyHash.of(passing), passing.getBytes(StandardCharsets.UTF_8));
            }
        } finally {
            isOver = true;
        }
        try {
            readers.forEach(CompletableFuture::join);
            return null;
        } catch (CompletionException e) {
            return e.getCause().toString();
        }
    }

    private void overwrite(int write) {
        // Every other write of a key keeps its length, and is made in place.
        String value = write + " ".repeat(write / (2 * KEYS) % 501);
        byte[] keyValue = KeyValue.stamp(KeyValue.of("k" + write % KEYS, value), write, 0);
        table.set(KeyValue.keyHash(keyValue), keyValue);
    }

    private void read() {
        int[] seen = new int[KEYS];
        for (int key = 0; !isOver; key = (key + 1) % KEYS) {
            byte[] name = {'k', (byte) ('0' + key)};
            long hash = KeyHash.of(name);
            if (key == 0) {
                table.prefetchForReads(new long[] {hash}, 1);
            }
            byte[] found = table.get(hash, name);
            int write =
                    found == null ? -1 : Integer.parseInt(KeyValue.value(found).strip());
            if (write < seen[key] || write % KEYS != key || KeyValue.revision(found) != write) {
                throw new AssertionError("key " + key + " is " + write + "; it was seen as " + seen[key]);
            }
            seen[key] = write;
        }
    }
}
