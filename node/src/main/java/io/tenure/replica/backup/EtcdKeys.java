package io.tenure.replica.backup;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.api.etcd.proto.StoredLease;
import io.tenure.config.SettingsLimits;
import io.tenure.kv.store.MemoryBounds;
import io.tenure.kv.store.StateMachine;
import io.tenure.model.snapshot.ClusterState;
import io.tenure.model.snapshot.SnapshotHeader;
import io.tenure.model.snapshot.StorageFormat;
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.LeaseKeys;
import io.tenure.protocol.Limits;
import io.tenure.raft.EntryId;
import io.tenure.security.UserText;
import io.tenure.storage.entry.KeptTtl;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.format.StorageException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Fills a store with the leases and the current keys of an {@link EtcdSnapshot}. etcd stores each change under its
 * revision. They are taken from the newest to the oldest, so the first change of a key decides, and no old value is
 * ever loaded.
 */
final class EtcdKeys {
    static final String HEAP_TOO_SMALL = "the keys and values do not fit in the memory of a node with this heap."
            + " Give this command and all nodes a larger heap (-Xmx), as docs/deployment.md describes";

    /** The cluster time at which the restored cluster begins. With 0, it would count as lost. */
    private static final long START_MILLIS = 1;

    private static final int SHOWN_KEY_BYTES = 100;

    private final StateMachine store;
    private final SettingsLimits limits;
    private final Map<Long, Long> ttlSecondsByLease = new TreeMap<>();

    /** The deleted keys of which older changes may follow. */
    private final Set<ByteString> deleted = new TreeSet<>(ByteString.unsignedLexicographicalComparator());

    /** An empty etcd has this revision. */
    private long revision = 1;

    private long previousRevision = Long.MAX_VALUE;
    private int detachedCount;

    EtcdKeys(MemoryBounds memory, SettingsLimits limits) {
        this.limits = limits;
        store = new StateMachine(memory);
        store.startLoad();
        store.loadHeader(
                new SnapshotHeader(EntryId.NONE, 0, 0, 0, 0, 0, ClusterState.NONE.with(StorageFormat.FROM_START)));
    }

    /** Notes that etcd has reached a stored revision, and returns its number. */
    long reach(ByteBuffer stored) {
        long number = EtcdRevision.numberIn(stored);
        revision = Math.max(revision, number);
        return number;
    }

    /** All leases must precede the keys. */
    void addLease(StoredLease lease) {
        require(lease.getID() != 0 && lease.getTTL() <= LeaseKeys.TTL_MILLIS_MAX / 1000, "it has an invalid lease");
        ttlSecondsByLease.put(lease.getID(), Math.max(lease.getTTL(), LeaseKeys.TTL_MILLIS_MIN / 1000));
    }

    /** Takes a change that is older than all earlier ones. */
    void addOlder(ByteBuffer storedRevision, ByteBuffer change) {
        long number = reach(storedRevision);
        require(number <= previousRevision, "its revisions are out of order");
        previousRevision = number;
        if (!change.hasRemaining()) {
            return; // A restore with --bump-revision has written it, only to raise the revision.
        }
        Kv kv = EtcdSnapshot.parse(Kv.parser(), change);
        if (deleted.contains(kv.getKey())) {
            if (kv.getVersion() == 1) {
                deleted.remove(kv.getKey()); // An even older change of it is a deletion again.
            }
        } else if (store.valueLength(kv.getKey().toByteArray()) < 0) {
            if (EtcdRevision.isDeletion(storedRevision)) {
                deleted.add(kv.getKey());
            } else {
                boolean isPlausible = kv.getCreateRevision() > 0
                        && kv.getVersion() > 0
                        && kv.getVersion() - 1 <= number - kv.getCreateRevision();
                require(
                        isPlausible
                                && kv.getModRevision() == number
                                && !kv.getKey().isEmpty(),
                        "revision " + number + " is malformed");
                addKey(kv);
            }
        }
    }

    private void addKey(Kv kv) {
        requireAtMost(kv, "name", kv.getKey().size(), limits.keyBytesMax(), Limits.KEY_BYTES_MAX, "keyBytesMax");
        requireAtMost(
                kv,
                "value",
                kv.getValue().size(),
                limits.valueBytesMax(),
                Limits.VALUE_BYTES_MAX_HIGHEST,
                "valueBytesMax");
        if (HiddenKeys.contains(kv.getKey())) {
            throw refusal(kv, "cannot be moved, because " + HiddenKeys.RESERVED);
        }
        Long ttlSeconds = ttlSecondsByLease.get(kv.getLease());
        detachedCount += ttlSeconds == null && kv.getLease() != 0 ? 1 : 0;
        byte[] record = recordOf(kv.getKey(), kv.getValue());
        KeyValue.stamp(record, kv.getModRevision(), ttlSeconds == null ? 0 : KeptTtl.stored(storedMillis(ttlSeconds)));
        KeyValue.attach(record, ttlSeconds == null ? 0 : kv.getLease());
        load(KeyValue.count(record, kv.getCreateRevision(), kv.getVersion()));
    }

    private static void requireAtMost(Kv kv, String part, int bytes, long bytesMax, int highest, String setting) {
        if (bytes > bytesMax) {
            throw refusal(
                    kv,
                    "has a " + part + " of " + bytes + " bytes, and the limit is " + bytesMax + ". "
                            + (bytes <= highest
                                    ? "Raise limits." + setting + " in the settings of all nodes"
                                    : "No setting allows more than " + highest
                                            + ", so delete the key in etcd, and take another snapshot"));
        }
    }

    private static StorageException refusal(Kv kv, String problem) {
        ByteString key = kv.getKey();
        String shown = UserText.escape(key.substring(0, Math.min(key.size(), SHOWN_KEY_BYTES)));
        return new StorageException("the key " + shown + (key.size() > SHOWN_KEY_BYTES ? "... " : " ") + problem);
    }

    private static long storedMillis(long ttlSeconds) {
        return Math.min(1000 * ttlSeconds, Limits.TTL_MILLIS_MAX);
    }

    private static byte[] recordOf(ByteString key, ByteString value) {
        byte[] record = KeyValue.allocate(key.size(), value.size());
        key.concat(value).copyTo(record, KeyValue.keyStart());
        return record;
    }

    private void load(byte[] record) {
        store.loadNow(record);
        if (!store.compactUntilItFits()) {
            throw new StorageException(HEAP_TOO_SMALL);
        }
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new BoltFile.DamagedException(problem);
        }
    }

    int detachedCount() {
        return detachedCount;
    }

    /** Gives each lease its whole TTL, and returns the store. */
    SavedState finish() {
        ttlSecondsByLease.forEach((id, ttlSeconds) -> load(KeyValue.stamp(
                recordOf(LeaseKeys.of(id), LeaseKeys.value(ttlSeconds, "")),
                revision,
                START_MILLIS + storedMillis(ttlSeconds))));
        store.finishLoad(revision);
        // Such a node would start, but refuse all writes.
        if (store.dataBytes() > store.dataBytesMax()) {
            throw new StorageException(HEAP_TOO_SMALL);
        }
        return new SavedState(store, new EntryId(revision, 1), revision, START_MILLIS, false);
    }
}
