package io.tenure.bench;

import io.tenure.bench.floor.Forces;
import io.tenure.bench.process.Await;
import io.tenure.bench.process.ThreadState;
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
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;

/**
 * Notes the slowest writes of a load, and how much of each was the disk's own, in two ways. A thread appends to a file on the nodes' disk
 * and forces it, fifty times a second; that misses much where a journal makes many requests in a row, each a little late. So another one
 * looks a hundred times a second whether the leader's journal waits for the disk. Any thread tells of writes.
 */
final class SlowWrites implements AutoCloseable {
    private static final Duration SLOW_WRITE = Duration.ofMillis(250);
    private static final Duration STEP = Duration.ofMillis(20);

    private static final Duration LOOK = Duration.ofMillis(10);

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
    private final Queue<Span> journalWaits = new ConcurrentLinkedQueue<>();
    private final List<FutureTask<Void>> probes;
    private final boolean seesJournal;
    private volatile boolean stopping;

    /** Begins to force a file in {@code folder}, and to look at the journal of that process if the system shows it. */
    SlowWrites(Path folder, long leaderPid) throws IOException {
        Optional<ThreadState> journal = ThreadState.of(leaderPid, "tenure-journal");
        seesJournal = journal.isPresent();
        probes = List.of(
                start("disk-probe", () -> force(folder.resolve("probe"))),
                start("journal-probe", () -> journal.isPresent() ? look(journal.get()) : null));
    }

    private static FutureTask<Void> start(String name, Callable<Void> work) {
        FutureTask<Void> task = new FutureTask<>(work);
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
        return task;
    }

    private Void look(ThreadState journal) throws IOException, InterruptedException {
        while (!stopping) {
            long from = System.nanoTime();
            Await.pause(LOOK);
            if (journal.waitsForDisk()) {
                journalWaited(from, System.nanoTime());
            }
        }
        return null;
    }

    /** Notes the time since the look before, at whose end the journal waited. */
    void journalWaited(long fromNanos, long toNanos) {
        journalWaits.add(new Span(fromNanos, toNanos));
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
                "  after %d s a write of %.0f ms; for %.0f of them the disk kept another process waiting, too%s",
                second,
                write.nanos() / 1e6,
                sharedMillis(write, slowForces),
                seesJournal
                        ? ", for " + Math.round(sharedMillis(write, journalWaits)) + " the leader's journal"
                        : "")));
        return lines;
    }

    private static double sharedMillis(Span write, Queue<Span> waits) {
        return waits.stream().mapToLong(write::sharedNanos).sum() / 1e6;
    }

    @Override
    public void close() {
        stopping = true;
    }
}
