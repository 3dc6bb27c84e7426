package io.tenure.kv.store;

import io.tenure.model.request.KeyInterval;
import io.tenure.storage.entry.KeyValue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * What is leaving in several log entries at one revision: at most one range, and the keys of any number of leases. It
 * decides which requests must wait, so that nobody sees a part of a deletion. Any thread may use it.
 *
 * @param range null if no range is being deleted
 * @param present the store's keys, which are at this revision or a later one
 */
public record UnfinishedDeletions(DeletionRecord range, List<EndedLease> leases, SortedKeys present) {
    public static final UnfinishedDeletions NONE = new UnfinishedDeletions(null, List.of(), null);

    /** The reason for making a request wait. */
    public static final String IN_PROGRESS =
            "a large range of keys is being deleted, and this request must wait for the end";

    public boolean isEmpty() {
        return range == null && leases.isEmpty();
    }

    /** Whether a request that reads or writes these keys must wait. */
    public boolean holdsBack(KeyInterval keys) {
        return (range != null && range.holdsBack(keys))
                || leases.stream().anyMatch(lease -> lease.hasKeyIn(keys, present));
    }

    /**
     * Like {@link #holdsBack}, for all keys of a request. They are listed only while something is being deleted.
     *
     * @param find returns a key's record at this revision, or null. The store may have forgotten its lease since.
     */
    public boolean holdsBackAny(Supplier<Stream<KeyInterval>> keys, UnaryOperator<byte[]> find) {
        return !isEmpty()
                && keys.get()
                        .anyMatch(each -> (each.isOneKey() && !leases.isEmpty())
                                ? (range != null && range.holdsBack(each)) || hasEndedLease(find.apply(each.start()))
                                : holdsBack(each));
    }

    private boolean hasEndedLease(byte[] record) {
        return record != null && leases.stream().anyMatch(lease -> lease.id() == KeyValue.lease(record));
    }

    /** Whether a later read of these keys at this revision could, together with another read, show a part. */
    public boolean spoils(KeyInterval keys) {
        return (range != null && range.hasBegunIn(keys))
                || leases.stream().anyMatch(lease -> lease.rest().overlaps(keys));
    }

    /** Returns the keys among which requests wait, or those of one deletion if there are several, or null. */
    KeyInterval anyRange() {
        if (range != null) {
            return range.range();
        }
        return leases.isEmpty() ? null : leases.getFirst().rest();
    }

    UnfinishedDeletions withRange(DeletionRecord next) {
        return new UnfinishedDeletions(next, leases, present);
    }

    /** Returns the state after the entry at {@code index} has marked a lease as ended, or has deleted it. */
    UnfinishedDeletions afterPartOf(long id, long index, SortedKeys keys) {
        List<EndedLease> next = new ArrayList<>();
        long firstIndex = index;
        for (EndedLease lease : leases) {
            if (lease.id() == id) {
                firstIndex = lease.firstIndex();
            } else {
                next.add(lease);
            }
        }
        KeyInterval rest = keys.spanOfLease(id);
        if (rest != null) {
            next.add(new EndedLease(id, firstIndex, rest));
        }
        return new UnfinishedDeletions(range, List.copyOf(next), keys);
    }
}
