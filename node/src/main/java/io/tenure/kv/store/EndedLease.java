package io.tenure.kv.store;

import com.google.protobuf.ByteString;
import io.tenure.model.request.KeyInterval;
import io.tenure.protocol.LeaseKeys;
import io.tenure.storage.entry.KeyValue;
import java.util.List;

/**
 * An etcd lease that has ended, but still has keys, because they were too many for one log entry. They leave in
 * ascending order. Its end counts from its first entry, so nobody may see the keys that are left.
 *
 * @param firstIndex the first entry that is known to have deleted some of its keys
 * @param rest reaches from the first to the last key that is left, and may have other keys between them
 */
public record EndedLease(long id, long firstIndex, KeyInterval rest) {
    /** The keys under which leases are stored. */
    public static final KeyInterval LEASE_KEYS = KeyInterval.ofPrefix(LeaseKeys.PREFIX.toByteArray());

    private static final byte[] FIRST_KEY = {};

    /** Returns the ID of the lease that this {@link KeyValue} stores, or 0 for any other key. */
    public static long idIn(byte[] keyValue) {
        return KeyValue.isIn(keyValue, LEASE_KEYS)
                ? LeaseKeys.idOf(ByteString.copyFrom(KeyValue.keyBytes(keyValue)))
                : 0;
    }

    /** Whether this {@link KeyValue} marks a lease as ended. */
    public static boolean isMarkedBy(byte[] keyValue) {
        return idIn(keyValue) != 0
                && LeaseKeys.ENDED.equals(
                        ByteString.copyFrom(keyValue, KeyValue.valueStart(keyValue), KeyValue.valueLength(keyValue)));
    }

    /** Whether one of these keys was left at this state. {@code present} may have lost more keys since. */
    boolean hasKeyIn(KeyInterval keys, SortedKeys present) {
        if (!rest.overlaps(keys)) {
            return false;
        }
        List<byte[]> next = present.pageOfLease(id, keys.start(), 1);
        if (!next.isEmpty() && keys.contains(next.getFirst())) {
            return true;
        }
        List<byte[]> first = present.pageOfLease(id, FIRST_KEY, 1);
        return first.isEmpty() || new KeyInterval(rest.start(), first.getFirst()).overlaps(keys);
    }
}
