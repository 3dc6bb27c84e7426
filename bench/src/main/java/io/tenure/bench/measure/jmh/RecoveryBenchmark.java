package io.tenure.bench.measure.jmh;

import io.tenure.raft.Entry;
import io.tenure.storage.disk.FileDisk;
import io.tenure.storage.wal.Journal;
import io.tenure.storage.wal.JournalLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the recovery of a log without a snapshot, after a clean shutdown and with the files in the page cache.
 * Divide {@code mebibytes} by the score to get MiB per second.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.SingleShotTime)
@OutputTimeUnit(TimeUnit.SECONDS)
@Warmup(iterations = 2)
@Measurement(iterations = 5)
public class RecoveryBenchmark extends Forked {
    private static final int BATCH = 4_096;

    /** The directory in which the log is created. */
    @Param(ScratchDirectory.DEFAULT)
    public String folder;

    /** Size of the log. */
    @Param("64")
    public int mebibytes;

    @Param("100")
    public int valueBytes;

    private ScratchDirectory scratch;
    private Path nodeDirectory;
    private NodesInProcess node;
    private Journal journal;

    @Setup
    public void setUp() throws IOException {
        scratch = new ScratchDirectory(folder);
        nodeDirectory = NodesInProcess.nodeDirectory(scratch.path(), 0);
        node = new NodesInProcess(1, scratch.path(), "shared");
        try (LogOnDisk log = new LogOnDisk(nodeDirectory, NodesInProcess.identity(0))) {
            long bytesLeft = (long) mebibytes << 20;
            for (int first = 1; bytesLeft > 0; first += BATCH) {
                List<Entry> entries = Writes.batch(BATCH, valueBytes, first);
                log.append(entries);
                bytesLeft -= entries.stream().mapToLong(Entry::length).sum();
            }
            log.recordAllCommitted();
        }
    }

    /** Closes the node or journal that the invocation opened. */
    @TearDown(Level.Invocation)
    public void stop() {
        node.close();
        if (journal != null) {
            journal.close();
            journal = null;
        }
    }

    @TearDown
    public void tearDown() throws IOException {
        scratch.close();
    }

    /** Measures only the journal, which reads and verifies every entry. */
    @Benchmark
    public long journal() {
        journal = Journal.open(
                new FileDisk(),
                nodeDirectory.toString(),
                NodesInProcess.identity(0),
                JournalLimits.DEFAULT,
                new SplittableRandom(1),
                (index, entry, committed, tagLost) -> {});
        return journal.lastIndex();
    }

    /** Measures a whole node start, which also rebuilds the session table and the store. */
    @Benchmark
    public void nodeStart() {
        node.start();
    }
}
