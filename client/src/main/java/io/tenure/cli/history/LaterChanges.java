package io.tenure.cli.history;

import io.tenure.cli.history.ChangeOrigins.Other;
import io.tenure.client.KeyChange;
import java.util.Arrays;
import java.util.Objects;

/**
 * What has happened to each key, by its {@link KeyNumbers}, since the changes that are to be undone. The log does not
 * say which writes a revert undid, so each revert cancels one. An older write still causes a conflict if the revert may
 * have restored its value.
 */
final class LaterChanges {
    /** How many leading bytes of a value are compared. A false match only causes an extra conflict. */
    static final int COMPARED_BYTES = 64;

    private final Other[] outcomes;

    /** For each key, the number of reverts that have not been matched with a write that they undid. */
    private final int[] spareUndos;

    /** For each key, the hash of the value that its newest revert wrote. */
    private final int[] putBack;

    LaterChanges(int keyCount) {
        outcomes = new Other[keyCount];
        Arrays.fill(outcomes, Other.NOTHING);
        spareUndos = new int[keyCount];
        putBack = new int[keyCount];
    }

    /** Adds a change of the key. Changes must be added newest first. */
    void add(int key, KeyChange change) {
        Other newer = outcomes[key];
        if (change.kind() == KeyChange.Kind.EXPIRED) {
            outcomes[key] = newer == Other.NOTHING ? Other.EXPIRY : newer;
        } else if (newer == Other.NOTHING && change.isUndo()) {
            outcomes[key] = Other.UNDO;
            spareUndos[key] = 1;
            putBack[key] = hashOf(change);
        } else if (newer != Other.UNDO) {
            outcomes[key] = Other.WRITE;
        } else if (change.isUndo()) {
            spareUndos[key]++;
        } else if (spareUndos[key] > 0) {
            spareUndos[key]--;
        } else if (change.kind() == KeyChange.Kind.TTL_CHANGED || hashOf(change) == putBack[key]) {
            outcomes[key] = Other.WRITE;
        }
    }

    private static int hashOf(KeyChange change) {
        return change.kind() == KeyChange.Kind.SET
                ? Objects.hash(change.valueLength(), Arrays.hashCode(change.valueBytes()))
                : 0;
    }

    Other of(int key) {
        return outcomes[key];
    }

    /** Returns whether the key has more later reverts than later writes, as it does if this revert has run before. */
    boolean hasSpareUndo(int key) {
        return spareUndos[key] > 0;
    }
}
