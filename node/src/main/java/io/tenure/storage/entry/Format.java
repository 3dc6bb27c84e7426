package io.tenure.storage.entry;

import io.tenure.raft.Entry;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The format versions of log and snapshots. A cluster writes format 1 until its log has the entry {@code FORMAT 2},
 * format 2 until it has {@code FORMAT 3}, and so on. Until each of these upgrades, any node can be downgraded to a
 * version that only knows the earlier format (docs/internals/storage.md).
 */
public final class Format {
    /** Format 1 has only {@code SET} and {@code NO-OP}, with keys and values in UTF-8. */
    public static final int FIRST = 1;

    /** Format 2 adds deletions, transactions, expiry, binary data and revisions. */
    public static final int SECOND = 2;

    /** Format 3 adds {@code MEMBERS}, {@code USER}, larger transactions, and the index of a restore in snapshots. */
    public static final int THIRD = 3;

    /** Format 4 adds values in Base64 ({@link Base64Field}), and read leases for prefixes and on learners. */
    public static final int FOURTH = 4;

    /** Format 5 adds kept keys, whose renewals need no entries. */
    public static final int FIFTH = 5;

    /** Format 6 adds what etcd's clients need: versions, creation revisions, leases and hidden keys. */
    public static final int SIXTH = 6;

    /** The maximum number of changes in one {@code TXN} before format 3. */
    public static final int SECOND_CHANGES_MAX = 1000;

    /** The newest format that this version reads. */
    public static final int LATEST = SIXTH;

    /** A snapshot's first line is this prefix and the format number. */
    public static final String SNAPSHOT = "tenure-snapshot ";

    private Format() {}

    /** Returns the format after the upgrades at these log indexes, where 0 means that an upgrade has not happened. */
    public static int after(long secondIndex, long thirdIndex, long fourthIndex, long fifthIndex, long sixthIndex) {
        if (sixthIndex > 0 || fifthIndex > 0 || fourthIndex > 0) {
            return sixthIndex > 0 ? SIXTH : fifthIndex > 0 ? FIFTH : FOURTH;
        }
        return thirdIndex > 0 ? THIRD : secondIndex > 0 ? SECOND : FIRST;
    }

    /**
     * Whether the entry is {@code FORMAT 2}. Revisions begin with that entry, so no key has a revision below its index.
     */
    public static boolean isUpgradeToSecond(Entry entry) {
        return upgradeOf(entry) == SECOND;
    }

    /** Returns the format to which the entry upgrades, or 0 if it is not an upgrade. */
    public static int upgradeOf(Entry entry) {
        int digitAt = Operation.FORMAT.start().length();
        boolean isUpgrade =
                entry.keyHash() == Entry.MANY_KEYS && entry.length() > digitAt && Operation.FORMAT.begins(entry);
        return isUpgrade ? entry.bytes()[entry.offset() + digitAt] - '0' : 0;
    }

    /**
     * Returns the format that a reader of format 2 needs for the entry. Unlike {@link #of}, this parses nothing, so it
     * misses a large {@code TXN}, Base64, prefixes, {@code KEEP} and {@code LEASE}. That is safe: they follow their
     * {@code FORMAT} entry, and a node that lacks an entry accepts no later one.
     */
    public static int ofOperation(Entry entry) {
        boolean isThird =
                entry.keyHash() == Entry.MANY_KEYS && (Operation.MEMBERS.begins(entry) || Operation.USER.begins(entry));
        return isThird ? THIRD : Math.max(SECOND, upgradeOf(entry));
    }

    /**
     * Returns the lowest format that allows the entry, except that a long {@code TXN} counts as format 2, and
     * {@code MEMBERS} as 3 (see {@link #ofOperation}).
     */
    public static int of(Entry entry) {
        if (entry.keyHash() == Entry.NO_KEY) {
            return entry.session() == Entry.NO_SESSION ? FIRST : SECOND;
        }
        if (entry.session() != Entry.NO_SESSION && !SessionTag.isTransactional(entry.session())) {
            return FIRST;
        }
        if (ofOperation(entry) > SECOND) {
            return ofOperation(entry);
        }
        if (Base64Field.occursIn(entry)) {
            return FOURTH;
        }
        if (SessionTag.isTransactional(entry.session()) && entry.length() > LineParser.STEP_BYTES) {
            return SECOND; // Parsing so long a line is slow, and every transaction needs at least format 2.
        }
        LineParser parser = new LineParser();
        return parser.tryParse(entry) ? parser.format() : LATEST;
    }

    /** The format of the snapshot that begins with these bytes. */
    public static int ofSnapshot(byte[] bytes, int from, int to) {
        for (int format = FIRST; format < LATEST; format++) {
            byte[] line = (SNAPSHOT + format + '\n').getBytes(StandardCharsets.US_ASCII);
            int length = Math.min(to - from, line.length);
            if (Arrays.equals(bytes, from, from + length, line, 0, length)) {
                return format;
            }
        }
        return LATEST;
    }
}
