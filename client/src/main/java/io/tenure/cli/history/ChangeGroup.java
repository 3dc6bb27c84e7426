package io.tenure.cli.history;

import io.tenure.client.KeyChange;
import io.tenure.protocol.Limits;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/**
 * Changes of one kind that probably came from one command. The log does not record commands, so this is a guess from
 * sizes, keys and times.
 */
final class ChangeGroup {
    /** The minimum size of a bulk change, which is shown as one row. Smaller groups are listed change by change. */
    private static final int BULK_CHANGES_MIN = Limits.orShrunk(10, 3);

    /** The longest pause between two batches of a command. It allows for a change of leader. */
    private static final Duration PAUSE_MAX = Duration.ofSeconds(5);

    /** The longest pause between two batches in revisions, for changes whose time the node does not know. */
    private static final long PAUSE_REVISIONS_MAX = 1000;

    /** The revision at a time. Unless it is exact, it is a revision below which the changes have no usable times. */
    record Horizon(long revision, boolean isExact) {}

    final KeyChange newest;
    KeyChange oldest;
    long count = 1;
    byte[] lowestKey;
    byte[] highestKey;
    boolean isPrinted;

    /** Whether this only deletes a key that is deleted again later, as the release of a lock does. */
    boolean isRoutine;

    /** How often the same change of a single key was repeated. */
    long times = 1;

    /** The individual changes, which are complete only if this group is not a bulk change. */
    final List<KeyChange> changes = new ArrayList<>();

    /** The last time that was looked up, and the result. Many pages of a search need the same one. */
    private Instant horizonTime;

    private Horizon horizon;

    ChangeGroup(KeyChange change) {
        newest = change;
        oldest = change;
        lowestKey = change.keyBytes();
        highestKey = lowestKey;
        changes.add(change);
    }

    KeyChange.Kind kind() {
        return newest.kind();
    }

    boolean isBulk() {
        return count >= BULK_CHANGES_MIN;
    }

    /** Adds older changes, and returns this group. */
    ChangeGroup add(ChangeGroup older) {
        oldest = older.oldest;
        count += older.count;
        isRoutine = false;
        lowestKey = Arrays.compareUnsigned(older.lowestKey, lowestKey) < 0 ? older.lowestKey : lowestKey;
        highestKey = Arrays.compareUnsigned(older.highestKey, highestKey) > 0 ? older.highestKey : highestKey;
        if (!isBulk()) {
            changes.addAll(older.changes);
        }
        return this;
    }

    /** Returns this group if it is a bulk change, and otherwise one group for each change. */
    List<ChangeGroup> rows() {
        if (isBulk()) {
            return List.of(this);
        }
        return changes.stream()
                .map(change -> {
                    ChangeGroup row = new ChangeGroup(change);
                    row.times = times;
                    row.oldest = times > 1 ? oldest : change;
                    return row;
                })
                .toList();
    }

    void repeat(KeyChange older) {
        oldest = older;
        times++;
    }

    /** Whether all changes up to a revision are too old to belong to this group. */
    boolean beganAfter(long revision, Function<Instant, Horizon> horizonAt) {
        boolean isFar = oldest.revision() - revision > PAUSE_REVISIONS_MAX;
        if (oldest.time().isEmpty() || revision >= oldest.revision() - 1) {
            return isFar;
        }
        Instant time = oldest.time().get().minus(PAUSE_MAX);
        if (!time.equals(horizonTime)) {
            horizonTime = time;
            horizon = horizonAt.apply(time);
        }
        return revision < horizon.revision() && (horizon.isExact() || isFar);
    }

    /** Whether a change that is older than this group is too old to belong to it. */
    boolean beganAfter(KeyChange older) {
        return (oldest.time().isPresent() && older.time().isPresent())
                ? older.time().get().plus(PAUSE_MAX).isBefore(oldest.time().get())
                : oldest.revision() - older.revision() > PAUSE_REVISIONS_MAX;
    }

    /** Returns whether this group and an older transaction may have come from the same command. */
    boolean continues(ChangeGroup transaction) {
        if (transaction.kind() != kind()
                || times > 1
                || !transaction.newest.user().equals(newest.user())
                || beganAfter(transaction.newest)) {
            return false;
        }
        if (kind() != KeyChange.Kind.DELETED) {
            return isBulk() && transaction.isBulk();
        }
        // A range is deleted in key order, and only its last batch is small. A script may also delete its keys one at a
        // time.
        boolean isOneAtATime = transaction.count == 1
                && transaction.newest.revision() == oldest.revision() - 1
                && count == newest.revision() - transaction.newest.revision();
        return Arrays.compareUnsigned(transaction.highestKey, lowestKey) < 0 && (transaction.isBulk() || isOneAtATime);
    }
}
