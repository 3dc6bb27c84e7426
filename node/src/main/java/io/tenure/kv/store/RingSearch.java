package io.tenure.kv.store;

import io.tenure.model.request.KeyInterval;
import io.tenure.stage.TurnBudget;
import io.tenure.storage.entry.KeyValue;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds a range's changes between two positions of the ring, in the order of the log. It takes one block at a time, so
 * it can pause anywhere. Its steps throw {@link Versions.GoneException} if the next block has left. Confined to one
 * thread.
 */
public final class RingSearch {
    /** Comparing a key takes about as long as copying so many bytes. */
    public static final int COMPARISON_BYTES = 16;

    private final Versions versions;
    private final long end;
    private KeyInterval keys;

    /** The first position that is not searched yet, and a lower bound of the revision there. */
    private long position;

    private long revisionAhead;

    private List<KeyChange> found = List.of();
    private int taken;

    /** Where the block of {@link #found} begins, and how many of its changes to pass when it is searched again. */
    private long foundPosition;

    private int takenBefore;

    RingSearch(Versions versions, KeyInterval keys, long position, long end) {
        this.versions = versions;
        this.keys = keys;
        this.position = position;
        this.end = end;
        revisionAhead = position < end ? 0 : Long.MAX_VALUE;
    }

    /** Begins to search the revisions above {@code after}, up to the applied revision {@code last}. */
    public static RingSearch ofRevisions(Versions versions, KeyInterval keys, long after, long last) {
        RingSearch search = new RingSearch(versions, keys, versions.positionAfter(after), versions.positionAfter(last));
        search.revisionAhead = Math.max(search.revisionAhead, after + 1);
        return search;
    }

    public boolean isDone() {
        return nextRevision() == Long.MAX_VALUE;
    }

    /** No change that is still to come has a lower revision. At the end, it is {@link Long#MAX_VALUE}. */
    public long nextRevision() {
        return taken < found.size() ? found.get(taken).index() : revisionAhead;
    }

    /** Returns the next change, or null if this step has only searched a block. The search must not be done. */
    public KeyChange step(TurnBudget budget) {
        if (taken < found.size()) {
            budget.spendItem(0);
            return found.get(taken++);
        }
        Versions.Block block = versions.blockFrom(position, end);
        found = changesIn(block);
        foundPosition = position;
        taken = takenBefore;
        takenBefore = 0;
        budget.spendItem((long) COMPARISON_BYTES * (block.order() == null ? block.size() : found.size()));
        position += block.size();
        revisionAhead = position < end ? block.nextRevision() : Long.MAX_VALUE;
        return null;
    }

    private List<KeyChange> changesIn(Versions.Block block) {
        List<KeyChange> changes = new ArrayList<>();
        if (block.order() == null) {
            for (KeyChange change : block.unsorted()) {
                if (KeyValue.isIn(change.record(), keys)) {
                    changes.add(change);
                }
            }
        } else {
            for (int offset : block.order().offsetsOf(keys)) {
                if (offset >= block.offset() && offset < block.offset() + block.size()) {
                    changes.add(block.order().get(offset));
                }
            }
        }
        return changes;
    }

    /** Drops the changes that were found ahead, so that a search that waits keeps none of them alive. */
    public void rest() {
        if (taken < found.size()) {
            revisionAhead = nextRevision();
            position = foundPosition;
            takenBefore = taken;
        }
        found = List.of();
    }

    /** Limits the search of all further blocks to a part of its range. */
    void narrowTo(KeyInterval fewer) {
        keys = fewer;
    }

    /** Returns a position that no change of the range precedes, at most a block before the first such change. */
    long skipUnchanged(TurnBudget budget) {
        long unchanged = position;
        while (found.isEmpty() && !isDone() && !budget.isSpent()) {
            step(budget);
            unchanged = found.isEmpty() ? position : unchanged;
        }
        return unchanged;
    }

    /** Returns how many more keys of the range the changes have created than deleted. It ends the search. */
    long growth() {
        long growth = 0;
        while (position < end) {
            Versions.Block block = versions.blockFrom(position, end);
            if (block.order() != null && block.size() == block.order().size()) {
                growth += block.order().growthOf(keys);
            } else {
                for (KeyChange change : changesIn(block)) {
                    growth += change.growth();
                }
            }
            position += block.size();
        }
        return growth;
    }
}
