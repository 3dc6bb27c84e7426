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
 * Measures how long the journal takes to append one entry and fsync it, without the log thread and its queue. Each
 * iteration uses a new log.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.SampleTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class AppendForceBenchmark extends Forked {
    /** The directory in which the log is created. */
    @Param(ScratchDirectory.DEFAULT)
    public String folder;

    @Param("100")
    public int valueBytes;

    private ScratchDirectory scratch;
    private LogOnDisk log;
    private List<Entry> entry;

    /** Reports the number of fsyncs next to the number of appends. */
    @State(Scope.Thread)
    @AuxCounters(AuxCounters.Type.EVENTS)
    public static class Counts {
        public long appends;

        public long forces;
    }

    @Setup(Level.Iteration)
    public void setUp() throws IOException {
        scratch = new ScratchDirectory(folder);
        log = new LogOnDisk(scratch.path().resolve("node"), NodesInProcess.identity(0));
        entry = Writes.batch(1, valueBytes, 1);
    }

    @TearDown(Level.Iteration)
    public void tearDown() throws IOException {
        log.close();
        scratch.close();
    }

    /** Appends one entry and syncs it. */
    @Benchmark
    public void oneEntry(Counts counts) {
        long before = log.fsyncs();
        log.append(entry);
        counts.appends++;
        counts.forces += log.fsyncs() - before;
    }
}
