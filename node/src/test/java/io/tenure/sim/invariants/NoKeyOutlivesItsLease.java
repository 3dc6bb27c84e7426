package io.tenure.sim.invariants;

import io.tenure.api.etcd.proto.Event;
import io.tenure.api.etcd.proto.Kv;
import io.tenure.protocol.LeaseKeys;
import io.tenure.reference.Store;
import io.tenure.sim.world.SimNode;
import io.tenure.storage.entry.SessionTag;
import java.util.List;

/**
 * After each entry, every attached key has a lease, and it is the one that the key was attached to. While a lease ends
 * in parts, its keys may keep it or be copied, but nothing revives it.
 */
final class NoKeyOutlivesItsLease extends Invariant {
    private final CommittedLog committed;
    private final EtcdResponsesMatchTheLog responses;
    private long checkedUpTo;

    NoKeyOutlivesItsLease(CommittedLog committed, EtcdResponsesMatchTheLog responses) {
        this.committed = committed;
        this.responses = responses;
    }

    @Override
    void onTurn(SimNode node, long firstChanged) {
        if (committed.model().sixthIndex() > 0 && checkedUpTo < committed.lastIndex()) {
            committed.model().etcd().changes(checkedUpTo, committed.lastIndex()).forEach(this::check);
            checkedUpTo = committed.lastIndex();
        }
    }

    private void check(long index, Store.Change change) {
        Store model = committed.model().etcd();
        for (Event event : change.events()) {
            long lease = event.getKv().getLease();
            if (lease != 0 && model.leaseSeconds(lease, index) == 0) {
                require(
                        isEnding(lease, index)
                                && model.keysOfLease(lease, index - 1).stream()
                                        .anyMatch(kv -> kv.getKey()
                                                        .equals(event.getKv().getKey())
                                                || kv.getValue()
                                                        .equals(event.getKv().getValue())),
                        "entry {} uses the missing lease {}",
                        index,
                        lease);
                responses.count("writes during the end of a lease");
            }
        }
        for (long lease : change.leaseSeconds().keySet()) {
            List<Kv> left = model.keysOfLease(lease, index);
            if (isEnding(lease, index)) {
                responses.count("parts of leases");
            } else {
                require(left.isEmpty(), "entry {} ends or replaces the lease {}, and leaves {}", index, lease, left);
            }
            if (committed.get(index).entry().session() == SessionTag.LEADER) {
                change.events().forEach(event -> responses.count("keys expired with leases"));
            }
        }
    }

    private boolean isEnding(long lease, long index) {
        return committed.model().at(LeaseKeys.of(lease), index).getValue().equals(LeaseKeys.ENDED);
    }
}
