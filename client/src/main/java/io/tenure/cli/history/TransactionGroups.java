package io.tenure.cli.history;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * The keys that must be reverted together, by their {@link KeyNumbers}. A revert compares only two states, so
 * transactions that share a key form one group.
 */
final class TransactionGroups {
    private final BitSet members = new BitSet();
    private final BitSet blocked = new BitSet();

    /** A union-find forest over the members. */
    private int[] parents = {};

    void join(List<Integer> keys) {
        for (int key : keys) {
            if (!members.get(key)) {
                members.set(key);
                parents = key < parents.length ? parents : Arrays.copyOf(parents, key + key / 2 + 1);
                parents[key] = key;
            }
            int joining = groupOf(key);
            int group = groupOf(keys.get(0));
            parents[joining] = group;
            if (blocked.get(joining)) {
                blocked.set(group);
            }
        }
    }

    boolean contains(int key) {
        return members.get(key);
    }

    int groupOf(int member) {
        int key = member;
        while (parents[key] != key) {
            parents[key] = parents[parents[key]];
            key = parents[key];
        }
        return key;
    }

    /** Makes the revert leave this key's group alone, if it has one. */
    void block(int key) {
        if (contains(key)) {
            blocked.set(groupOf(key));
        }
    }

    boolean isBlocked(int key) {
        return contains(key) && blocked.get(groupOf(key));
    }
}
