package io.tenure.kv.txn;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.LeaseKeys;
import io.tenure.stage.TurnBudget;
import io.tenure.storage.entry.Change;
import io.tenure.storage.entry.KeyValue;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Checks the leases to which a transaction attaches keys, and the one that it ends, in the state just before it. Call
 * {@link PendingState#prepareAll} first.
 */
public final class LeaseCheck {
    /** Unapplied entries can have taken a million keys from a lease. */
    private static final int SKIPPED_KEYS_MAX = 1_000;

    private static final byte[] END = HiddenKeys.START.toByteArray();

    /** Decides whether the transaction's caller may use a lease. */
    public interface Rule {
        /** {@code firstKeyFrom} returns the lease's first key that is not below the given one, or null. */
        boolean allows(String owner, UnaryOperator<ByteString> firstKeyFrom);
    }

    private final PendingState state;
    private final Iterator<Change> changes;
    private final Rule rule;
    private final Set<Long> checked = new HashSet<>();

    private long deniedLease;
    private int skippedKeys;

    public LeaseCheck(PendingState state, List<Change> changes, Rule rule) {
        this.state = state;
        this.changes = changes.iterator();
        this.rule = rule;
    }

    /** Returns false if the budget ran out first. The next call continues, and nothing may be appended in between. */
    public boolean proceed(TurnBudget budget) {
        while (changes.hasNext() && deniedLease == 0 && !isTooEarly()) {
            long lease = leaseUsedBy(changes.next());
            if (lease != 0 && checked.add(lease) && !isAllowed(lease, budget)) {
                deniedLease = lease;
            }
            budget.spend(TurnBudget.ITEM_BYTES);
            if (budget.isSpent() && changes.hasNext()) {
                return false;
            }
        }
        return true;
    }

    /** Whether there is no result, because the store must first apply more of the log. */
    public boolean isTooEarly() {
        return skippedKeys > SKIPPED_KEYS_MAX;
    }

    /** Returns a lease that the rule does not allow, or 0. */
    public long deniedLease() {
        return deniedLease;
    }

    /** A key that keeps its lease does not change what the lease can do. */
    private long leaseUsedBy(Change change) {
        byte[] key = KeyValue.keyBytes(change.keyValue());
        long lease = KeyValue.lease(change.keyValue());
        if (lease == 0) {
            return LeaseKeys.idOf(UnsafeByteOperations.unsafeWrap(key));
        }
        return isAttached(key, lease) ? 0 : lease;
    }

    private boolean isAllowed(long lease, TurnBudget budget) {
        byte[] leaseKey = LeaseKeys.of(lease).toByteArray();
        return state.findAsLogged(leaseKey).state() == null
                || rule.allows(
                        LeaseKeys.ownerIn(UnsafeByteOperations.unsafeWrap(state.value(leaseKey))),
                        start -> firstKey(lease, start.toByteArray(), budget));
    }

    private ByteString firstKey(long lease, byte[] start, TurnBudget budget) {
        for (byte[] from = start; !isTooEarly() && !HiddenKeys.contains(from); skippedKeys++) {
            List<byte[]> next = state.candidates(lease, from, END, 1);
            budget.spend(TurnBudget.ITEM_BYTES + from.length);
            if (next.isEmpty()) {
                return null;
            } else if (isAttached(next.get(0), lease)) {
                return UnsafeByteOperations.unsafeWrap(next.get(0));
            }
            from = Arrays.copyOf(next.get(0), next.get(0).length + 1);
        }
        return null;
    }

    private boolean isAttached(byte[] key, long lease) {
        KeyState found = state.findAsLogged(key).state();
        return found != null && found.lease == lease;
    }
}
