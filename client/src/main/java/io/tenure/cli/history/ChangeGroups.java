package io.tenure.cli.history;

import io.tenure.client.KeyChange;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Collects changes, newest first, into groups, so that a million deletions are one row even while other clients write.
 */
final class ChangeGroups {
    /** The most rows that are held back behind a group that may still grow. Beyond this, the group is closed. */
    private static final int WAITING_MAX = 100_000;

    private final Consumer<ChangeGroup> rows;
    private final Map<KeyChange.Kind, ChangeGroup> transaction = new EnumMap<>(KeyChange.Kind.class);
    private final Map<KeyChange.Kind, ChangeGroup> growing = new EnumMap<>(KeyChange.Kind.class);
    private final Deque<ChangeGroup> waiting = new ArrayDeque<>();
    private final Repeats repeats = new Repeats(this::enqueue);
    private final Function<Instant, ChangeGroup.Horizon> horizonAt;
    private final boolean mergesDeletions;
    private boolean hasLeftOut;
    private long rowsLeft;
    private long revision;

    /**
     * Passes up to {@code rowsMax} rows to the consumer. Each is a change with its repeats, or a bulk change. With
     * {@code mergesDeletions}, deletions of the same keys, such as the releases of a lock, are repeats too.
     */
    ChangeGroups(
            long rowsMax,
            boolean mergesDeletions,
            Function<Instant, ChangeGroup.Horizon> horizonAt,
            Consumer<ChangeGroup> rows) {
        this.horizonAt = horizonAt;
        this.mergesDeletions = mergesDeletions;
        this.rows = rows;
        rowsLeft = rowsMax;
    }

    boolean isFull() {
        return rowsLeft == 0;
    }

    /** Whether a row was found beyond the limit. */
    boolean hasLeftOut() {
        return hasLeftOut;
    }

    /** Adds the next older change. */
    void add(KeyChange change) {
        if (change.revision() != revision) {
            revision = change.revision();
            endTransaction();
            growing.values().removeIf(group -> group.beganAfter(change) || waiting.size() > WAITING_MAX);
        }
        transaction.merge(change.kind(), new ChangeGroup(change), ChangeGroup::add);
    }

    /** Passes on the complete rows. In a quiet range, only the progress of the search shows that a group has ended. */
    void endPage(long searchedAfter) {
        if (searchedAfter < revision) {
            endTransaction();
            growing.values().removeIf(group -> group.beganAfter(searchedAfter, horizonAt));
        }
        deliver();
    }

    /** Ends all groups. */
    void flush() {
        endTransaction();
        repeats.endAll();
        growing.clear();
        deliver();
    }

    private void endTransaction() {
        transaction.forEach((kind, changes) -> {
            boolean isDeletion = kind == KeyChange.Kind.DELETED;
            if (!isDeletion && !changes.isBulk()) {
                changes.changes.forEach(repeats::add);
                return;
            }
            ChangeGroup newer = growing.get(kind);
            boolean continues = newer != null && newer.continues(changes);
            // A script's deletions stay together even if one of its keys was deleted again later.
            boolean extendsCommand = continues && !newer.isRoutine;
            if (!extendsCommand && !changes.isBulk() && repeats.addIfRepeated(changes)) {
                return;
            }
            changes.isRoutine = mergesDeletions && changes.count == 1 && repeats.hasSmallRow(changes.lowestKey);
            repeats.endWithin(changes);
            if (isDeletion && changes.isBulk()) {
                // Keeps the SETs before and after a bulk deletion in separate groups.
                growing.remove(KeyChange.Kind.SET);
            }
            if (extendsCommand || (continues && !changes.isRoutine)) {
                newer.add(changes);
                if (mergesDeletions && !newer.isBulk()) {
                    repeats.begin(newer);
                }
                return;
            }
            enqueue(changes);
            if (mergesDeletions && !changes.isBulk()) {
                repeats.begin(changes);
            }
            if (changes.isBulk() || newer == null || !newer.isBulk()) {
                growing.put(kind, changes);
            }
        });
        transaction.clear();
    }

    private void enqueue(ChangeGroup group) {
        if (waiting.size() < rowsLeft) {
            waiting.add(group);
        } else {
            hasLeftOut = true;
        }
    }

    private void deliver() {
        while (!waiting.isEmpty() && !growing.containsValue(waiting.peek())) {
            ChangeGroup group = waiting.remove();
            group.isPrinted = true;
            List<ChangeGroup> parts = group.rows();
            hasLeftOut |= parts.size() > rowsLeft;
            parts.stream().limit(rowsLeft).forEach(rows);
            rowsLeft = Math.max(0, rowsLeft - parts.size());
        }
    }
}
