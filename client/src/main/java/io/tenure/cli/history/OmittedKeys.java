package io.tenure.cli.history;

import io.tenure.cli.history.RevertReport.Action;
import io.tenure.client.KeyChange;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.BitSet;
import java.util.function.IntPredicate;

/**
 * The deleted keys that {@code --only-deleted} cannot restore, because they were created after {@code --to}. Neither of
 * the two states has them, so only the list of changes shows them.
 */
final class OmittedKeys implements AutoCloseable {
    private final KeyNumbers numbers;
    private final RevertScope scope;

    /** The keys that were written and then deleted, with the revision of that write, newest first. */
    private final SavedKeys lastWrites;

    private final BitSet seen = new BitSet();
    private final BitSet awaitingWrite = new BitSet();
    private final BitSet omitted = new BitSet();
    private final BitSet heldBack = new BitSet();
    private long[] deletedAt = {};

    OmittedKeys(Path directory, KeyNumbers numbers, RevertScope scope) throws IOException {
        this.numbers = numbers;
        this.scope = scope;
        lastWrites = new SavedKeys(directory);
    }

    /**
     * Adds a change between the two states. Changes must be added newest first. {@code isHeldBack} means that no revert
     * with these options can undo its transaction, as with a RENAME.
     */
    void add(int key, KeyChange change, boolean isHeldBack) throws IOException {
        if (scope.isDeletedOnly && !seen.get(key) && scope.selects(change)) {
            deletedAt = key < deletedAt.length ? deletedAt : Arrays.copyOf(deletedAt, key + key / 2 + 1);
            deletedAt[key] = change.revision();
            awaitingWrite.set(key);
            heldBack.set(key, isHeldBack);
        } else if (awaitingWrite.get(key)) {
            awaitingWrite.clear(key);
            omitted.set(key);
            long ttlMillis = change.hasTimeToLive() ? 0 : SavedKey.NO_TTL;
            lastWrites.add(new SavedKey(
                    change.keyBytes(),
                    null,
                    change.revision(),
                    0,
                    ttlMillis,
                    change.lease().isPresent()));
        }
        seen.set(key);
    }

    /** Excludes a key that one of the two states has. */
    void exclude(byte[] key) {
        int number = isEmpty() ? KeyNumbers.NONE : numbers.find(key);
        if (number != KeyNumbers.NONE) {
            omitted.clear(number);
        }
    }

    boolean isEmpty() {
        return omitted.isEmpty();
    }

    /** Reports the keys, and the reverts that restore them. Keys share a revert if one state has their last values. */
    void report(RevertReport report, IntPredicate isStillDeleted) throws IOException {
        long newestWrite = Long.MAX_VALUE;
        Period period = null;
        for (SavedKey write = lastWrites.next(); write != null; write = lastWrites.next()) {
            int key = numbers.find(write.key());
            if (!omitted.get(key) || !isStillDeleted.test(key)) {
                continue;
            }
            Action action = actionFor(key, write);
            report.add(action, new RevertWrite(write, SavedKey.absent(write.key())));
            if (action != Action.OMIT) {
                continue;
            }
            if (deletedAt[key] <= newestWrite) {
                newestWrite = write.revision();
                period = new Period();
                report.addOmittedPeriod(period);
            }
            period.to = Math.min(period.to, deletedAt[key] - 1);
            period.until = Math.max(period.until, deletedAt[key]);
        }
    }

    private Action actionFor(int key, SavedKey lastWrite) {
        if (lastWrite.hasTtl() && !scope.includesTtls) {
            return Action.SKIP;
        }
        return heldBack.get(key) ? Action.HOLD : Action.OMIT;
    }

    @Override
    public void close() throws IOException {
        lastWrites.close();
    }

    /** The two revisions of a revert that restores omitted keys. */
    static final class Period {
        long to = Long.MAX_VALUE;
        long until;
    }
}
