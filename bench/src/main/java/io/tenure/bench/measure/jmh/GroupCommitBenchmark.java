package io.tenure.bench.measure.jmh;

import io.tenure.raft.Entry;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.AuxCounters;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Level;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/**
 * Measures group commit, in which the journal appends several entries and syncs once. The score counts groups. Each
 * iteration uses a new log.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.Throughput)
@OutputTimeUnit(TimeUnit.SECONDS)
public class GroupCommitBenchmark extends Forked {
    /** The directory in which the log is created. */
    @Param(ScratchDirectory.DEFAULT)
    public String folder;

    /** The number of entries per fsync. */
    @Param({"1", "8", "64", "512"})
    public int batch;

    @Param("100")
    public int valueBytes;

    private ScratchDirectory scratch;
    private LogOnDisk log;
    private List<Entry> entries;

    /** Reports the throughput in entries and in fsyncs. */
    @State(Scope.Thread)
    @AuxCounters(AuxCounters.Type.OPERATIONS)
    public static class Counts {
        public long entries;

        public long forces;
    }

    @Setup(Level.Iteration)
    public void setUp() throws IOException {
        scratch = new ScratchDirectory(folder);
        log = new LogOnDisk(scratch.path().resolve("node"), NodesInProcess.identity(0));
        entries = Writes.batch(batch, valueBytes, 1);
    }

    @TearDown(Level.Iteration)
    public void tearDown() throws IOException {
        log.close();
        scratch.close();
    }

    /** Appends one group and syncs it. */
    @Benchmark
    public void group(Counts counts) {
        long before = log.fsyncs();
        log.append(entries);
        counts.entries += batch;
        counts.forces += log.fsyncs() - before;
    }
}
