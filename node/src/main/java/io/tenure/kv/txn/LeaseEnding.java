package io.tenure.kv.txn;

import com.google.protobuf.ByteString;
import io.tenure.protocol.LeaseKeys;
import io.tenure.protocol.Limits;
import io.tenure.stage.TurnBudget;
import io.tenure.storage.entry.Change;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.Operation;
import java.util.ArrayList;
import java.util.List;

/** Computes the log entry that ends an etcd lease, for a revocation and for an expiry alike. */
public final class LeaseEnding {
    /** The leader encodes the entry in one step, on the thread that renews its own lease. */
    public static final int KEY_BYTES_MAX = 256 << 10;

    /** Unapplied entries can have deleted or detached up to a million keys, and each must be looked at in that step. */
    static final int SKIPPED_KEYS_MAX = 10_000;

    /** An expiry time that has passed on every leader's clock. */
    static final long OVERDUE_MILLIS = 1;

    /** Another such time, by which any leader knows that a lease was revoked, and has not expired. */
    private static final long REVOKED_MILLIS = 2;

    private LeaseEnding() {}

    /** Whether a client has revoked this lease, which has keys left. */
    public static boolean isRevoked(PendingState state, ByteString leaseKey) {
        KeyState lease = state.findAsLogged(leaseKey.toByteArray()).state();
        return lease != null && lease.deadlineMillis == REVOKED_MILLIS;
    }

    /**
     * Returns the changes of one entry that deletes the lease together with its keys. If those are too many, it deletes
     * some, and marks the lease as ended and overdue. Nobody can renew or use it then, and any leader's sweep
     * continues. Call {@link PendingState#prepareAll} first.
     */
    public static List<Change> changes(PendingState state, ByteString leaseKey, boolean isRevoked, TurnBudget budget) {
        List<Change> changes = new ArrayList<>();
        KeyScan scan = KeyScan.ofLease(state, LeaseKeys.idOf(leaseKey));
        int skippedKeys = 0;
        for (long keyBytes = leaseKey.size(); scan.hasMore(); ) {
            ByteString key = scan.next(budget);
            skippedKeys += key == null ? 1 : 0;
            keyBytes += key == null ? 0 : key.size();
            boolean isFull =
                    key != null && (changes.size() + 1 == Limits.ATOMIC_KEYS_MAX || keyBytes > state.partKeyBytesMax);
            if (isFull || skippedKeys > SKIPPED_KEYS_MAX) {
                if (changes.isEmpty()) {
                    // Readers of the log look for the mark only in a TXN, which needs two changes. No lease has ID 0.
                    changes.add(change(Operation.DEL, LeaseKeys.of(0), ByteString.EMPTY, 0));
                }
                changes.add(
                        change(Operation.SET, leaseKey, LeaseKeys.ENDED, isRevoked ? REVOKED_MILLIS : OVERDUE_MILLIS));
                return changes;
            }
            if (key != null) {
                changes.add(change(Operation.DEL, key, ByteString.EMPTY, 0));
            }
        }
        changes.add(change(Operation.DEL, leaseKey, ByteString.EMPTY, 0));
        return changes;
    }

    static Change change(Operation operation, ByteString key, ByteString value, long deadlineMillis) {
        byte[] made = KeyValue.copyOf(key.concat(value).toByteArray(), 0, key.size(), value.size());
        return new Change(operation, KeyValue.stamp(made, 0, deadlineMillis));
    }
}
