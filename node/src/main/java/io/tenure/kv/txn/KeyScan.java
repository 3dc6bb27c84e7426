package io.tenure.kv.txn;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.Limits;
import io.tenure.stage.TurnBudget;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;

/**
 * Goes through the keys of a range or of a lease in the {@link PendingState}, in ascending order. It never reaches a
 * hidden key. It can pause between turns, as long as no entry that changes keys is appended.
 */
final class KeyScan {
    private static final int PAGE_KEYS = Limits.orShrunk(128, 2);

    /** Finding a key takes about as long as encoding this many bytes. */
    private static final int KEY_WORK_BYTES = 256;

    private final PendingState state;
    private final long lease;
    private final byte[] end;
    private final Queue<byte[]> candidates = new ArrayDeque<>();

    /** Where the next page of candidates starts, or null after the last one. */
    private byte[] start;

    private KeyState found;

    private KeyScan(PendingState state, long lease, byte[] start, byte[] end) {
        this.state = state;
        this.lease = lease;
        this.start = start;
        this.end = HiddenKeys.visibleEnd(end);
    }

    static KeyScan ofRange(PendingState state, ByteString start, ByteString end) {
        return new KeyScan(state, 0, start.toByteArray(), end.toByteArray());
    }

    static KeyScan ofLease(PendingState state, long lease) {
        return new KeyScan(state, lease, new byte[0], null);
    }

    boolean hasMore() {
        if (candidates.isEmpty() && start != null) {
            List<byte[]> page = state.candidates(lease, start, end, PAGE_KEYS);
            candidates.addAll(page);
            byte[] last = page.size() < PAGE_KEYS ? null : page.get(PAGE_KEYS - 1);
            start = last == null ? null : Arrays.copyOf(last, last.length + 1);
        }
        return !candidates.isEmpty();
    }

    /** Returns the next key, or null if an unapplied entry has deleted that key or detached it from the lease. */
    ByteString next(TurnBudget budget) {
        byte[] key = candidates.remove();
        budget.spend(KEY_WORK_BYTES + key.length);
        found = state.findAsLogged(key).state();
        return found == null || (lease != 0 && found.lease != lease) ? null : UnsafeByteOperations.unsafeWrap(key);
    }

    /** The state of the key that {@link #next} has returned, as {@link PendingState#findAsLogged} has it. */
    KeyState found() {
        return found;
    }
}
