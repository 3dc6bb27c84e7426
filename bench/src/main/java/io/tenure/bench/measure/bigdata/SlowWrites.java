package io.tenure.bench.measure.bigdata;

import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ThreadState;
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
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;

/**
 * Records the slowest writes of a load, and estimates how much of each was due to the disk. One probe thread syncs a
 * file on the same disk 50 times a second. That misses series of slightly slow requests, so a second thread samples 100
 * times a second whether the nodes' journal threads are waiting for the disk. A late sample means that the whole
 * machine stalled. Thread-safe.
 */
final class SlowWrites implements AutoCloseable {
    /** The approximate size in logs.txt and logs.idx of a SET with a 16-byte key and a 100-byte value. */
    private static final int RECORD_BYTES = 192;

    private static final Duration SLOW_WRITE = Duration.ofMillis(250);
    private static final Duration STEP = Duration.ofMillis(20);

    private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(10);
    private static final Duration LATE_SAMPLE = Duration.ofMillis(50);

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
    private final Queue<Span> slowFsyncs = new ConcurrentLinkedQueue<>();
    private final Queue<Span> leaderWaits = new ConcurrentLinkedQueue<>();
    private final Queue<Span> journalWaits = new ConcurrentLinkedQueue<>();
    private final Queue<Span> lateSamples = new ConcurrentLinkedQueue<>();
    private final List<FutureTask<Void>> probes;
    private final boolean seesJournal;
    private volatile boolean stopping;

    /** Starts the probes. {@code pids} lists the nodes' processes, with the leader first. */
    SlowWrites(Path directory, List<Long> pids) throws IOException {
        List<ThreadState> journals = new ArrayList<>();
        for (long pid : pids) {
            ThreadState.of(pid, "tenure-journal").ifPresent(journals::add);
        }
        seesJournal = journals.size() == pids.size();
        probes = List.of(
                start("disk-probe", () -> probeDisk(directory.resolve("probe"))),
                start("journal-probe", () -> seesJournal ? sampleJournals(journals) : null));
    }

    private static FutureTask<Void> start(String name, Callable<Void> work) {
        FutureTask<Void> task = new FutureTask<>(work);
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
        return task;
    }

    private Void sampleJournals(List<ThreadState> journals) throws IOException, InterruptedException {
        while (!stopping) {
            long from = System.nanoTime();
            Await.pause(SAMPLE_INTERVAL);
            boolean leaderWaits = journals.get(0).waitsForDisk();
            boolean followerWaits = false;
            for (ThreadState journal : journals.subList(1, journals.size())) {
                followerWaits |= journal.waitsForDisk();
            }
            sampled(from, System.nanoTime(), leaderWaits, followerWaits);
        }
        return null;
    }

    /** Records the interval since the previous sample, and which journals were waiting at its end. */
    void sampled(long fromNanos, long toNanos, boolean leaderWaited, boolean followerWaited) {
        Span span = new Span(fromNanos, toNanos);
        if (span.nanos() > LATE_SAMPLE.toNanos()) {
            lateSamples.add(span);
            return;
        }
        if (leaderWaited) {
            leaderWaits.add(span);
        }
        if (leaderWaited || followerWaited) {
            journalWaits.add(span);
        }
    }

    private Void probeDisk(Path path) throws IOException, InterruptedException {
        try (FileChannel file = FileChannel.open(
                path, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE)) {
            while (!stopping) {
                long from = System.nanoTime();
                file.write(ByteBuffer.allocate(RECORD_BYTES));
                file.force(false);
                synced(from, System.nanoTime());
                Await.pause(STEP);
            }
        }
        return null;
    }

    void synced(long fromNanos, long toNanos) {
        if (toNanos - fromNanos > STEP.toNanos()) {
            slowFsyncs.add(new Span(fromNanos, toNanos));
        }
    }

    void ended(long invokeNanos, long returnNanos) {
        longestNanos.accumulate(returnNanos - invokeNanos);
        if (returnNanos - invokeNanos > SLOW_WRITE.toNanos()) {
            long second = TimeUnit.NANOSECONDS.toSeconds(invokeNanos - beginNanos);
            slowestBySecond.merge(second, new Span(invokeNanos, returnNanos), (a, b) -> a.nanos() > b.nanos() ? a : b);
        }
    }

    /** Stops the probes. Returns a line for the longest write, and one for each second that had slow writes. */
    List<String> report() throws IOException, InterruptedException {
        close();
        try {
            for (FutureTask<Void> probe : probes) {
                probe.get();
            }
        } catch (ExecutionException e) {
            throw new IOException("the disk can't be watched: " + e.getCause(), e);
        }
        List<String> lines = new ArrayList<>();
        lines.add(String.format(Locale.ROOT, "  longest write %.0f ms", longestNanos.get() / 1e6));
        slowestBySecond.forEach((second, write) -> lines.add(String.format(
                Locale.ROOT,
                "  after %d s, a write of %.0f ms; disk waits during it: fsync probe %.0f ms%s",
                second,
                write.nanos() / 1e6,
                sharedMillis(write, slowFsyncs),
                seesJournal ? journalsDuring(write) : "")));
        return lines;
    }

    private String journalsDuring(Span write) {
        return String.format(
                Locale.ROOT,
                ", any journal %.0f ms, leader's journal %.0f ms; machine stalled %.0f ms",
                sharedMillis(write, journalWaits),
                sharedMillis(write, leaderWaits),
                sharedMillis(write, lateSamples));
    }

    private static double sharedMillis(Span write, Queue<Span> waits) {
        return waits.stream().mapToLong(write::sharedNanos).sum() / 1e6;
    }

    @Override
    public void close() {
        stopping = true;
    }
}
