package io.tenure.bench.measure.backup;

import io.tenure.client.TenureClient;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;

/**
 * Overwrites random keys at a fixed rate, and remembers each write, so that it knows the state at any log index. One
 * thread uses it.
 */
final class RecordedWrites {
    private static final int VALUE_BYTES = 100;

    private record Write(int key, int version, long index, long latencyNanos) {}

    private final TenureClient client;
    private final int keys;
    private final long intervalNanos;
    private final SplittableRandom random = new SplittableRandom(1);
    private final List<Write> writes = new ArrayList<>();

    RecordedWrites(TenureClient client, int keys, int perSecond) {
        this.client = client;
        this.keys = keys;
        intervalNanos = 1_000_000_000L / perSecond;
    }

    static String key(int number) {
        return "k" + number;
    }

    /** Returns the value of a key at a version. Version 0 is the value before the first write. */
    static String value(int key, int version) {
        String text = key + "-" + version;
        return text + "x".repeat(VALUE_BYTES - text.length());
    }

    /**
     * Writes until {@code end} is done, and returns the p99 in milliseconds, counted from when each write was due. Any
     * failure throws.
     */
    double runUntil(Future<?> end) {
        List<CompletableFuture<Write>> sent = new ArrayList<>();
        for (long nextNanos = System.nanoTime(); sent.isEmpty() || !end.isDone(); nextNanos += intervalNanos) {
            long dueNanos = nextNanos;
            while (dueNanos - System.nanoTime() > 0) {
                LockSupport.parkNanos(dueNanos - System.nanoTime());
            }
            int key = random.nextInt(keys);
            int version = writes.size() + sent.size() + 1;
            sent.add(client.setAsync(key(key), value(key, version))
                    .thenApply(done -> new Write(key, version, done.index(), System.nanoTime() - dueNanos)));
        }
        List<Write> done = sent.stream().map(CompletableFuture::join).toList();
        writes.addAll(done);
        return done.stream().mapToLong(Write::latencyNanos).sorted().toArray()[done.size() * 99 / 100] / 1e6;
    }

    /** Returns the version of each key as of a log index. */
    int[] versionsAt(long index) {
        int[] versions = new int[keys];
        long[] indexes = new long[keys];
        for (Write write : writes) {
            if (write.index() <= index && write.index() > indexes[write.key()]) {
                indexes[write.key()] = write.index();
                versions[write.key()] = write.version();
            }
        }
        return versions;
    }
}
