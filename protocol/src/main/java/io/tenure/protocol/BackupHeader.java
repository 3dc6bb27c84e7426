package io.tenure.protocol;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.zip.CRC32C;

/**
 * The first line of a backup file, which a snapshot follows: {@code tenure-backup 1 CLUSTER TIME CHECKSUM}.
 *
 * <p>Version 0.11.0 accepts no further field, so the nanoseconds of TIME are the tag of the founding.
 *
 * @param time the second in which the backup began, by the clock of the machine that took it
 * @param foundingTag nine digits of the cluster's founding ID, or 0 if it is unknown
 */
public record BackupHeader(String clusterId, Instant time, int foundingTag) {
    /** How every backup file begins, whatever its version. */
    public static final String MAGIC = "tenure-backup ";

    /** The maximum length of the header line. */
    public static final int BYTES_MAX = 256;

    private static final String VERSION = "1";

    private static final int TAG_MAX = 999_999_999;

    public BackupHeader {
        time = time.truncatedTo(ChronoUnit.SECONDS);
    }

    /** Creates the header for a cluster whose founding ID is unknown. */
    public BackupHeader(String clusterId, Instant time) {
        this(clusterId, time, 0);
    }

    /** Returns this header for the cluster with that founding ID, which may be 0. */
    public BackupHeader withFoundingId(long id) {
        return new BackupHeader(clusterId, time, id == 0 ? 0 : Math.floorMod(id, TAG_MAX) + 1);
    }

    /** Returns the line with its line feed. */
    public byte[] toBytes() {
        String text = MAGIC + VERSION + ' ' + clusterId + ' ' + time.plusNanos(foundingTag) + ' ';
        CRC32C checksum = new CRC32C();
        checksum.update(text.getBytes(StandardCharsets.US_ASCII));
        return (text + HexFormat.of().toHexDigits((int) checksum.getValue()) + '\n')
                .getBytes(StandardCharsets.US_ASCII);
    }

    /**
     * Parses the first bytes of a file.
     *
     * @throws IllegalArgumentException if they do not begin with a header; the message says why, for a user
     */
    public static BackupHeader parse(byte[] start) {
        String text = new String(start, StandardCharsets.ISO_8859_1);
        if (!text.startsWith(MAGIC)) {
            String kind = FileKind.explain(start).map(known -> "it " + known).orElseGet(() -> whatItIs(text));
            throw new IllegalArgumentException(kind + ". A backup is a file that \"kv backup\" has written");
        }
        String line = text.substring(0, text.indexOf('\n') + 1);
        if (line.endsWith("\r\n")) {
            throw new IllegalArgumentException(
                    "its line endings were converted to CRLF. Copy the original in binary mode");
        }
        String[] fields = line.split(" ", -1);
        if (fields.length > 2 && fields[1].matches("\\d{1,9}") && !fields[1].equals(VERSION)) {
            throw new IllegalArgumentException(
                    "it has backup format " + fields[1] + ", and this version reads only format " + VERSION);
        }
        try {
            Instant time = fields.length == 5 ? Instant.parse(fields[3]) : null;
            BackupHeader header =
                    time == null ? null : new BackupHeader(fields[2], time, time.get(ChronoField.NANO_OF_SECOND));
            if (header != null && Arrays.equals(header.toBytes(), line.getBytes(StandardCharsets.ISO_8859_1))) {
                return header;
            }
            throw new IllegalArgumentException("its first line is corrupt");
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException("its first line is corrupt", e);
        }
    }

    private static String whatItIs(String start) {
        if (start.isEmpty()) {
            return "it is empty";
        }
        if (start.replace("\0", "").matches("(?s)[\\x80-\\xff]{0,3}" + MAGIC + ".*")) {
            return "its encoding was changed by an editor or PowerShell. Use an unchanged copy";
        }
        if (start.startsWith("{") || start.startsWith("[")) {
            return "it looks like an export, which \"kv import\" reads";
        }
        return "it does not begin with \"" + MAGIC.strip() + '"';
    }
}
