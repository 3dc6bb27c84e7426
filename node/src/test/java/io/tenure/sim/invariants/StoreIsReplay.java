package io.tenure.sim.invariants;

import com.google.protobuf.ByteString;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.sim.world.SimNode;
import io.tenure.storage.entry.KeyValue;
import java.util.Objects;

/** A node's store equals the result of replaying the committed log up to its applied index (paper, section 7). */
final class StoreIsReplay extends Invariant {
    private final CommittedLog committed;

    StoreIsReplay(CommittedLog committed) {
        this.committed = committed;
    }

    @Override
    void onStart(SimNode node) {
        check(node);
    }

    /** Compares the node's whole store with the model. */
    void check(SimNode node) {
        long index = node.isAlive() ? node.store.appliedIndex() : 0;
        if (index <= 0) {
            return;
        }
        require(index <= committed.lastIndex(), "{} has applied {}, which nobody has committed", node, index);
        int keys = 0;
        int expiring = 0;
        for (ByteString key : committed.model().keys()) {
            byte[] found = node.store.find(key.toByteArray());
            KeyVersion held = found == null
                    ? KeyModel.ABSENT
                    : KeyModel.version(
                                    ByteString.copyFrom(found).substring(KeyValue.valueStart(found)),
                                    KeyValue.revision(found),
                                    KeyValue.deadlineMillis(found))
                            .toBuilder()
                            .setLease(KeyValue.lease(found))
                            .build();
            KeyVersion expected = committed.model().at(key, index);
            require(
                    held.equals(expected),
                    "{} holds {} for key {} as of entry {}, which was {} then",
                    node,
                    held,
                    key,
                    index,
                    expected);
            if (committed.model().sixthIndex() > 0
                    && index >= committed.model().sixthIndex()
                    && !HiddenKeys.contains(key)) {
                Kv counted = committed.model().etcd().find(key, index);
                require(
                        Objects.equals(VersionsAreExact.toKv(found), counted),
                        "{} holds {} as of entry {}, not {}",
                        node,
                        VersionsAreExact.toKv(found),
                        index,
                        counted);
            }
            keys += found == null ? 0 : 1;
            expiring += held.getDeadlineMillis() == 0 || committed.model().leaseOf(key, index) != 0 ? 0 : 1;
        }
        require(
                expiring == node.store.deadlines().size(),
                "{} knows {} deadlines as of entry {}, not {}",
                node,
                node.store.deadlines().size(),
                index,
                expiring);
        require(
                keys == node.store.size(),
                "{} holds {} keys as of entry {}, not {}",
                node,
                node.store.size(),
                index,
                keys);
    }
}
