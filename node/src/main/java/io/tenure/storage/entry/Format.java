package io.tenure.storage.entry;

import io.tenure.raft.Entry;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The format versions of log and snapshots. A cluster writes format 1 until its log has the format upgrade, the entry
 * {@code FORMAT 2}. Until then, any node can be downgraded to a version that only knows format 1
 * (docs/internals/storage.md).
 */
public final class Format {
    /** {@code SET} and {@code NO-OP}, of UTF-8 alone. */
    public static final int FIRST = 1;

    /** All of {@link Operation}, any bytes, revisions. */
    public static final int LATEST = 2;

    /** Format 2 with one more header line. So far only the snapshots of a restored cluster have it. */
    public static final int RESTORED = 3;

    /** What the first line of a snapshot has before the number of its format. */
    public static final String SNAPSHOT = "tenure-snapshot ";

    private static final byte[] FIRST_SNAPSHOT = (SNAPSHOT + FIRST + '\n').getBytes(StandardCharsets.US_ASCII);

    private Format() {}

    /** Whether the entry is the format upgrade. */
    public static boolean isSwitch(Entry entry) {
        return entry.keyHash() == Entry.MANY_KEYS && Operation.FORMAT.begins(entry);
    }

    /** The format that a program must know to take the entry.  */
    public static int of(Entry entry) {
        if (entry.keyHash() == Entry.NO_KEY) {
            return entry.session() == Entry.NO_SESSION ? FIRST : LATEST;
        }
        if (entry.session() != Entry.NO_SESSION && !SessionTag.isJudged(entry.session())) {
            return FIRST;
        }
        if (SessionTag.isJudged(entry.session()) && entry.length() > LineParser.STEP_BYTES) {
            return LATEST; // Too long to parse for each message. Transactions only ever follow the format upgrade.
        }
        LineParser parser = new LineParser();
        return parser.tryParse(entry) ? parser.format() : LATEST;
    }

    /** The format of the snapshot that begins with these bytes. */
    public static int ofSnapshot(byte[] bytes, int from, int to) {
        int length = Math.min(to - from, FIRST_SNAPSHOT.length);
        return Arrays.equals(bytes, from, from + length, FIRST_SNAPSHOT, 0, length) ? FIRST : LATEST;
    }
}
