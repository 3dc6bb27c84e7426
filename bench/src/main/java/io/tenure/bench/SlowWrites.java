package io.tenure.bench;

import io.tenure.bench.floor.Forces;
import io.tenure.bench.process.Await;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;

/**
 * Notes the slowest writes of a load, and how much of each was the disk's own: a thread of its own appends to a file on the nodes' disk
 * and forces it, fifty times a second. Any thread tells of writes.
 */
final class SlowWrites implements AutoCloseable {
    private static final Duration SLOW_WRITE = Duration.ofMillis(250);
    private static final Duration STEP = Duration.ofMillis(20);

    private record Span(long fromNanos, long toNanos) {
        long nanos() {
            return toNanos - fromNanos;
        }

        long sharedNanos(Span other) {
            return Math.max(0, Math.min(toNanos, other.toNanos) - Math.max(fromNanos, other.fromNanos));
        }
    }

    private final long beginNanos = System.nanoTime();
    private final LongAccumulator longestNanos = new LongAccumulator(Math::max, 0);
    private final Map<Long, Span> slowestBySecond = new ConcurrentSkipListMap<>();
    private final Queue<Span> slowForces = new ConcurrentLinkedQueue<>();
    private final FutureTask<Void> probe;
    private volatile boolean stopping;

    /** Begins to force a file in {@code folder}. */
    SlowWrites(Path folder) {
        probe = new FutureTask<>(() -> force(folder.resolve("probe")));
        Thread thread = new Thread(probe, "disk-probe");
        thread.setDaemon(true);
        thread.start();
    }

    private Void force(Path path) throws IOException, InterruptedException {
        try (FileChannel file = FileChannel.open(
                path, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE)) {
            while (!stopping) {
                long from = System.nanoTime();
                file.write(ByteBuffer.allocate(Forces.RECORD_BYTES));
                file.force(false);
                forced(from, System.nanoTime());
                Await.pause(STEP);
            }
        }
        return null;
    }

    /** Notes a force that has just ended. */
    void forced(long fromNanos, long toNanos) {
        if (toNanos - fromNanos > STEP.toNanos()) {
            slowForces.add(new Span(fromNanos, toNanos));
        }
    }

    /** Notes a write that has just ended. */
    void ended(long invokeNanos, long returnNanos) {
        longestNanos.accumulate(returnNanos - invokeNanos);
        if (returnNanos - invokeNanos > SLOW_WRITE.toNanos()) {
            long second = TimeUnit.NANOSECONDS.toSeconds(invokeNanos - beginNanos);
            slowestBySecond.merge(second, new Span(invokeNanos, returnNanos), (a, b) -> a.nanos() > b.nanos() ? a : b);
        }
    }

    /** Ends the watch; a line for the longest write, and one for each second with slow ones. */
    List<String> report() throws IOException, InterruptedException {
        close();
        try {
            probe.get();
        } catch (ExecutionException e) {
            throw new IOException("the disk can't be watched: " + e.getCause(), e);
        }
        List<String> lines = new ArrayList<>();
        lines.add(String.format(Locale.ROOT, "  longest write %.0f ms", longestNanos.get() / 1e6));
        slowestBySecond.forEach((second, write) -> lines.add(String.format(
                Locale.ROOT,
                "  after %d s a write of %.0f ms; for %.0f of them the disk kept another process waiting, too",
                second,
                write.nanos() / 1e6,
                slowForces.stream().mapToLong(write::sharedNanos).sum() / 1e6)));
        return lines;
    }

    @Override
    public void close() {
        stopping = true;
    }
}
