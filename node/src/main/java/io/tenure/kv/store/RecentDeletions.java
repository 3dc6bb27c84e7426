package io.tenure.kv.store;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The {@link DeletionRecord} at each revision in the ring, so that a read of the past need not search for it. It has
 * one element for each part of a deletion, so the ring's limit bounds it. The applier writes it, and any thread reads.
 */
final class RecentDeletions {
    private final ConcurrentNavigableMap<Long, Optional<DeletionRecord>> since = new ConcurrentSkipListMap<>();

    /** Records what is unfinished from a revision on, which may be null, and forgets what precedes the ring's base. */
    void add(long revision, DeletionRecord deletion, long base) {
        since.put(revision, Optional.ofNullable(deletion));
        Long oldest = since.floorKey(base);
        if (oldest != null) {
            since.headMap(oldest).clear();
        }
    }

    DeletionRecord at(long revision) {
        Map.Entry<Long, Optional<DeletionRecord>> found = since.floorEntry(revision);
        return found == null ? null : found.getValue().orElse(null);
    }
}
