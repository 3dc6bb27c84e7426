package io.tenure.raft.lease;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/**
 * For each key, the last entry that a follower may have committed before the leader (docs/internals/early-commit.md). A
 * linearizable read of the key must reflect that entry. Keys share slots by their hash, which can only make a read wait
 * longer. The core's thread writes, and any thread may read.
 */
public final class OfferedKeys {
    /** Stands for a term without early commit. Nothing may be added to it. */
    public static final OfferedKeys NONE = new OfferedKeys(0);

    private static final VarHandle SLOTS = MethodHandles.arrayElementVarHandle(long[].class);

    private final long[] slots;

    /** The last entry whose keys are unknown, and which therefore is assumed to change every key. */
    private volatile long allKeysIndex;

    private volatile long lastIndex;

    /** {@code slotCount} must be a power of two. */
    public OfferedKeys(int slotCount) {
        slots = new long[slotCount];
    }

    /** Records that the entry at {@code index} changes this key. Entries must be added in log order. */
    public void add(long keyHash, long index) {
        SLOTS.setOpaque(slots, slotOf(keyHash), index);
    }

    /** Records that the entry at {@code index} may change any key. */
    public void addAllKeys(long index) {
        allKeysIndex = index;
    }

    /** Makes the entries up to {@code index} visible to readers. */
    public void publish(long index) {
        lastIndex = index;
    }

    /** Returns the highest index offered for early commit, or 0 if there is none. */
    public long lastIndex() {
        return lastIndex;
    }

    /** Returns the index that a read of this key must reflect, or 0. */
    public long indexOf(long keyHash) {
        long last = lastIndex;
        return last == 0 ? 0 : Math.min(last, Math.max(allKeysIndex, (long) SLOTS.getOpaque(slots, slotOf(keyHash))));
    }

    private int slotOf(long keyHash) {
        return (int) keyHash & (slots.length - 1);
    }
}
