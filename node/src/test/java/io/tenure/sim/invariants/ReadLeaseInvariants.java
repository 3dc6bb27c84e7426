package io.tenure.sim.invariants;

import com.google.protobuf.ByteString;
import io.tenure.raft.Entry;
import io.tenure.raft.Message;
import io.tenure.raft.RaftLog;
import io.tenure.raft.Role;
import io.tenure.raft.lease.KeyPrefixes;
import io.tenure.raft.lease.Lease;
import io.tenure.raft.lease.ReadLease;
import io.tenure.sim.world.SimNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;

/** Checks the safety properties of read leases (docs/internals/lease.md, "Read leases"). */
final class ReadLeaseInvariants {
    private ReadLeaseInvariants() {}

    /** Decides without the product's code whether a read-lease holder needs the entry. */
    private static boolean concerns(Entry entry, KeyPrefixes prefixes) {
        if (prefixes.isAll() || entry == null) {
            return prefixes.isAll();
        }
        Set<ByteString> keys = KeyModel.keysOf(entry);
        return keys.isEmpty()
                ? entry.keyHash() == Entry.MANY_KEYS
                : prefixes.list().stream()
                        .map(ByteString::copyFrom)
                        .anyMatch(prefix -> keys.stream().anyMatch(key -> key.startsWith(prefix)));
    }

    /** A follower with a valid read lease has every committed entry that concerns it. */
    static final class HolderHasAllCommitted extends Invariant {
        private final List<SimNode> nodes;
        private final CommittedLog committed;
        private final Map<KeyPrefixes, Long> examined = new HashMap<>();
        private final Map<KeyPrefixes, Long> lastConcerning = new HashMap<>();

        HolderHasAllCommitted(List<SimNode> nodes, CommittedLog committed) {
            this.nodes = nodes;
            this.committed = committed;
        }

        private long lastFor(KeyPrefixes prefixes) {
            for (long index = examined.getOrDefault(prefixes, 0L) + 1; index <= committed.lastIndex(); index++) {
                examined.put(prefixes, index);
                if (concerns(committed.get(index).entry(), prefixes)) {
                    lastConcerning.put(prefixes, index);
                }
            }
            return lastConcerning.getOrDefault(prefixes, 0L);
        }

        @Override
        void onTurn(SimNode turned, long firstChanged) {
            for (SimNode node : nodes) {
                Lease lease = node.validReadLease();
                long last = lease == null ? 0 : lastFor(lease.prefixes());
                if (last > 0 && (node.log.lastIndex() < last || committed.contradicts(node.log, last))) {
                    throw broken(node + " has a read lease, but not the committed entry " + last);
                }
            }
        }
    }

    /**
     * Before a read-lease holder acknowledges entries, it blocks local reads of their keys, or makes reads wait until
     * the entries are applied.
     */
    static final class LimboBeforeAcknowledgement extends Invariant {
        @Override
        void onLeaving(SimNode from, Message message) {
            Lease lease = from.validReadLease();
            if (lease == null || !(message instanceof Message.AppendEntryReply reply)) {
                return;
            }
            RaftLog log = from.raft.log();
            long first = Math.max(lease.readIndexFloor() + 1, log.firstInWindow());
            for (long index = first; index <= Math.min(reply.matchIndex(), log.lastIndex()); index++) {
                Entry entry = log.entry(index);
                boolean isCovered = entry.keyHash() == Entry.MANY_KEYS
                        ? !lease.limbo().isEmpty()
                                && LongStream.of(entry.keyHashes()).allMatch(lease.limbo()::contains)
                        : entry.kind() != Entry.Kind.WRITE || lease.limbo().contains(entry.keyHash());
                require(
                        isCovered || !concerns(entry, lease.prefixes()),
                        "{} acknowledges entry {}, whose keys its readers do not treat as in limbo",
                        from,
                        index);
            }
        }
    }

    /** Holders of read leases delay a commit by at most 500 ms plus the length of one grant, on the leader's clock. */
    static final class HolderDelayIsBounded extends Invariant {
        private static final long SLACK_NANOS = 10_000_000;

        private final long[] sinceNanos;
        private final long[] commitIndex;
        private final boolean[] waits;

        HolderDelayIsBounded(int nodes) {
            sinceNanos = new long[nodes];
            commitIndex = new long[nodes];
            waits = new boolean[nodes];
        }

        @Override
        void onTurn(SimNode node, long firstChanged) {
            int id = node.id;
            long now = node.clock.nanoTime();
            boolean waited = waits[id];
            waits[id] = node.raft.awaitedHolder() >= 0;
            if (!waited || !waits[id] || commitIndex[id] != node.raft.commitIndex() || node.pausedInTurn) {
                sinceNanos[id] = now;
                commitIndex[id] = node.raft.commitIndex();
            }
            long allowedNanos =
                    500_000_000 + node.parameters.clockDrift().surelyPassedNanos(ReadLease.MILLIS) + SLACK_NANOS;
            require(
                    now - sinceNanos[id] <= allowedNanos,
                    "{} has waited {} for node {}",
                    node,
                    lazily(() -> millis((double) (now - sinceNanos[id]))),
                    node.raft.awaitedHolder());
        }
    }

    /** A follower has a read lease only if its newest configuration names it as a holder. */
    static final class HolderIsNamed extends Invariant {
        @Override
        void onTurn(SimNode node, long firstChanged) {
            if (node.validReadLease() != null) {
                boolean isNamed = node.roster().has(node.id)
                        && !node.roster().isJoint()
                        && node.raft.configuration().member(node.id).holdsReadLease();
                require(
                        isNamed && node.raft.role() != Role.LEADER,
                        "{} uses a read lease as {} in {}",
                        node,
                        node.raft.role(),
                        node.roster());
            }
        }
    }
}
