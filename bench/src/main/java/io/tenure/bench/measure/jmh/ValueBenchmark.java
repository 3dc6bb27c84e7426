package io.tenure.bench.measure.jmh;

import io.tenure.bench.harness.load.ValueKind;
import io.tenure.raft.Entry;
import io.tenure.storage.entry.Change;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.entry.LineParser;
import io.tenure.storage.entry.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** The time to turn one large value into its log line, and back. Snapshots use the same encoder and parser. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class ValueBenchmark extends Forked {
    /** The total size of the generated values. With less data, the CPU's branch predictor would memorize them. */
    private static final int ALL_VALUES_BYTES = 1 << 20;

    /** What a value contains. */
    @Param
    public ValueKind kind;

    @Param({"4096", "102400"})
    public int valueBytes;

    private final LineEncoder encoder = new LineEncoder();
    private final LineParser parser = new LineParser();
    private final List<List<Change>> writes = new ArrayList<>();
    private final List<Entry> entries = new ArrayList<>();
    private int next;

    /** Generates the values and their lines. */
    @Setup
    public void setUp() {
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i <= ALL_VALUES_BYTES / valueBytes; i++) {
            byte[] keyValue = KeyValue.of(Writes.key(i), Writes.value(valueBytes));
            System.arraycopy(kind.generate(valueBytes, random), 0, keyValue, KeyValue.valueStart(keyValue), valueBytes);
            writes.add(List.of(new Change(Operation.SET, keyValue)));
        }
        while (entries.size() < writes.size()) {
            entries.add(encode());
        }
    }

    /** Measures the encoding of a log line, which the leader does once per write. */
    @Benchmark
    public Entry encode() {
        next = (next + 1) % writes.size();
        encoder.append(writes.get(next), Writes.SESSION, 1, Writes.TERM);
        return encoder.finish().get(0);
    }

    /** Measures the validation and decoding of a log line, which every node does to apply a write. */
    @Benchmark
    public int parse() {
        next = (next + 1) % entries.size();
        parser.parse(entries.get(next));
        return parser.valueLength();
    }
}
