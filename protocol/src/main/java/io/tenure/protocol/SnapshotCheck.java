package io.tenure.protocol;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/** Compares a snapshot, as its bytes pass by, with the checksum in its last line, and counts its visible keys. */
public final class SnapshotCheck {
    /** The first two lines fit into this many bytes, and so does the last one. */
    private static final int EDGE_BYTES = 128;

    private static final Pattern START = Pattern.compile("tenure-snapshot (\\d{1,9})\nlast (\\d{1,18}) ");
    private static final Pattern END = Pattern.compile("(?<=\n)end (\\d{1,18}) ([0-9a-f]{8})\n\\z");

    private static final int FORMAT_WITH_HIDDEN_KEYS = 6;

    /** How the line of each of the etcd port's {@link HiddenKeys} begins, with the line feed before it. */
    private static final byte[] HIDDEN_LINE =
            ("\nSET " + "\\xff".repeat(8) + "tenure/").getBytes(StandardCharsets.US_ASCII);

    private final CRC32C checksum = new CRC32C();
    private ByteString head = ByteString.EMPTY;
    private ByteString tail = ByteString.EMPTY;
    private long bytes;
    private long hiddenLines;

    /** How many bytes of {@link #HIDDEN_LINE} the newest bytes match. */
    private int matchedBytes;

    /**
     * What a verified backup contains.
     *
     * @param index the last log entry that it includes
     */
    public record Contents(long keys, long index, long bytes) {}

    /** Counts the backup's first line, which precedes the snapshot, in its size. */
    public SnapshotCheck(long headerBytes) {
        bytes = headerBytes;
    }

    /** Adds the next bytes, and returns the older bytes that they have pushed out of {@link #tail}. */
    public ByteString add(ByteString part) {
        bytes += part.size();
        countHiddenLines(part.toByteArray());
        head = head.concat(part.substring(0, Math.min(part.size(), EDGE_BYTES - head.size())));
        ByteString all = tail.concat(part);
        ByteString passed = all.substring(0, Math.max(0, all.size() - EDGE_BYTES));
        passed.asReadOnlyByteBufferList().forEach(checksum::update);
        tail = all.substring(passed.size());
        return passed;
    }

    private void countHiddenLines(byte[] text) {
        int matched = matchedBytes;
        for (int at = 0; at < text.length; at++) {
            while (matched == 0 && at < text.length - 1 && text[at] != '\n') {
                at++;
            }
            matched = text[at] == HIDDEN_LINE[matched] ? matched + 1 : text[at] == '\n' ? 1 : 0;
            if (matched == HIDDEN_LINE.length) {
                hiddenLines++;
                matched = 0;
            }
        }
        matchedBytes = matched;
    }

    /** The newest bytes, which include the last line once all have been added. */
    public ByteString tail() {
        return tail;
    }

    /** Verifies the checksum. Call it once, after the last bytes. */
    public Contents verify() throws IOException {
        Matcher start = START.matcher(head.toString(StandardCharsets.ISO_8859_1));
        Matcher end = END.matcher(tail.toString(StandardCharsets.ISO_8859_1));
        if (start.lookingAt() && end.find()) {
            checksum.update(tail.toByteArray(), 0, end.start());
            if (checksum.getValue() == Long.parseLong(end.group(2), 16)) {
                long hiddenKeys = Integer.parseInt(start.group(1)) >= FORMAT_WITH_HIDDEN_KEYS ? hiddenLines : 0;
                return new Contents(Long.parseLong(end.group(1)) - hiddenKeys, Long.parseLong(start.group(2)), bytes);
            }
        }
        throw new IOException("the checksum of its snapshot is wrong; run \"tenure verify\" on that node");
    }
}
