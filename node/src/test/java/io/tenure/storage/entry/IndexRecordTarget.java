package io.tenure.storage.entry;

import static io.tenure.fuzz.FuzzAssertions.require;

import io.tenure.fuzz.Choices;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Fuzzes an index record: it must round-trip, and its checksum must detect any flipped bit. */
public final class IndexRecordTarget {
    private static final int INDEX_MAX = 64;

    private IndexRecordTarget() {}

    public static void run(byte[] input) {
        Choices choices = Choices.of(input);
        int previous = (int) choices.number();
        int flip = choices.below(IndexRecord.LENGTH * 8);
        byte[] bytes = Arrays.copyOf(choices.bytes(IndexRecord.LENGTH), IndexRecord.LENGTH);
        byte[] line = choices.rest();
        ByteBuffer.wrap(bytes).order(java.nio.ByteOrder.LITTLE_ENDIAN).putInt(8, line.length);
        IndexRecord record = new IndexRecord();
        record.readFrom(ByteBuffer.wrap(bytes), 0);
        require(Arrays.equals(written(record), bytes), "re-encoded differently");

        record.isTorn(previous, choices.below(3), line, 0, choices.flip(), choices.below(INDEX_MAX));
        require(Arrays.equals(written(record), bytes), "isTorn changed the record");

        record.seal(previous, line, 0);
        require(record.checksumMatches(previous, line, 0), "a fresh checksum does not match");
        require(!record.checksumMatches(~previous, line, 0), "the checksum ignores the previous record");
        byte[] sealed = written(record);
        sealed[flip / 8] ^= (byte) (1 << (flip % 8));
        record.readFrom(ByteBuffer.wrap(sealed), 0);
        if (record.length() == line.length) {
            require(!record.checksumMatches(previous, line, 0), "a flipped bit is not detected");
        }
    }

    private static byte[] written(IndexRecord record) {
        ByteBuffer target = ByteBuffer.allocate(IndexRecord.LENGTH);
        record.writeTo(target);
        return target.array();
    }
}
