package io.tenure.kv.watch;

import io.tenure.storage.entry.KeyHash;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntFunction;

/**
 * Caches prefix hashes of a growing list of keys, for the requested prefix lengths. Each watcher searches all changes
 * since its last poll. If it compared each key, a thousand watchers that fell behind once would never catch up.
 */
final class PrefixHashes {
    /**
     * Each cached length uses four bytes per key. Once this many are cached, a search with another length skips no
     * keys.
     */
    private static final int LENGTHS_MAX = 8;

    /** The prefix hashes of the first {@code count} keys. */
    private static final class Hashes {
        private int[] values = new int[0];
        private int count;
    }

    private final Map<Integer, Hashes> byLength = new HashMap<>();
    private final IntFunction<byte[]> keyAt;

    PrefixHashes(IntFunction<byte[]> keyAt) {
        this.keyAt = keyAt;
    }

    /** Empties the cache. Call it whenever keys are removed from the list. */
    void clear() {
        byLength.clear();
    }

    /**
     * Returns the first position from {@code from} on whose key may share {@code length} bytes with {@code prefix}, or
     * {@code to}.
     */
    int next(byte[] prefix, int length, int from, int to) {
        if (length == 0 || (byLength.size() == LENGTHS_MAX && !byLength.containsKey(length))) {
            return from;
        }
        Hashes hashes = byLength.computeIfAbsent(length, _ -> new Hashes());
        if (hashes.values.length < to) {
            hashes.values = Arrays.copyOf(hashes.values, to + to / 2);
        }
        for (; hashes.count < to; hashes.count++) {
            hashes.values[hashes.count] = hash(keyAt.apply(hashes.count), length);
        }
        int wanted = hash(prefix, length);
        int at = from;
        while (at < to && hashes.values[at] != wanted) {
            at++;
        }
        return at;
    }

    private static int hash(byte[] key, int length) {
        return (int) KeyHash.of(key, 0, Math.min(key.length, length));
    }
}
