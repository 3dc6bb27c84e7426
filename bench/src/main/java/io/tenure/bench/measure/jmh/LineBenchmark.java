package io.tenure.bench.measure.jmh;

import io.tenure.raft.Entry;
import io.tenure.storage.entry.IndexRecord;
import io.tenure.storage.entry.LineEncoder;
import io.tenure.storage.entry.LineParser;
import io.tenure.storage.entry.Operation;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * Measures the cost per entry of a human-readable log. {@code encode} and {@code parse} cover only the line in
 * {@code logs.txt}. The {@code Sealed} variants add the checksummed record in {@code logs.idx}. The {@code Binary}
 * variants are their baseline, with the same fields and checksum in a binary record.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class LineBenchmark extends Forked {
    private static final int BATCH = 64;
    private static final long TERM = 7;
    private static final long SESSION = 1;
    private static final String KEY = "user:000001";

    @Param({"10", "100", "1000"})
    public int valueBytes;

    /** Whether the value holds characters that need an escape. */
    @Param({"false", "true"})
    public boolean escaped;

    private final LineEncoder encoder = new LineEncoder();
    private final LineParser parser = new LineParser();
    private DirectBuffer request;
    private DirectBuffer key;
    private DirectBuffer value;
    private List<Entry> entries;
    private final IndexRecord record = new IndexRecord();
    private final ByteBuffer records = ByteBuffer.allocate(BATCH * IndexRecord.LENGTH);
    private final BinaryRecord binary = new BinaryRecord();
    private ByteBuffer binaryRecords;

    /** Prepares one request and its encoded batches. */
    @Setup
    public void setUp() {
        String text = escaped ? "two words ".repeat(valueBytes / 10) : "x".repeat(valueBytes);
        request = new UnsafeBuffer((KEY + text).getBytes(StandardCharsets.UTF_8));
        key = new UnsafeBuffer(request, 0, KEY.length());
        value = new UnsafeBuffer(request, KEY.length(), text.length());
        entries = encode();
        encodeSealed();
        binaryRecords = ByteBuffer.allocate(BATCH * BinaryRecord.length(key.capacity(), value.capacity()));
        encodeBinary();
    }

    /** Encodes a batch of identical writes as log lines. */
    @Benchmark
    @OperationsPerInvocation(BATCH)
    public List<Entry> encode() {
        encoder.begin();
        for (int i = 0; i < BATCH; i++) {
            encoder.append(Operation.SET, key, value, SESSION, i + 1, TERM);
        }
        return encoder.finish();
    }

    /** Parses a batch of log lines. */
    @Benchmark
    @OperationsPerInvocation(BATCH)
    public long parse() {
        long hashes = 0;
        for (Entry entry : entries) {
            parser.parse(entry.bytes(), entry.offset(), entry.length());
            hashes += parser.keyHash() + parser.value().length();
        }
        return hashes;
    }

    /** As {@link #encode}, with the index records. */
    @Benchmark
    @OperationsPerInvocation(BATCH)
    public List<Entry> encodeSealed() {
        List<Entry> encoded = encode();
        records.clear();
        long offset = 0;
        int checksum = 0;
        for (Entry entry : encoded) {
            record.set(offset, entry.length(), entry.session(), entry.number(), entry.keyHash(), 0);
            checksum = record.seal(checksum, entry.bytes(), entry.offset());
            record.writeTo(records);
            offset += entry.length();
        }
        return encoded;
    }

    /** As {@link #parse}, with the index records. */
    @Benchmark
    @OperationsPerInvocation(BATCH)
    public long parseSealed() {
        long hashes = 0;
        int checksum = 0;
        int position = 0;
        for (Entry entry : entries) {
            record.readFrom(records, position);
            if (!record.checksumMatches(checksum, entry.bytes(), entry.offset())) {
                throw new IllegalStateException("not what was written");
            }
            parser.parse(entry.bytes(), entry.offset(), entry.length());
            hashes += record.keyHash() + parser.key().length() + parser.value().length();
            checksum = record.checksum();
            position += IndexRecord.LENGTH;
        }
        return hashes;
    }

    /** Encodes a batch of identical writes as binary records. */
    @Benchmark
    @OperationsPerInvocation(BATCH)
    public ByteBuffer encodeBinary() {
        binaryRecords.clear();
        int checksum = 0;
        for (int i = 0; i < BATCH; i++) {
            checksum = binary.append(binaryRecords, checksum, request, key.capacity(), SESSION, i + 1, TERM);
        }
        return binaryRecords;
    }

    /** Parses a batch of binary records. */
    @Benchmark
    @OperationsPerInvocation(BATCH)
    public long parseBinary() {
        binaryRecords.rewind();
        long hashes = 0;
        int checksum = 0;
        for (int i = 0; i < BATCH; i++) {
            checksum = binary.read(binaryRecords, checksum);
            hashes += binary.keyHash() + binary.key().length() + binary.value().length();
        }
        return hashes;
    }
}
