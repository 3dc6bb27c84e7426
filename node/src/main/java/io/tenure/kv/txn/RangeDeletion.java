package io.tenure.kv.txn;

import com.google.protobuf.ByteString;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.stage.TurnBudget;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Runs the DELETE_RANGE steps of one transaction, one after the other, and enforces their limits. */
final class RangeDeletion {
    private final PendingState state;
    private final Branches branches;
    private final int keyBytesMax;
    private long keyBytes;

    /** The keys that earlier steps have created, which a scan of the pending state does not find. */
    private final TreeSet<ByteString> created = new TreeSet<>(ByteString.unsignedLexicographicalComparator());

    /** The range that is partly deleted, or null. */
    private KeyScan scan;

    private long count;

    RangeDeletion(PendingState state, Branches branches, int keyBytesMax) {
        this.state = state;
        this.branches = branches;
        this.keyBytesMax = keyBytesMax;
    }

    void onCreated(ByteString key) {
        created.add(key);
    }

    /** The number of keys that the last step has deleted. */
    long count() {
        return count;
    }

    /**
     * Deletes the keys of the step's range. Returns false if the budget ran out first; the next call continues.
     *
     * @param delete deletes a key, and returns false if an earlier step has already done so
     */
    boolean proceed(KeyStep step, TurnBudget budget, Predicate<ByteString> delete) throws TooLargeException {
        if (scan == null) {
            scan = KeyScan.ofRange(state, step.getKey(), step.getEnd());
            count = 0;
        }
        while (scan.hasMore()) {
            ByteString key = scan.next(budget);
            if (key != null) {
                deleteOne(key, delete);
            }
            if (budget.isSpent() && scan.hasMore()) {
                return false;
            }
        }
        scan = null;
        for (ByteString key = created.ceiling(step.getKey());
                key != null && created.comparator().compare(key, step.getEnd()) < 0;
                key = created.ceiling(key)) {
            created.remove(key);
            deleteOne(key, delete);
        }
        return true;
    }

    private void deleteOne(ByteString key, Predicate<ByteString> delete) throws TooLargeException {
        if (delete.test(key)) {
            count++;
            keyBytes += key.size();
        }
        if (!branches.countRangeKey() || keyBytes > keyBytesMax) {
            throw tooLarge();
        }
    }

    private TooLargeException tooLarge() {
        return new TooLargeException("nothing was deleted, because Tenure deletes at most " + Limits.ATOMIC_KEYS_MAX
                + " keys, whose names total at most " + keyBytesMax
                + " bytes, in one transaction. Delete each range with a request of its own, which has no limit");
    }
}
