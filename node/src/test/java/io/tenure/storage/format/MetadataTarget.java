package io.tenure.storage.format;

import static io.tenure.storage.wal.JournalFixture.checksum;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Fuzzes {@code metadata.txt}: the input must be rejected or round-trip. It is tried as it is, and with a valid
 * checksum.
 */
public final class MetadataTarget {
    private static final int FORMAT_AT = "format ".length();

    private MetadataTarget() {}

    public static void run(byte[] input) {
        parse(input);
        parse(withChecksum(new String(input, StandardCharsets.UTF_8)));
    }

    static byte[] withChecksum(String lines) {
        return (lines + "checksum " + checksum(lines, StandardCharsets.UTF_8) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    private static void parse(byte[] bytes) {
        Metadata metadata;
        try {
            metadata = Metadata.parse(bytes);
        } catch (IllegalArgumentException e) {
            return;
        }
        byte[] again = metadata.toBytes();
        boolean isOlder = bytes.length < again.length && bytes[FORMAT_AT] == '1';
        if (!isOlder && !Arrays.equals(again, bytes)) {
            throw new AssertionError("re-encoded differently: " + metadata);
        }
        if (!Metadata.parse(again).equals(metadata)) {
            throw new AssertionError("parsed differently: " + metadata);
        }
    }
}
