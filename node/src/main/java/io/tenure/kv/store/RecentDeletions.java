package io.tenure.kv.store;

import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.LineParser;
import io.tenure.storage.entry.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The {@link UnfinishedDeletions} of the present, and of each revision in the ring. It has one element for each part of
 * a deletion, so the ring's limit bounds it. The applier writes it, and any thread reads.
 */
public final class RecentDeletions {
    private final Versions ring;
    private final SortedKeys keys;
    private final ConcurrentNavigableMap<Long, UnfinishedDeletions> since = new ConcurrentSkipListMap<>();

    /** The records of the ended leases in the snapshot that is being loaded. */
    private final List<byte[]> loadedMarks = new ArrayList<>();

    private volatile UnfinishedDeletions present = UnfinishedDeletions.NONE;

    RecentDeletions(Versions ring, SortedKeys keys) {
        this.ring = ring;
        this.keys = keys;
    }

    /** Returns the state as of the applied index or later. */
    public UnfinishedDeletions present() {
        return present;
    }

    /** Returns the state at an applied revision. It is valid only if the ring still reaches that one afterwards. */
    public UnfinishedDeletions at(long revision) {
        Map.Entry<Long, UnfinishedDeletions> found = since.floorEntry(revision);
        return found == null ? UnfinishedDeletions.NONE : found.getValue();
    }

    /** {@code range} is null if no range is being deleted any more. */
    void onRange(long revision, DeletionRecord range) {
        publish(revision, present.withRange(range));
    }

    /** Call it after a change of a lease's own key, which comes after the deletions of its keys in an entry. */
    void onLease(long revision, LineParser line) {
        boolean isDeletion = line.change() == Operation.DEL;
        if (line.change() == Operation.EXPIRE || (isDeletion && present.leases().isEmpty())) {
            return;
        }
        byte[] changed = line.keyValue();
        long id = EndedLease.idIn(changed);
        if (isDeletion
                ? present.leases().stream().anyMatch(lease -> lease.id() == id)
                : EndedLease.isMarkedBy(changed)) {
            publish(revision, present.afterPartOf(id, revision, keys));
        }
    }

    void startLoad() {
        loadedMarks.clear();
    }

    void load(byte[] keyValue) {
        if (EndedLease.isMarkedBy(keyValue)) {
            loadedMarks.add(keyValue);
        }
    }

    void finishLoad(long index, DeletionRecord range) {
        UnfinishedDeletions loaded = UnfinishedDeletions.NONE.withRange(range);
        for (byte[] mark : loadedMarks) {
            loaded = loaded.afterPartOf(EndedLease.idIn(mark), KeyValue.revision(mark), keys);
        }
        loadedMarks.clear();
        publish(index, loaded);
    }

    private void publish(long revision, UnfinishedDeletions next) {
        present = next;
        since.put(revision, next);
        Long oldest = since.floorKey(ring.base());
        if (oldest != null) {
            since.headMap(oldest).clear();
        }
    }
}
