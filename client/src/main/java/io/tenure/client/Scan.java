package io.tenure.client;

import com.google.protobuf.ByteString;
import io.tenure.protocol.Limits;
import io.tenure.protocol.Spans;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.PastScanRequest;
import io.tenure.protocol.proto.ScanRequest;
import java.util.Objects;

/**
 * A request for a {@link Page} of keys, such as {@code Scan.of(prefix("user/")).reversed().withLimit(10)}. It is
 * immutable.
 */
public final class Scan {
    private static final int LIMIT_DEFAULT = Limits.orShrunk(250, 3);

    private final ScanRequest wire;
    /** Null to use the client's default read options. */
    private final ReadOptions readOptions;

    private Scan(ScanRequest.Builder wire, ReadOptions readOptions) {
        this.wire = wire.build();
        this.readOptions = readOptions;
    }

    /** Returns a scan of the first 250 keys of the range and their values, in the client's default read mode. */
    public static Scan of(KeyRange range) {
        return new Scan(
                ScanRequest.newBuilder()
                        .setSpan(Objects.requireNonNull(range, "range is null").wire)
                        .setLimit(LIMIT_DEFAULT),
                null);
    }

    /**
     * Returns a copy with the given maximum number of keys per page. A page also ends when it reaches 1 MiB. A limit of
     * 0 only counts the keys.
     *
     * @throws IllegalArgumentException if the limit is not from 0 to 1,000
     */
    public Scan withLimit(int keys) {
        if (keys < 0 || keys > Limits.KEYS_A_REQUEST_MAX) {
            throw new IllegalArgumentException(
                    "the limit is " + keys + "; it must be 0 to " + Limits.KEYS_A_REQUEST_MAX + " keys");
        }
        return new Scan(wire.toBuilder().setLimit(keys), readOptions);
    }

    /** Returns a copy that scans in descending order. */
    public Scan reversed() {
        return new Scan(wire.toBuilder().setReverse(true), readOptions);
    }

    /** Returns a copy that omits the values. {@link KeyEntry#value} then returns an empty string. */
    public Scan keysOnly() {
        return new Scan(wire.toBuilder().setKeysOnly(true), readOptions);
    }

    /** Returns a copy that uses the given read options. */
    public Scan withReadOptions(ReadOptions newOptions) {
        return new Scan(wire.toBuilder(), Objects.requireNonNull(newOptions, "readOptions is null"));
    }

    /** Returns the scan for the keys after {@code key}, which must read a state at {@code index} or later. */
    Scan beyond(ByteString key, long index) {
        KeySpan.Builder span = wire.getSpan().toBuilder();
        return new Scan(
                wire.toBuilder()
                        .setLeastIndex(index)
                        .setSpan(wire.getReverse() ? span.setEnd(key) : span.setStart(Spans.behind(key))),
                readOptions);
    }

    KeySpan span() {
        return wire.getSpan();
    }

    Scan over(KeySpan span) {
        return new Scan(wire.toBuilder().setSpan(span), readOptions);
    }

    PastScanRequest at(long revision) {
        return PastScanRequest.newBuilder()
                .setSpan(wire.getSpan())
                .setRevision(revision)
                .setLimit(wire.getLimit())
                .setReverse(wire.getReverse())
                .setKeysOnly(wire.getKeysOnly())
                .build();
    }

    ClientRequest request(ReadMode usual) {
        ReadOptions options = readOptions == null ? ReadOptions.of(usual) : readOptions;
        return ClientRequest.newBuilder()
                .setScan(wire.toBuilder()
                        .setMode(Call.Read.onTheWire(options.mode()))
                        .setStalenessMillisMax(options.maxStaleness().toMillis()))
                .build();
    }
}
