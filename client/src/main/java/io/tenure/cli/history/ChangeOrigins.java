package io.tenure.cli.history;

import io.tenure.cli.terminal.Progress;
import io.tenure.client.HistoryUnavailableException;
import io.tenure.client.KeyChange;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyHistory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Finds what a revert cannot learn by comparing two states: who changed a key, in which transaction, and what happened
 * to the key since.
 */
final class ChangeOrigins {
    /** What has happened to a key apart from the changes that are to be undone. */
    enum Other {
        NOTHING,
        /** The key has expired since. */
        EXPIRY,
        /** Reverts have undone all later changes of the key. */
        PUT_BACK,
        /** A revert has already restored the key to the wanted revision. */
        REVERTED,
        WRITE;

        /** Whether the revert may write a key that is now in this state, which is null if the key is absent. */
        boolean allows(RevertWrite write, KeyEntry current) {
            return switch (this) {
                case NOTHING, PUT_BACK -> write.expected().matches(current);
                case EXPIRY -> current == null && !write.wanted().matches(null);
                case REVERTED, WRITE -> false;
            };
        }

        /**
         * Whether the rest of the key's transaction may be reverted without this write. The wanted value is not enough:
         * an account that received a transfer and spent it has its old balance, but the transfer is not undone.
         */
        boolean hasDone(RevertWrite write, KeyEntry current) {
            return (this == REVERTED || this == EXPIRY) && write.wanted().matches(current);
        }
    }

    final TransactionGroups groups = new TransactionGroups();
    final OmittedKeys omitted;
    private final RevertScope scope;
    private final KeyHistory history;
    private final Progress progress;
    private final KeyNumbers numbers = new KeyNumbers();
    private final BitSet selected = new BitSet();
    private final BitSet written = new BitSet();
    private LaterChanges later;
    private long searchedCount;

    /** The newest revision that the running or failed search has not finished. */
    private long unsearched;

    /** The changes of the log entry that is being read. */
    private final List<KeyChange> entry = new ArrayList<>();

    /** The revision before the first selected change, and that of the last one. Both are 0 if no change is selected. */
    private long beforeFirst;

    private long last;

    ChangeOrigins(KeyHistory history, RevertScope scope, Progress progress, Path directory) throws IOException {
        this.history = history.withValueBytesMax(0);
        this.scope = scope;
        this.progress = progress;
        omitted = new OmittedKeys(directory, numbers, scope);
    }

    /**
     * Finds the changes to undo. If sessions are selected, changes before their first write or after their last are
     * ignored.
     */
    void readBetween(long to, long until) throws IOException {
        KeyHistory between = history.after(to).until(until);
        BitSet olderWrites = new BitSet();
        for (KeyChange change : read(scope.hasSessions() ? between.withOrigins(scope.sessions) : between, until)) {
            if (!entry.isEmpty() && entry.get(0).revision() != change.revision()) {
                endEntry(olderWrites);
            }
            entry.add(change);
        }
        endEntry(olderWrites);
    }

    /**
     * Processes the changes of one log entry. {@code olderWrites} has the keys that other clients wrote before the
     * oldest selected write found so far.
     */
    private void endEntry(BitSet olderWrites) throws IOException {
        boolean isSelected = entry.stream().anyMatch(scope::selects);
        if (isSelected) {
            beforeFirst = entry.get(0).revision() - 1;
            last = Math.max(last, beforeFirst + 1);
            written.or(olderWrites);
            olderWrites.clear();
        } else if (scope.hasSessions() && last == 0) {
            entry.clear();
        }
        // Keys that changed in one transaction are reverted together. Pure deletions are exempt, because FLUSHDB
        // batches unrelated keys, unless a whole session (such as an import) is being undone.
        boolean isRelated =
                (scope.hasSessions() && !scope.isDeletedOnly) || !entry.stream().allMatch(ChangeOrigins::isRemoval);
        boolean isGroup = isSelected && !scope.isPerKey && entry.size() > 1 && isRelated;
        boolean isPartlySelected = isGroup && !entry.stream().allMatch(scope::selects);
        List<Integer> keys = new ArrayList<>();
        for (KeyChange change : entry) {
            int key = numbers.findOrAdd(change.keyBytes());
            keys.add(key);
            omitted.add(key, change, isPartlySelected);
            if (scope.selects(change)) {
                selected.set(key);
            } else if (change.kind() != KeyChange.Kind.EXPIRED || selected.get(key)) {
                (scope.hasSessions() ? olderWrites : written).set(key);
            }
        }
        if (isGroup) {
            groups.join(keys);
            if (isPartlySelected) {
                // Never undo part of a transaction: re-creating only the source of a RENAME would duplicate the key.
                groups.block(keys.get(0));
            }
        }
        entry.clear();
    }

    private static boolean isRemoval(KeyChange change) {
        return change.kind() == KeyChange.Kind.DELETED || change.kind() == KeyChange.Kind.EXPIRED;
    }

    void readSince(long to, long until, long now) {
        KeyHistory query = history.after(until).until(now).withOrigins(List.of());
        later = new LaterChanges(numbers.count(), groups, to, until);
        for (KeyChange change : read(query, now)) {
            int key = numbers.find(change.keyBytes());
            if (key != KeyNumbers.NONE) {
                later.add(key, change);
            }
        }
    }

    /** Selects a key that may have changed in a gap of the history. All such keys count as one transaction. */
    void selectUnlisted(byte[] key) {
        int number = numbers.findOrAdd(key);
        selected.set(number);
        if (!scope.isPerKey) {
            groups.join(List.of(0, number));
        }
    }

    /** Records a later write that only the key's current state shows. */
    void addUnlistedWrite(int key) {
        written.set(key);
    }

    /** Returns the changes, newest first. They are read page by page. */
    private Iterable<KeyChange> read(KeyHistory query, long newest) {
        unsearched = newest;
        return () -> query.pages()
                .flatMap(page -> {
                    unsearched = page.searchedAfter();
                    searchedCount += page.changes().size();
                    progress.show("searched the changes of", searchedCount, Progress.TOTAL_UNKNOWN);
                    return page.changes().stream();
                })
                .iterator();
    }

    /**
     * Returns whether the nodes that respond lack the changes at which a search has failed. A list without a lower
     * bound reports that, instead of waiting for a node that is down.
     */
    boolean hasStoppedAtGap() {
        try {
            var _ = history.after(0).until(unsearched).pages().findFirst();
            return false;
        } catch (HistoryUnavailableException gap) {
            return true;
        }
    }

    /** Returns whether a key is as it was at the later state, whatever happened to it before. */
    boolean isUnchangedSince(int key) {
        return later.of(key) == Other.NOTHING || later.of(key) == Other.PUT_BACK;
    }

    /** Returns whether the key's state comes from a revert whose revision is unknown. */
    boolean hasUnknownRevert(int key) {
        return later.hasUnknownRevert(key);
    }

    boolean isEmpty() {
        return selected.isEmpty();
    }

    long beforeFirst() {
        return beforeFirst;
    }

    long last() {
        return last;
    }

    /** Returns the number of a key that has a change to undo, or else {@link KeyNumbers#NONE}. */
    int numberOf(byte[] key) {
        int number = numbers.find(key);
        return number != KeyNumbers.NONE && selected.get(number) ? number : KeyNumbers.NONE;
    }

    Other otherChangeOf(int key) {
        return written.get(key) ? Other.WRITE : later.of(key);
    }
}
