package io.tenure.raft;

import io.tenure.raft.lease.OfferedKeys;

/** Fills {@link OfferedKeys} from the log. An instance is valid for one term, in which the recorded entries do not change. */
final class OfferedEntries {
    /** The most bytes of transactions that one call parses for their keys. More would delay heartbeats. */
    private static final long PARSED_BYTES_MAX = 32 << 10;

    /** Keeps collisions rare with as many keys in flight as a lease can have in limbo. A node has 65,536 slots. */
    private static final int SLOTS_PER_KEY = 8;

    private final NodeState node;
    private OfferedKeys keys = OfferedKeys.NONE;

    OfferedEntries(NodeState node) {
        this.node = node;
    }

    OfferedKeys keys() {
        return keys;
    }

    /** Publishes the keys of the entries up to {@code offeredIndex}, except for those up to {@code visibleIndex}, which all reads reflect. */
    void publish(long visibleIndex, long offeredIndex) {
        if (offeredIndex <= keys.lastIndex()) {
            return;
        }
        if (keys.lastIndex() == 0) {
            keys = new OfferedKeys(SLOTS_PER_KEY * Integer.highestOneBit(node.parameters.limboKeysMax()));
        }
        long parsedBytes = 0;
        for (long index = Math.max(visibleIndex, keys.lastIndex()) + 1; index <= offeredIndex; index++) {
            Entry entry = node.log.entry(index);
            if (entry.keyHash() == Entry.MANY_KEYS) {
                parsedBytes += entry.length();
                addMany(parsedBytes <= PARSED_BYTES_MAX ? entry.keyHashes() : new long[0], index);
            } else if (entry.keyHash() != Entry.NO_KEY) {
                keys.add(entry.keyHash(), index);
            }
        }
        keys.publish(offeredIndex);
    }

    /** An entry without known keys counts for all keys. */
    private void addMany(long[] keyHashes, long index) {
        if (keyHashes.length == 0) {
            keys.addAllKeys(index);
        }
        for (long keyHash : keyHashes) {
            keys.add(keyHash, index);
        }
    }
}
