package io.tenure.raft;

import io.tenure.raft.lease.OfferedKeys;

/**
 * Fills {@link OfferedKeys} from the log. An instance is valid for one term, in which the recorded entries do not
 * change.
 */
final class OfferedEntries {
    /** A call ends once it has parsed this many bytes of transactions for their keys. More would delay heartbeats. */
    private static final long STEP_BYTES = 32 << 10;

    /** A longer transaction is not parsed at all. */
    private static final long ENTRY_BYTES_MAX = 256 << 10;

    /**
     * Sizes the table of key hashes so that collisions are rare at the limit on uncommitted keys. A real node has
     * 65,536 slots.
     */
    private static final int SLOTS_PER_KEY = 8;

    private final NodeState node;
    private OfferedKeys keys = OfferedKeys.NONE;

    OfferedEntries(NodeState node) {
        this.node = node;
    }

    OfferedKeys keys() {
        return keys;
    }

    /**
     * Publishes the keys of the entries up to {@code offeredIndex}, except for those up to {@code visibleIndex}, which
     * all reads reflect. {@link OfferedKeys#lastIndex} then shows how far it has come.
     *
     * @param mayStop whether to stop before a transaction that is too long to parse, which otherwise counts for all
     *     keys
     * @return whether it needs another call in the next turn
     */
    boolean publish(long visibleIndex, long offeredIndex, boolean mayStop) {
        if (offeredIndex <= keys.lastIndex()) {
            return false;
        }
        if (keys.equals(OfferedKeys.NONE)) {
            keys = new OfferedKeys(SLOTS_PER_KEY * Integer.highestOneBit(node.parameters.limboKeysMax()));
        }
        long parsedBytes = 0;
        long index = Math.max(visibleIndex, keys.lastIndex()) + 1;
        for (; index <= offeredIndex && parsedBytes < STEP_BYTES; index++) {
            Entry entry = node.log.entry(index);
            if (entry.keyHash() == Entry.MANY_KEYS) {
                boolean isTooLong = entry.length() > ENTRY_BYTES_MAX;
                if (isTooLong && mayStop) {
                    break;
                }
                parsedBytes += entry.length();
                addMany(isTooLong ? new long[0] : entry.keyHashes(), index);
            } else if (entry.keyHash() != Entry.NO_KEY) {
                keys.add(entry.keyHash(), index);
            }
        }
        keys.publish(Math.min(index - 1, offeredIndex));
        return index <= offeredIndex && parsedBytes >= STEP_BYTES;
    }

    /** Records the keys of a multi-key entry. If they are unknown, the entry is assumed to change every key. */
    private void addMany(long[] keyHashes, long index) {
        if (keyHashes.length == 0) {
            keys.addAllKeys(index);
        }
        for (long keyHash : keyHashes) {
            keys.add(keyHash, index);
        }
    }
}
