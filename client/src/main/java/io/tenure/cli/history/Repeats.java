package io.tenure.cli.history;

import io.tenure.client.KeyChange;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Joins equal changes of a key, such as the renewals of a lock, even if other keys change in between. A lock can be
 * held for days, so its row cannot wait for the first renewal. Those that are found after it was printed share a second
 * row.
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

    /** A row that the consumer has received grows until it is marked as printed. */
    Repeats(Consumer<ChangeGroup> rows) {
        this.rows = rows;
    }

    /** Adds a change. Changes must be added newest first. */
    void add(KeyChange change) {
        ChangeGroup single = new ChangeGroup(change);
        Run run = runs.get(single.lowestKey);
        if (run == null || !areEqual(run.row.newest, change)) {
            endWithin(single);
            rows.accept(single);
            if (runs.size() < KEYS_MAX) {
                runs.put(single.lowestKey, new Run(single));
            }
        } else if (!run.row.isPrinted) {
            run.row.repeat(change);
        } else if (run.rest == null) {
            run.rest = single;
        } else {
            run.rest.repeat(change);
        }
    }

    /** Values of which only the start is known may differ. */
    private static boolean areEqual(KeyChange newer, KeyChange older) {
        return newer.kind() == older.kind()
                && newer.user().equals(older.user())
                && newer.hasTimeToLive() == older.hasTimeToLive()
                && newer.valueLength() == older.valueLength()
                && newer.valueLength() == newer.valueBytes().length
                && Arrays.equals(newer.valueBytes(), older.valueBytes());
    }

    /** Ends the runs of all keys that these changes may have touched. */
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
