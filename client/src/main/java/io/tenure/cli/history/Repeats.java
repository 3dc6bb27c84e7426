package io.tenure.cli.history;

import io.tenure.client.KeyChange;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Merges identical changes of a key, such as lock renewals, into one row, even if other keys change in between. A lock
 * can be held for days, so the row may be printed before all renewals are found; the rest share a second row.
 */
final class Repeats {
    private static final int KEYS_MAX = 10_000;

    private static final class Run {
        final ChangeGroup row;

        /** Null unless repeats were found after the row was printed. */
        ChangeGroup rest;

        Run(ChangeGroup row) {
            this.row = row;
        }
    }

    private final NavigableMap<byte[], Run> runs = new TreeMap<>(Arrays::compareUnsigned);
    private final Consumer<ChangeGroup> rows;

    /** Passes each new row to the consumer. Repeats are still added to a row until it is marked as printed. */
    Repeats(Consumer<ChangeGroup> rows) {
        this.rows = rows;
    }

    /** Adds a change. Changes must be added newest first. */
    void add(KeyChange change) {
        ChangeGroup single = new ChangeGroup(change);
        if (!addIfRepeated(single)) {
            endWithin(single);
            rows.accept(single);
            begin(single);
        }
    }

    /** Lets older repeats join this row, which must not be a bulk change. */
    void begin(ChangeGroup row) {
        if (runs.size() < KEYS_MAX) {
            runs.put(row.lowestKey, new Run(row));
        }
    }

    /** Returns whether this key has begun a row that has not grown into a bulk change. */
    boolean hasSmallRow(byte[] key) {
        return runs.containsKey(key) && !runs.get(key).row.isBulk();
    }

    /** Adds a small transaction to the row that it repeats. Returns false if there is no such row. */
    boolean addIfRepeated(ChangeGroup older) {
        Run run = runs.get(older.lowestKey);
        if (run == null
                || run.row.count != older.count
                || !IntStream.range(0, older.changes.size())
                        .allMatch(i -> areEqual(run.row.changes.get(i), older.changes.get(i)))) {
            return false;
        }
        if (!run.row.isPrinted) {
            run.row.repeat(older.oldest);
        } else if (run.rest == null) {
            run.rest = older;
        } else {
            run.rest.repeat(older.oldest);
        }
        return true;
    }

    /** Returns whether two changes are identical. Truncated values never are, because their remainders may differ. */
    private static boolean areEqual(KeyChange newer, KeyChange older) {
        return newer.kind() == older.kind()
                && Arrays.equals(newer.keyBytes(), older.keyBytes())
                && newer.user().equals(older.user())
                && newer.hasTimeToLive() == older.hasTimeToLive()
                && newer.lease().equals(older.lease())
                && newer.valueLength() == older.valueLength()
                && newer.valueLength() == newer.valueBytes().length
                && Arrays.equals(newer.valueBytes(), older.valueBytes());
    }

    /** Stops merging repeats for all keys that these changes may have touched. */
    void endWithin(ChangeGroup changes) {
        end(runs.subMap(changes.lowestKey, true, changes.highestKey, true));
    }

    void endAll() {
        end(runs);
    }

    private void end(Map<byte[], Run> ended) {
        ended.values().stream()
                .filter(run -> run.rest != null)
                .map(run -> run.rest)
                .sorted(Comparator.comparingLong(rest -> -rest.newest.revision()))
                .forEach(rows);
        ended.clear();
    }
}
