package io.tenure.cli.history;

import io.tenure.cli.history.ChangeOrigins.Other;
import io.tenure.client.KeyChange;
import java.util.Arrays;
import java.util.BitSet;
import java.util.OptionalLong;

/**
 * What has happened to each key, by its {@link KeyNumbers}, since the changes that are to be undone. A revert records
 * the revision that it restores, so a key's state is traced back from revert to revert. Any other change on that path
 * is still in effect.
 */
final class LaterChanges {
    private final TransactionGroups groups;
    private final long to;
    private final long until;
    private final Other[] outcomes;

    /** For each key, the revision that its state has been traced back to. Reverts have undone its newer changes. */
    private final long[] tracedTo;

    /** The keys whose path has reached a revert of an unknown revision. It is assumed to undo one change. */
    private final BitSet afterUnknownRevert = new BitSet();

    /** The keys whose path cannot be followed further, so that any older change is a conflict. */
    private final BitSet untraceable = new BitSet();

    /** The groups in which a client has changed a key, other than by a revert to the wanted revision. */
    private final BitSet disturbedGroups = new BitSet();

    /** The groups must be complete. */
    LaterChanges(int keyCount, TransactionGroups groups, long to, long until) {
        this.groups = groups;
        this.to = to;
        this.until = until;
        outcomes = new Other[keyCount];
        Arrays.fill(outcomes, Other.NOTHING);
        tracedTo = new long[keyCount];
        Arrays.fill(tracedTo, Long.MAX_VALUE);
    }

    /** Adds a change of the key after {@code until}. Changes must be added newest first. */
    void add(int key, KeyChange change) {
        boolean isSameRevert = change.restoredRevision().equals(OptionalLong.of(to));
        if (groups.contains(key) && !isSameRevert && change.kind() != KeyChange.Kind.EXPIRED) {
            disturbedGroups.set(groups.groupOf(key));
        }
        if (change.revision() > tracedTo[key]) {
            return;
        }
        if (untraceable.get(key)) {
            outcomes[key] = Other.WRITE;
        } else if (afterUnknownRevert.get(key)) {
            endPath(key, Other.PUT_BACK);
        } else if (!change.isUndo()) {
            endPath(key, change.kind() == KeyChange.Kind.EXPIRED ? Other.EXPIRY : Other.WRITE);
        } else if (change.restoredRevision().isEmpty()) {
            outcomes[key] = Other.WRITE;
            afterUnknownRevert.set(key);
        } else {
            long restored = change.restoredRevision().getAsLong();
            tracedTo[key] = restored;
            outcomes[key] = outcomeOfRevertTo(restored);
        }
    }

    private Other outcomeOfRevertTo(long restored) {
        if (restored >= until) {
            // The changes to undo are in effect again, unless an older change on the path has replaced them.
            return Other.PUT_BACK;
        }
        if (restored == to) {
            // That revert has done this one's work, as an interrupted run of the same command does.
            return Other.REVERTED;
        }
        // Someone has chosen another state for the key.
        return Other.WRITE;
    }

    private void endPath(int key, Other outcome) {
        outcomes[key] = outcome;
        untraceable.set(key);
    }

    boolean hasUnknownRevert(int key) {
        return afterUnknownRevert.get(key);
    }

    Other of(int key) {
        // A revert to the same revision may have covered more transactions, and balanced this key against other keys.
        // It is certain to be a part of this revert only if nothing else has happened to the group.
        boolean isInDoubt = groups.contains(key) && disturbedGroups.get(groups.groupOf(key));
        return outcomes[key] == Other.REVERTED && isInDoubt ? Other.WRITE : outcomes[key];
    }
}
