package io.tenure.sim.invariants;

import com.google.protobuf.ByteString;
import io.tenure.protocol.LeaseKeys;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.raft.Entry;
import io.tenure.storage.entry.SessionTag;
import java.util.HashSet;
import java.util.Set;

/**
 * The holder of a kept key causes no entry between two elections. A leader gives an expiry time only to a key that an
 * earlier term has kept, or once more to a key that such a leader has settled.
 */
final class KeptKeysAreQuiet extends Invariant {
    private final CommittedLog committed;

    KeptKeysAreQuiet(CommittedLog committed) {
        this.committed = committed;
    }

    @Override
    void atEnd() {
        KeyModel model = committed.model();
        Set<ByteString> settled = new HashSet<>();
        for (long index = 1; index <= committed.lastIndex(); index++) {
            Entry entry = committed.get(index).entry();
            for (ByteString key : entry == null ? Set.<ByteString>of() : KeyModel.keysOf(entry)) {
                KeyVersion before = model.at(key, index - 1);
                KeyVersion after = model.at(key, index);
                boolean wasKept = before.getDeadlineMillis() < 0;
                boolean wasSettled = settled.remove(key);
                require(!wasKept || !after.equals(before), "entry {} renews the kept key {}", index, key);
                // The conversion of an old cluster moves its reserved keys.
                boolean isMoved = !before.hasValue() && !model.hasVersionsAt(index);
                boolean endsLease = LeaseKeys.idOf(key) != 0 && after.getValue().equals(LeaseKeys.ENDED);
                if (entry.session() == SessionTag.LEADER && after.hasValue() && !isMoved && !endsLease) {
                    boolean isInherited = wasKept
                            && committed.get(model.touchedAt(key, index - 1)).term() < entry.term();
                    require(isInherited || wasSettled, "entry {} of the leader prolongs {}", index, key);
                    if (isInherited) {
                        settled.add(key);
                    }
                }
            }
        }
    }
}
