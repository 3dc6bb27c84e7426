package io.tenure.cli.history;

import io.tenure.cli.history.ChangeOrigins.Other;
import io.tenure.client.KeyChange;
import java.util.Arrays;
import java.util.Objects;

/**
 * What has happened to each key, by its {@link KeyNumbers}, since the changes that are to be undone. The log does not
 * say which writes a revert undid, so each revert cancels one. A further write counts if it may be the one that was
 * put back.
 */
final class LaterChanges {
    /** Values with the same length and start count as equal, which only causes more conflicts. */
    static final int COMPARED_BYTES = 64;

    private final Other[] outcomes;

    /** How many reverts of the key have not cancelled a write. */
    private final int[] spareUndos;

    /** The hash of what the newest revert wrote. */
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

    /** Whether a revert has undone something older than the later writes, as an earlier run of this one does. */
    boolean hasSpareUndo(int key) {
        return spareUndos[key] > 0;
    }
}
