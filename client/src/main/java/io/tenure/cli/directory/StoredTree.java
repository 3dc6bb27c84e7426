package io.tenure.cli.directory;

import com.google.protobuf.ByteString;
import io.tenure.client.Changes;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.Scan;
import io.tenure.client.TenureClient;
import io.tenure.client.Watch;
import java.util.Map;
import java.util.TreeMap;

/** The keys of a prefix at one revision, which a scan of several pages would not give. It keeps no values. */
final class StoredTree {
    record Value(long hash, int bytes, long revision, boolean wasListedWithTtl) {}

    final Map<ByteString, Value> values = new TreeMap<>(ByteString.unsignedLexicographicalComparator());
    final KeysDigest digest = new KeysDigest();
    final Watch watch;
    private final TenureClient client;

    /** The listing has all writes up to here. */
    final long startRevision;

    /** Reads a state that has all writes which were acknowledged before this call. */
    StoredTree(TenureClient client, KeyRange range) {
        this.client = client;
        startRevision = client.currentRevision(range);
        watch = client.listAndWatch(range);
        Changes changes;
        do {
            changes = watch.next();
            changes.entries().forEach(this::apply);
        } while (!changes.isComplete());
    }

    void apply(KeyEntry entry) {
        digest.apply(entry);
        ByteString key = ByteString.copyFrom(entry.keyBytes());
        if (entry.isDeleted()) {
            values.remove(key);
        } else {
            byte[] value = entry.valueBytes();
            values.put(
                    key, new Value(KeysDigest.hash(0, value), value.length, entry.revision(), entry.hasTimeToLive()));
        }
    }

    boolean has(ByteString key, long hash) {
        return values.containsKey(key) && values.get(key).hash() == hash;
    }

    /** Whether the key exists without a TTL. A watch does not deliver the TTL of a change, so that needs a read. */
    boolean isPermanent(ByteString key) {
        Value value = values.get(key);
        if (value == null || value.wasListedWithTtl()) {
            return false;
        }
        return value.revision() <= startRevision
                || client.scanAll(Scan.of(KeyRange.key(key.toByteArray()))).anyMatch(now -> !now.hasTimeToLive());
    }
}
