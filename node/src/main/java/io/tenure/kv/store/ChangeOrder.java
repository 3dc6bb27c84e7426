package io.tenure.kv.store;

import io.tenure.model.request.KeyInterval;
import io.tenure.model.request.RangeTree;
import io.tenure.storage.entry.KeyValue;
import java.util.Arrays;
import java.util.List;

/**
 * Consecutive changes with an order by key, so that those of a range are found by bisection. An offset is a change's
 * place in the order of the log. Immutable.
 */
public final class ChangeOrder implements RangeTree.Keys {
    private final List<KeyChange> changes;
    private final int[] offsetsByKey;

    /** How many more keys the changes before each place of {@link #offsetsByKey} have created than deleted. */
    private final int[] growthBefore;

    /** Sorts a list that nobody modifies any more. */
    public ChangeOrder(List<KeyChange> changes) {
        this.changes = changes;
        Integer[] sorted = new Integer[changes.size()];
        Arrays.setAll(sorted, offset -> offset);
        Arrays.sort(sorted, (a, b) -> KeyValue.compareKeys(get(a).record(), get(b).record()));
        offsetsByKey = new int[sorted.length];
        growthBefore = new int[sorted.length + 1];
        for (int at = 0; at < sorted.length; at++) {
            offsetsByKey[at] = sorted[at];
            growthBefore[at + 1] = growthBefore[at] + get(sorted[at]).growth();
        }
    }

    public KeyChange get(int offset) {
        return changes.get(offset);
    }

    @Override
    public int size() {
        return offsetsByKey.length;
    }

    @Override
    public int compare(int at, byte[] bound) {
        return KeyValue.compareKey(get(offsetsByKey[at]).record(), bound, 0, bound.length);
    }

    /** Returns the offsets of a range's changes, in ascending order. */
    public int[] offsetsOf(KeyInterval keys) {
        int from = firstAtOrAbove(keys.start(), 0);
        int[] offsets = Arrays.copyOfRange(offsetsByKey, from, firstAtOrAbove(keys.end(), from));
        Arrays.sort(offsets);
        return offsets;
    }

    /** Returns how many more keys of a range the changes have created than deleted. */
    int growthOf(KeyInterval keys) {
        int from = firstAtOrAbove(keys.start(), 0);
        return growthBefore[firstAtOrAbove(keys.end(), from)] - growthBefore[from];
    }
}
