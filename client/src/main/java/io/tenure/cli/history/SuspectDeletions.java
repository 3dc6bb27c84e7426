package io.tenure.cli.history;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/** Chooses the listed deletions that the user may want to undo. */
final class SuspectDeletions {
    /** A key that is deleted this often is probably a lock. */
    private static final int ROUTINE_TIMES = 3;

    private static final int ROWS_MAX = 100;

    private final List<ChangeGroup> singles = new ArrayList<>();
    private ChangeGroup bulk;

    /** Adds a row. Rows must be added newest first. */
    void add(ChangeGroup deletion) {
        if (deletion.isBulk()) {
            bulk = bulk == null ? deletion : bulk;
        } else if (singles.size() < ROWS_MAX) {
            singles.add(deletion);
        }
    }

    /** Returns the newest deletion, and the newest bulk deletion if that is another. */
    List<ChangeGroup> choose(boolean includesRoutine) {
        Stream<ChangeGroup> single = singles.stream()
                .filter(row -> bulk == null || row.newest.revision() > bulk.newest.revision())
                .filter(row -> includesRoutine || timesDeleted(row.lowestKey) < ROUTINE_TIMES)
                .limit(1);
        return Stream.concat(single, Stream.ofNullable(bulk)).toList();
    }

    private long timesDeleted(byte[] key) {
        return singles.stream()
                .filter(row -> Arrays.equals(row.lowestKey, key))
                .mapToLong(row -> row.times)
                .sum();
    }
}
