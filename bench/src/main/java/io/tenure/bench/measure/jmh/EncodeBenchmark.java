package io.tenure.bench.measure.jmh;

import io.tenure.raft.Entry;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.entry.Operation;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * Measures how long it takes to encode off-heap requests as log entries. The score is for the whole batch, and excludes
 * the session table and the Raft core.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class EncodeBenchmark extends Forked {
    /** The number of requests that are encoded together. */
    @Param({"1", "64"})
    public int batch;

    @Param("100")
    public int valueBytes;

    private final LineEncoder encoder = new LineEncoder();
    private UnsafeBuffer key;
    private UnsafeBuffer value;

    /** Stores a request off-heap, as the client ring buffer does. */
    @Setup
    public void setUp() {
        key = outsideTheHeap(Writes.key(1));
        value = outsideTheHeap(Writes.value(valueBytes));
    }

    private static UnsafeBuffer outsideTheHeap(String text) {
        UnsafeBuffer buffer = new UnsafeBuffer(ByteBuffer.allocateDirect(text.length()));
        buffer.putStringWithoutLengthAscii(0, text);
        return buffer;
    }

    /** Encodes one batch. */
    @Benchmark
    public List<Entry> requestsToEntries() {
        encoder.begin();
        for (int i = 0; i < batch; i++) {
            encoder.append(Operation.SET, key, value, Writes.SESSION, i + 1, Writes.TERM);
        }
        return encoder.finish();
    }
}
