package io.tenure.protocol;

import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What follows a backup in the file of {@code etcdctl snapshot save}: a line that fills its last block of 512 bytes,
 * and the SHA-256 of all that precedes it. etcdctl keeps only a file of such a size. Readers skip it, because the
 * backup's own checksums cover all that they use.
 */
public final class BackupTrailer {
    private static final String WORD = "sha256";
    private static final int BLOCK_BYTES = 512;
    private static final int DIGEST_BYTES = 32;
    private static final Pattern AT_END =
            Pattern.compile(WORD + " {0," + (BLOCK_BYTES - 1) + "}\n.{" + DIGEST_BYTES + "}\\z", Pattern.DOTALL);

    /** The size of the longest trailer. */
    public static final int BYTES_MAX = WORD.length() + BLOCK_BYTES + DIGEST_BYTES;

    private BackupTrailer() {}

    /** Returns the line that follows a backup of this size. */
    public static byte[] lineAfter(long backupBytes) {
        int spaces = Math.floorMod(-(backupBytes + WORD.length() + 1), BLOCK_BYTES);
        return (WORD + " ".repeat(spaces) + '\n').getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns the size of the whole trailer that follows a backup of this size. */
    public static int bytesAfter(long backupBytes) {
        return lineAfter(backupBytes).length + DIGEST_BYTES;
    }

    /**
     * Returns the size of the trailer with which the first {@code length} of these bytes end, or 0 if they have none.
     */
    public static int bytesIn(byte[] bytes, int length) {
        int count = Math.min(length, BYTES_MAX);
        Matcher trailer = AT_END.matcher(new String(bytes, length - count, count, StandardCharsets.ISO_8859_1));
        return trailer.find() ? count - trailer.start() : 0;
    }
}
