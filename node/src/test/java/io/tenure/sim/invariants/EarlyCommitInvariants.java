package io.tenure.sim.invariants;

import com.google.protobuf.ByteString;
import io.tenure.raft.Entry;
import io.tenure.raft.Message;
import io.tenure.raft.Role;
import io.tenure.raft.lease.Lease;
import io.tenure.sim.world.SimNode;
import io.tenure.storage.entry.KeyHash;
import java.util.List;

/**
 * Checks the safety properties of early commit (docs/internals/early-commit.md) that the Raft invariants do not cover.
 */
public final class EarlyCommitInvariants {
    private EarlyCommitInvariants() {}

    /**
     * A leader blocks reads of an entry's keys before it offers the entry for early commit. Also counts offers and
     * early commits.
     */
    public static final class OfferIsPublishedFirst extends Invariant {
        private final CommittedLog committed;
        private long lastCommitted;
        private long offers;
        private long earlyCommits;

        OfferIsPublishedFirst(CommittedLog committed) {
            this.committed = committed;
        }

        @Override
        void onLeaving(SimNode from, Message message) {
            if (message instanceof Message.Synced synced && synced.isOffer()) {
                offers++;
                committed.onOffer(synced.term(), synced.index());
                Lease lease = from.validLease();
                require(
                        lease == null || lease.offered().lastIndex() >= synced.index(),
                        "{} offers entry {}, and its readers do not know",
                        from,
                        synced.index());
            }
        }

        @Override
        void onTurn(SimNode node, long firstChanged) {
            earlyCommits += node.raft.role() == Role.LEADER ? 0 : committed.lastIndex() - lastCommitted;
            lastCommitted = committed.lastIndex();
        }

        public long offers() {
            return offers;
        }

        public long earlyCommits() {
            return earlyCommits;
        }
    }

    /** A leader's lease covers no key for which another node has committed a write that the leader has not applied. */
    static final class LeaseRespectsCommits extends Invariant {
        private final List<SimNode> nodes;
        private final CommittedLog committed;

        LeaseRespectsCommits(List<SimNode> nodes, CommittedLog committed) {
            this.nodes = nodes;
            this.committed = committed;
        }

        @Override
        void onTurn(SimNode turned, long firstChanged) {
            for (SimNode node : nodes) {
                if (node != turned && node.isAlive()) {
                    check(node, turned);
                    check(turned, node);
                }
            }
        }

        private void check(SimNode leader, SimNode other) {
            Lease lease = leader.validLease();
            if (lease == null) {
                return;
            }
            long first = Math.max(leader.store.appliedIndex(), lease.readIndexFloor()) + 1;
            for (long index = first; index <= Math.min(other.raft.commitIndex(), committed.lastIndex()); index++) {
                Entry entry = committed.get(index).entry();
                for (ByteString key : entry == null ? List.<ByteString>of() : KeyModel.keysOf(entry)) {
                    long hash = KeyHash.of(key.toByteArray());
                    require(
                            lease.limbo().contains(hash) || lease.offered().indexOf(hash) >= index,
                            "{} has committed entry {}, and {} would serve its key without it",
                            other,
                            index,
                            leader);
                }
            }
        }
    }
}
