package io.tenure.kv.txn;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenure.kv.store.DeletionRecord;
import io.tenure.model.request.KeyInterval;
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.Limits;
import io.tenure.protocol.Spans;
import io.tenure.stage.TurnBudget;
import io.tenure.storage.entry.Change;
import io.tenure.storage.entry.Operation;
import java.util.ArrayList;
import java.util.List;

/**
 * Computes the log entries that delete a range of any size. Each also writes the {@link DeletionRecord}. That is always
 * overdue, so the sweep removes it after the end, and a leader that cannot continue it does not leave the range
 * blocked.
 */
public final class DeletionParts {
    private static final byte[] KEY = HiddenKeys.DELETION.toByteArray();

    /** The changes of one entry, and the record that they leave. */
    public record Part(List<Change> changes, DeletionRecord after) {}

    private DeletionParts() {}

    /** Returns the deletion that the log leaves unfinished, or null. The pending state must be caught up. */
    public static DeletionRecord unfinishedIn(PendingState state) {
        return state.findAsLogged(KEY).state() == null ? null : DeletionRecord.parse(state.value(KEY));
    }

    /** Returns the change that begins a deletion, or records its progress. */
    public static Change recording(DeletionRecord deletion) {
        return setting(UnsafeByteOperations.unsafeWrap(deletion.value()));
    }

    /** Returns the change that ends a deletion. Alone in an entry, it gives every node the count for a retry. */
    public static Change ending(DeletionRecord deletion) {
        return setting(ByteString.copyFromUtf8(Long.toString(deletion.deleted())));
    }

    private static Change setting(ByteString value) {
        return LeaseEnding.change(Operation.SET, HiddenKeys.DELETION, value, LeaseEnding.OVERDUE_MILLIS);
    }

    /** Returns the next part, which has the limits of a lease's part. Call {@link PendingState#prepareAll} first. */
    public static Part next(PendingState state, DeletionRecord deletion, TurnBudget budget) {
        KeyInterval rest = deletion.rest();
        KeyScan scan = KeyScan.ofRange(state, ByteString.copyFrom(rest.start()), ByteString.copyFrom(rest.end()));
        List<Change> changes = new ArrayList<>();
        byte[] next = rest.start();
        long keyBytes = 0;
        for (int seen = 1;
                seen < Limits.ATOMIC_KEYS_MAX && keyBytes < state.partKeyBytesMax && scan.hasMore();
                seen++) {
            ByteString key = scan.next(budget);
            if (key != null) {
                keyBytes += key.size();
                next = Spans.behind(key).toByteArray();
                // Data that version 0.10.0 has stored can have a later write, which was acknowledged.
                if (scan.found().revision < deletion.firstIndex()) {
                    changes.add(LeaseEnding.change(Operation.DEL, key, ByteString.EMPTY, 0));
                }
            }
        }
        DeletionRecord after = deletion.after(changes.size(), scan.hasMore() ? next : rest.end());
        changes.add(recording(after));
        return new Part(changes, after);
    }
}
