package io.tenure.raft;

import io.tenure.raft.lease.Lease;
import java.util.Arrays;
import java.util.function.LongSupplier;

/**
 * Collects the key hashes of uncommitted entries, which a lease must not cover (its limbo). Beyond {@code keysMax} or
 * {@code parsedBytesMax}, the result includes all keys.
 */
record LimboKeys(RaftLog log, int keysMax, long parsedBytesMax) {
    /** Returns the keys of all entries after the commit index. */
    Lease.Limbo after(long commitIndex) {
        long[] index = {commitIndex};
        return of(log.lastIndex() - commitIndex, () -> ++index[0]);
    }

    /** Returns the keys of the given number of entries, whose indexes {@code nextIndex} supplies. */
    Lease.Limbo of(long entries, LongSupplier nextIndex) {
        if (entries > keysMax) {
            return Lease.Limbo.ALL;
        }
        long[] hashes = new long[(int) entries];
        int count = 0;
        long parsedBytes = 0;
        for (int left = (int) entries - 1; left >= 0; left--) {
            Entry entry = log.entry(nextIndex.getAsLong());
            if (entry.keyHash() == Entry.MANY_KEYS) {
                parsedBytes += entry.length();
                if (parsedBytes > parsedBytesMax) {
                    return Lease.Limbo.ALL;
                }
                long[] own = entry.keyHashes();
                int needed = count + own.length + left;
                if (own.length == 0 || needed > keysMax) {
                    return Lease.Limbo.ALL;
                }
                hashes = needed > hashes.length ? Arrays.copyOf(hashes, 2 * needed) : hashes;
                System.arraycopy(own, 0, hashes, count, own.length);
                count += own.length;
            } else if (entry.kind() == Entry.Kind.WRITE) {
                hashes[count++] = entry.keyHash();
            }
        }
        return Lease.Limbo.of(Arrays.copyOf(hashes, count));
    }
}
