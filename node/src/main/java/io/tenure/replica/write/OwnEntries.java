package io.tenure.replica.write;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.tenure.kv.store.SessionTable;
import io.tenure.protocol.Limits;
import io.tenure.raft.Input;
import io.tenure.raft.RaftView;
import io.tenure.storage.entry.Change;
import io.tenure.storage.entry.KeyValue;
import io.tenure.storage.entry.Operation;
import io.tenure.storage.entry.SessionTag;
import java.util.List;

/** Appends the changes that a leader makes by itself, in entries too small to delay client writes. */
final class OwnEntries {
    static final int KEYS_MAX = Limits.orShrunk(250, 3);

    private static final int KEY_BYTES_MAX = 64 << 10;

    private final RaftView raft;
    private final Proposals proposals;

    OwnEntries(RaftView raft, Proposals proposals) {
        this.raft = raft;
        this.proposals = proposals;
    }

    static List<ByteString> keysOf(List<byte[]> keyValues) {
        return keyValues.stream()
                .map(each -> UnsafeByteOperations.unsafeWrap(KeyValue.keyBytes(each)))
                .toList();
    }

    static Change deletionOf(ByteString key) {
        return new Change(Operation.DEL, KeyValue.copyOf(key.toByteArray(), 0, key.size(), 0));
    }

    static Change expiryOf(ByteString key, long millis) {
        return new Change(
                Operation.EXPIRE, KeyValue.stamp(KeyValue.copyOf(key.toByteArray(), 0, key.size(), 0), 0, millis));
    }

    /** Returns false if the core has refused any of the changes, as it does while the disks are full. */
    boolean append(List<Change> changes) {
        boolean isWhole = true;
        for (int from = 0, to = 0; from < changes.size(); from = to) {
            for (int keyBytes = 0; to < changes.size() && to - from < KEYS_MAX && keyBytes < KEY_BYTES_MAX; to++) {
                keyBytes += KeyValue.keyLength(changes.get(to).keyValue());
            }
            isWhole &= appendAsOne(changes.subList(from, to), SessionTag.OWN_NUMBER);
        }
        return isWhole;
    }

    /** Appends one entry, which must be small enough to encode at once. Returns false if the core has refused it. */
    boolean appendAsOne(List<Change> changes, long number) {
        long lastIndex = raft.log().lastIndex();
        proposals.addAtOnce(Input.NO_TICKET, SessionTable.NO_HASH, changes, SessionTag.LEADER, number);
        proposals.propose();
        return raft.log().lastIndex() > lastIndex;
    }
}
