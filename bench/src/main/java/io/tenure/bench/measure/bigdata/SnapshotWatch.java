package io.tenure.bench.measure.bigdata;

import io.tenure.bench.harness.process.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Records latencies separately for operations that overlap a snapshot and for all others. A thread polls for
 * {@code snapshot.tmp} every few milliseconds.
 */
final class SnapshotWatch implements AutoCloseable {
    private static final Duration STEP = Duration.ofMillis(5);
    private static final long LATENCY_NANOS_MAX = 60_000_000_000L;
    private static final int DIGITS = 3;

    private final List<Path> directories;
    private final Thread thread = new Thread(this::watch, "snapshot-watch");
    private final Histogram during = new ConcurrentHistogram(LATENCY_NANOS_MAX, DIGITS);
    private final Histogram otherwise = new ConcurrentHistogram(LATENCY_NANOS_MAX, DIGITS);
    private volatile boolean stopping;
    private volatile boolean seen;
    private volatile long lastSeenNanos;
    private final AtomicInteger snapshots = new AtomicInteger();

    SnapshotWatch(List<Path> directories) {
        this.directories = directories;
        thread.setDaemon(true);
        thread.start();
    }

    private void watch() {
        try {
            while (!stopping) {
                boolean found =
                        directories.stream().anyMatch(directory -> Files.exists(directory.resolve("snapshot.tmp")));
                if (found) {
                    lastSeenNanos = System.nanoTime();
                    seen = true;
                } else if (seen) {
                    seen = false;
                    snapshots.incrementAndGet();
                }
                Await.pause(STEP);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    void ended(long invokeNanos, long returnNanos) {
        boolean overlaps = lastSeenNanos != 0 && lastSeenNanos - invokeNanos >= -STEP.toNanos();
        (overlaps ? during : otherwise).recordValue(Math.min(LATENCY_NANOS_MAX, returnNanos - invokeNanos));
    }

    /** Returns the number of finished snapshots. Overlapping snapshots on several nodes count as one. */
    int snapshots() {
        return snapshots.get();
    }

    /** Returns the latencies, in nanoseconds, of operations that overlapped a snapshot. */
    Histogram during() {
        return during;
    }

    /** Returns the latencies, in nanoseconds, of operations that overlapped no snapshot. */
    Histogram otherwise() {
        return otherwise;
    }

    @Override
    public void close() {
        stopping = true;
    }
}
