package io.tenure.cli.history;

import io.tenure.client.KeyChange;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Collects changes, newest first, into groups, so that a million deletions are one row even while other clients write. */
final class ChangeGroups {
    /** Rows wait behind a group that may still grow. Beyond this many, that group is ended. */
    private static final int WAITING_MAX = 100_000;

    private final Consumer<ChangeGroup> rows;
    private final Map<KeyChange.Kind, ChangeGroup> transaction = new EnumMap<>(KeyChange.Kind.class);
    private final Map<KeyChange.Kind, ChangeGroup> growing = new EnumMap<>(KeyChange.Kind.class);
    private final Deque<ChangeGroup> waiting = new ArrayDeque<>();
    private long rowsLeft;
    private long revision;

    /** Passes up to {@code rowsMax} rows to the consumer. Each is a single change or a complete bulk change. */
    ChangeGroups(long rowsMax, Consumer<ChangeGroup> rows) {
        this.rows = rows;
        rowsLeft = rowsMax;
    }

    boolean isFull() {
        return rowsLeft == 0;
    }

    /** A change that is not listed still shows that time has passed. */
    void add(KeyChange change, boolean isListed) {
        if (change.revision() != revision) {
            revision = change.revision();
            endTransaction();
            growing.values().removeIf(group -> group.beganAfter(change) || waiting.size() > WAITING_MAX);
            deliver();
        }
        if (isListed) {
            transaction.merge(change.kind(), new ChangeGroup(change), ChangeGroup::add);
        }
    }

    /** Ends all groups. */
    void flush() {
        endTransaction();
        growing.clear();
        deliver();
    }

    private void endTransaction() {
        transaction.forEach((kind, changes) -> {
            boolean isDeletion = kind == KeyChange.Kind.DELETED;
            if (isDeletion && changes.isBulk()) {
                growing.remove(KeyChange.Kind.SET); // A revert is not a part of the import before the deletion.
            }
            ChangeGroup newer = growing.get(kind);
            if (newer != null && newer.continues(changes)) {
                newer.add(changes);
                return;
            }
            if (waiting.size() < rowsLeft) {
                waiting.add(changes);
            }
            if (changes.isBulk() || (isDeletion && (newer == null || !newer.isBulk()))) {
                growing.put(kind, changes);
            }
        });
        transaction.clear();
    }

    private void deliver() {
        while (!waiting.isEmpty() && !growing.containsValue(waiting.peek())) {
            ChangeGroup group = waiting.remove();
            List<ChangeGroup> parts = (group.isBulk()
                            ? Stream.of(group)
                            : group.changes.stream().map(ChangeGroup::new))
                    .limit(rowsLeft)
                    .toList();
            rowsLeft -= parts.size();
            parts.forEach(rows);
        }
    }
}
