package io.tenure.kv.txn;

import com.google.protobuf.ByteString;
import io.tenure.protocol.Comparisons;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.Comparison;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.stage.TurnBudget;
import java.util.BitSet;

/**
 * Decides which steps the IF steps of one transaction skip. It reads only the {@link PendingState}, because etcd's
 * comparisons, nested ones too, see the state before the transaction.
 */
final class Branches {
    private final PendingState state;
    private final BitSet skipped = new BitSet();
    private int rangeKeys;
    private long comparedBytes;
    private boolean held;

    /** How many conditions of the current step have succeeded. */
    private int conditionsDone;

    /** The range of the next condition if it is partly compared, or null. */
    private KeyScan scan;

    private boolean isRangeEmpty;

    Branches(PendingState state) {
        this.state = state;
    }

    boolean skips(int position) {
        return skipped.get(position);
    }

    /** Whether the comparisons of the last decided step have succeeded. */
    boolean held() {
        return held;
    }

    /** Counts a key in any range of the transaction, and returns whether they are still within their limit. */
    boolean countRangeKey() {
        return ++rangeKeys <= Limits.ATOMIC_KEYS_MAX;
    }

    /** Decides the IF step at this position. Returns false if the budget ran out first; the next call continues. */
    boolean decide(KeyStep step, int position, TurnBudget budget) throws TooLargeException {
        held = true;
        for (; held && conditionsDone < step.getConditionsCount(); conditionsDone++) {
            KeyCondition condition = step.getConditions(conditionsDone);
            if (!condition.getComparison().hasEnd()) {
                KeyState found =
                        state.findAsLogged(condition.getKey().toByteArray()).state();
                held = holds(condition.getComparison(), condition.getKey(), found);
                budget.spend(TurnBudget.ITEM_BYTES);
            } else if (!compareRange(condition.getKey(), condition.getComparison(), budget)) {
                return false;
            }
            if (held && budget.isSpent() && conditionsDone + 1 < step.getConditionsCount()) {
                conditionsDone++;
                return false;
            }
        }
        conditionsDone = 0;
        int thenFrom = position + 1;
        int elseFrom = thenFrom + step.getThenCount();
        skipped.set(held ? elseFrom : thenFrom, held ? elseFrom + step.getElseCount() : elseFrom);
        return true;
    }

    private boolean compareRange(ByteString start, Comparison test, TurnBudget budget) throws TooLargeException {
        if (scan == null) {
            scan = KeyScan.ofRange(state, start, test.getEnd());
            isRangeEmpty = true;
        }
        budget.spend(TurnBudget.ITEM_BYTES);
        while (held && scan.hasMore()) {
            ByteString key = scan.next(budget);
            if (key != null) {
                if (!countRangeKey()) {
                    throw new TooLargeException("nothing was changed, because the ranges that a transaction compares"
                            + " and deletes may have at most " + Limits.ATOMIC_KEYS_MAX + " keys. Use smaller ranges");
                }
                isRangeEmpty = false;
                held = holds(test, key, scan.found());
            }
            if (held && budget.isSpent() && scan.hasMore()) {
                return false;
            }
        }
        held = isRangeEmpty ? Comparisons.holdsForAbsent(test) : held;
        scan = null;
        return true;
    }

    private boolean holds(Comparison test, ByteString key, KeyState found) throws TooLargeException {
        if (found == null) {
            return Comparisons.holdsForAbsent(test);
        }
        int valueBytes = Comparisons.valueBytesOf(test);
        ByteString value = valueBytes == 0 ? ByteString.EMPTY : state.valueStart(key.toByteArray(), valueBytes);
        comparedBytes += value.size();
        if (comparedBytes > Comparisons.VALUE_BYTES_MAX) {
            throw new TooLargeException(Comparisons.TOO_LARGE);
        }
        PendingKeys.Counts counts =
                Comparisons.needsCounts(test) ? state.counts(key.toByteArray()) : new PendingKeys.Counts(0, 0);
        return Comparisons.holds(test, counts.version(), counts.createRevision(), found.revision, found.lease, value);
    }
}
