package io.tenure.client;

import com.google.protobuf.ByteString;
import io.tenure.protocol.Limits;
import io.tenure.protocol.Spans;
import io.tenure.protocol.proto.ClientRequest;
import io.tenure.protocol.proto.KeySpan;
import io.tenure.protocol.proto.ScanRequest;
import java.util.Objects;

/** Asks for a {@link Page} of keys: {@code Scan.of(prefix("user/")).reversed().withLimit(10)}. Immutable; each method returns a copy. */
public final class Scan {
    private static final int LIMIT_DEFAULT = 250;

    private final ScanRequest wire;
    /** Null for those of the client. */
    private final ReadOptions readOptions;

    private Scan(ScanRequest.Builder wire, ReadOptions readOptions) {
        this.wire = wire.build();
        this.readOptions = readOptions;
    }

    /** The first 250 keys of the range with their values, in the client's read mode. */
    public static Scan of(KeyRange range) {
        return new Scan(
                ScanRequest.newBuilder()
                        .setSpan(Objects.requireNonNull(range, "range is null").wire)
                        .setLimit(LIMIT_DEFAULT),
                null);
    }

    /**
     * With so many keys a page; one ends early at 1 MiB. With 0 the keys are only counted.
     *
     * @throws IllegalArgumentException unless it is 0 to 1,000
     */
    public Scan withLimit(int keys) {
        if (keys < 0 || keys > Limits.KEYS_A_REQUEST_MAX) {
            throw new IllegalArgumentException(
                    "the limit is " + keys + "; a page has 0 to " + Limits.KEYS_A_REQUEST_MAX + " keys");
        }
        return new Scan(wire.toBuilder().setLimit(keys), readOptions);
    }

    /** From the last key to the first. */
    public Scan reversed() {
        return new Scan(wire.toBuilder().setReverse(true), readOptions);
    }

    /** With all values left empty. */
    public Scan keysOnly() {
        return new Scan(wire.toBuilder().setKeysOnly(true), readOptions);
    }

    /** Read in this way. */
    public Scan withReadOptions(ReadOptions newOptions) {
        return new Scan(wire.toBuilder(), Objects.requireNonNull(newOptions, "readOptions is null"));
    }

    /** What is left once it has come to that key, in a state that has that index at least. */
    Scan beyond(ByteString key, long index) {
        KeySpan.Builder span = wire.getSpan().toBuilder();
        return new Scan(
                wire.toBuilder()
                        .setLeastIndex(index)
                        .setSpan(wire.getReverse() ? span.setEnd(key) : span.setStart(Spans.behind(key))),
                readOptions);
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
