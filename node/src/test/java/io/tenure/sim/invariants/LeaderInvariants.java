package io.tenure.sim.invariants;

import io.tenure.raft.Entry;
import io.tenure.raft.Message;
import io.tenure.raft.Role;
import io.tenure.raft.Timing;
import io.tenure.raft.lease.Lease;
import io.tenure.sim.world.PeerMessages;
import io.tenure.sim.world.Scenario;
import io.tenure.sim.world.SimNode;
import io.tenure.storage.entry.KeyHash;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** The obligations of a leader (docs/internals/lease.md, 13). */
final class LeaderInvariants {
    private static final double NANOS_PER_MILLI = 1e6;

    private LeaderInvariants() {}

    /**
     * Until a leader has committed an entry of its term, its lease covers no key written by an inherited entry that may
     * be committed. Later lease reads see all inherited entries.
     */
    static final class LimboGuard extends Invariant {
        private final long[] ledTerm;
        private final long[] commitIndex;
        private final long[] firstOwnIndex;
        private final List<Set<Long>> limbo;
        /** By node: whether lease reads see all entries inherited at the election. */
        private final boolean[] settled;

        LimboGuard(int nodes) {
            ledTerm = new long[nodes];
            commitIndex = new long[nodes];
            firstOwnIndex = new long[nodes];
            settled = new boolean[nodes];
            Arrays.fill(ledTerm, -1);
            limbo = new ArrayList<>();
            for (int i = 0; i < nodes; i++) {
                limbo.add(new TreeSet<>());
            }
        }

        @Override
        void onStart(SimNode node) {
            commitIndex[node.id] = node.raft.commitIndex();
            ledTerm[node.id] = -1;
        }

        @Override
        void onTurn(SimNode node, long firstChanged) {
            if (node.raft.role() == Role.LEADER) {
                if (ledTerm[node.id] != node.raft.currentTerm()) {
                    onElection(node);
                }
                Lease lease = settled[node.id] ? null : node.validLease();
                if (lease != null) {
                    check(node, lease);
                }
            }
            commitIndex[node.id] = node.raft.commitIndex();
        }

        private void check(SimNode node, Lease lease) {
            long lastUnknown = firstOwnIndex[node.id] - 1;
            settled[node.id] = lease.readIndexFloor() >= lastUnknown;
            if (!settled[node.id]) {
                for (long keyHash : limbo.get(node.id)) {
                    require(
                            lease.limbo().contains(keyHash),
                            "{} leads term {}, and its lease covers a key (hash {}) written at or before entry {} for readers"
                                    + " who see entry {} at least",
                            node,
                            lease.term(),
                            Long.toHexString(keyHash),
                            lastUnknown,
                            lease.readIndexFloor());
                }
            }
        }

        /** Checks a lease read, and returns whether it preceded the leader's first commit. */
        boolean onLeaseRead(SimNode node, String key) {
            boolean early = node.raft.role() == Role.LEADER
                    && node.raft.currentTerm() == ledTerm[node.id]
                    && node.raft.commitIndex() < firstOwnIndex[node.id];
            require(
                    !early || !limbo.get(node.id).contains(KeyHash.of(key)),
                    "{} leads term {} without an own commit, and answered a read of {}, which is in limbo",
                    node,
                    ledTerm[node.id],
                    key);
            return early;
        }

        private void onElection(SimNode node) {
            long term = node.raft.currentTerm();
            ledTerm[node.id] = term;
            settled[node.id] = false;
            limbo.get(node.id).clear();
            long last = node.log.lastIndex();
            while (last > 0 && node.log.term(last) == term) {
                last--;
            }
            firstOwnIndex[node.id] = last + 1;
            for (long index = commitIndex[node.id] + 1; index <= last; index++) {
                Entry entry = node.log.entry(index);
                if (entry != null && entry.kind() == Entry.Kind.WRITE) {
                    KeyModel.keysOf(entry).forEach(key -> limbo.get(node.id).add(KeyHash.of(key.toByteArray())));
                }
            }
        }
    }

    /**
     * A leader steps down if no majority has replied for one lease length plus one heartbeat, on its own clock. With
     * fast failover, the minimum election timeout replaces the lease length. It may wait one maximum election timeout
     * for its first lease. With fast failover, a node that has lost its lease and stepped down within the last 50 such
     * timeouts may wait for three of them, until each voter has replied once. Replies from before a change to a shorter
     * timing count as long as they did before.
     */
    static final class LeaderStepsDown extends Invariant {
        private static final long SLACK_NANOS = 10_000_000;

        private final long[] ledTerm;
        private final long[] askedSince;
        private final long[] firstLeaseDue;
        private final long[] majorityLossCountsUntil;
        private final long[] patientUntil;
        private final long[] leasedAt;
        private final long[][] answered;
        private final long[] allowedNanos;
        private final long[] earlierNanos;
        private final long[] shortenedAt;

        LeaderStepsDown(int nodes) {
            this.ledTerm = new long[nodes];
            this.askedSince = new long[nodes];
            this.firstLeaseDue = new long[nodes];
            this.majorityLossCountsUntil = new long[nodes];
            this.patientUntil = new long[nodes];
            this.leasedAt = new long[nodes];
            this.allowedNanos = new long[nodes];
            this.earlierNanos = new long[nodes];
            this.shortenedAt = new long[nodes];
            Arrays.fill(majorityLossCountsUntil, Long.MIN_VALUE);
            this.answered = new long[nodes][nodes];
            Arrays.fill(ledTerm, -1);
        }

        @Override
        void onDeath(SimNode node) {
            majorityLossCountsUntil[node.id] = Long.MIN_VALUE;
            ledTerm[node.id] = -1;
        }

        @Override
        void onSend(SimNode from, int to, Message message) {
            PeerMessages.LeaseRequest ask = PeerMessages.leaseRequestIn(message);
            long timeoutNanos = from.raft.timing().electionTimeoutMaxNanos();
            if (ask != null && ask.leaseMillis() > 0 && ask.term() != ledTerm[from.id]) {
                ledTerm[from.id] = ask.term();
                askedSince[from.id] = from.clock.nanoTime();
                leasedAt[from.id] = askedSince[from.id];
                firstLeaseDue[from.id] = askedSince[from.id] + timeoutNanos;
                boolean isPatient = from.raft.timingInForce().fastFailover()
                        && askedSince[from.id] < majorityLossCountsUntil[from.id];
                patientUntil[from.id] = askedSince[from.id] + (isPatient ? 3 * timeoutNanos : 0);
                Arrays.fill(answered[from.id], askedSince[from.id]);
            } else if (message instanceof Message.LeaseRelease
                    && message.term() == ledTerm[from.id]
                    && from.clock.nanoTime() - leasedAt[from.id]
                            > from.raft.timing().heartbeatNanos()) {
                majorityLossCountsUntil[from.id] = from.clock.nanoTime() + 50 * timeoutNanos;
            }
        }

        @Override
        void onArrival(int from, SimNode to, Message message) {
            if (PeerMessages.leaseReplyIn(message) != null && message.term() == ledTerm[to.id]) {
                answered[to.id][from] = to.clock.nanoTime();
            }
        }

        private void followTiming(SimNode node, boolean leads) {
            Timing timing = node.raft.timing();
            long nanos = (node.raft.timingInForce().fastFailover()
                            ? timing.electionTimeoutMinNanos()
                            : (long) (timing.leaseMillis() * NANOS_PER_MILLI))
                    + timing.heartbeatNanos()
                    + SLACK_NANOS;
            if (!leads) {
                earlierNanos[node.id] = 0;
            } else if (nanos < allowedNanos[node.id]) {
                earlierNanos[node.id] = allowedNanos[node.id];
                shortenedAt[node.id] = node.clock.nanoTime();
            }
            allowedNanos[node.id] = nanos;
        }

        @Override
        void onTurn(SimNode node, long firstChanged) {
            boolean leads = node.raft.role() == Role.LEADER && node.raft.currentTerm() == ledTerm[node.id];
            followTiming(node, leads);
            if (!leads || node.pausedInTurn) {
                return;
            }
            long now = node.clock.nanoTime();
            if (node.validLease() != null) {
                firstLeaseDue[node.id] = now;
                leasedAt[node.id] = now;
            }
            if (now < patientUntil[node.id]
                    && node.raft.configuration().voters().stream()
                            .allMatch(voter -> voter == node.id || answered[node.id][voter] > askedSince[node.id])) {
                patientUntil[node.id] = now;
            }
            if (now < Math.max(firstLeaseDue[node.id], patientUntil[node.id]) && !node.parameters.strictLease()) {
                return;
            }
            answered[node.id][node.id] = now;

            long allowed = allowedNanos[node.id];
            if (!node.rosterBeforeTurn.isQuorum(voter -> now - answered[node.id][voter] <= allowed
                    || now - Math.min(answered[node.id][voter], shortenedAt[node.id]) <= earlierNanos[node.id])) {
                throw broken(node + " still leads term " + ledTerm[node.id] + ", though no majority of "
                        + node.rosterBeforeTurn + " has answered for " + millis((double) allowed));
            }
        }
    }

    /** A new cluster elects no leader until every member has started, because a missing member might have data. */
    static final class NewClusterIsWhole extends Invariant {
        private final List<SimNode> nodes;
        private final CommittedLog committed;
        private boolean isLed;

        NewClusterIsWhole(List<SimNode> nodes, CommittedLog committed) {
            this.nodes = nodes;
            this.committed = committed;
        }

        @Override
        void onTurn(SimNode node, long firstChanged) {
            if (isLed || committed.oldLastIndex() > 0 || node.raft.role() != Role.LEADER) {
                return;
            }
            isLed = true;
            for (SimNode each : nodes) {
                require(each.boots > 0, "{} leads a new cluster, and {} has never started", node, each);
            }
        }
    }

    /** A leader that cannot commit its entries steps down within a bounded time. */
    static final class LeaderCommits extends Invariant {
        private static final int TIMEOUTS_MAX = 10;

        private final List<SimNode> nodes;
        private final long[] term;
        private final long[] commitIndex;
        private final long[] since;
        private final long[] reportedTerm;
        private final long[] reportedLeaseMillis;

        /**
         * The longest lease promise that each node had persisted while waiting to commit. The maximum is kept because a
         * restarted leader lowers the persisted value before its wait ends.
         */
        private final long[] promisedMillis;

        LeaderCommits(List<SimNode> nodes) {
            this.nodes = nodes;
            this.term = new long[nodes.size()];
            this.commitIndex = new long[nodes.size()];
            this.since = new long[nodes.size()];
            this.promisedMillis = new long[nodes.size()];
            this.reportedTerm = new long[nodes.size()];
            this.reportedLeaseMillis = new long[nodes.size()];
        }

        /** A voter may report a longer old lease than any that the candidate has promised itself. */
        @Override
        void onArrival(int from, SimNode to, Message message) {
            if (message instanceof Message.RequestVoteReply reply
                    && !reply.preVote()
                    && reply.term() >= reportedTerm[to.id]) {
                reportedLeaseMillis[to.id] = reply.term() == reportedTerm[to.id] ? reportedLeaseMillis[to.id] : 0;
                reportedTerm[to.id] = reply.term();
                reply.oldLeases()
                        .forEach(old -> reportedLeaseMillis[to.id] =
                                Math.max(reportedLeaseMillis[to.id], old.remainingMillis()));
            }
        }

        @Override
        void onTurn(SimNode node, long firstChanged) {
            long now = node.clock.nanoTimeWithoutJumps();
            long committed = node.raft.commitIndex();
            boolean waits = node.raft.role() == Role.LEADER
                    && committed < node.raft.log().lastIndex()
                    && committed == commitIndex[node.id]
                    && node.raft.currentTerm() == term[node.id]
                    && nodes.stream().noneMatch(each -> each.disk.usableBytes() < Scenario.DISK_RESERVE_BYTES);
            // Time in which the process was paused does not count, because the leader could neither commit nor step
            // down.
            if (!waits || node.pausedInTurn) {
                since[node.id] = now;
            }
            // The wait for a read-lease holder has its own time limit, which another invariant checks.
            if (node.raft.awaitedHolder() >= 0) {
                since[node.id] = now;
            }
            term[node.id] = node.raft.currentTerm();
            commitIndex[node.id] = committed;
            promisedMillis[node.id] = Math.max(waits ? promisedMillis[node.id] : 0, node.raft.leasePromisedMillisMax());
            // Before the first commit, an old lease may have to run out.
            long allowed = TIMEOUTS_MAX * node.raft.timing().electionTimeoutMaxNanos()
                    + (long) (Math.max(promisedMillis[node.id], reportedLeaseMillis[node.id]) * NANOS_PER_MILLI);
            require(
                    now - since[node.id] <= allowed,
                    "{} leads term {}, and has committed nothing for {}, though entries wait",
                    node,
                    node.raft.currentTerm(),
                    lazily(() -> millis((double) (now - since[node.id]))));
        }
    }

    /**
     * A leader steps down if its disk takes longer than the disk deadline to sync an entry. Each fsync that completes
     * meanwhile adds up to a third of the deadline.
     */
    static final class LeaderHasDisk extends Invariant {
        private static final long SLACK_NANOS = 10_000_000;
        /** How long a node may still treat its disk as full after space has been freed. */
        private static final long NOTICED_WITHIN_NANOS = 250_000_000;

        private final long[] owedIndex;
        private final long[] owedSince;
        private final long[] seenSyncs;
        private final long[] countsAsFullUntil;

        LeaderHasDisk(int nodes) {
            owedIndex = new long[nodes];
            owedSince = new long[nodes];
            seenSyncs = new long[nodes];
            countsAsFullUntil = new long[nodes];
        }

        @Override
        void onStart(SimNode node) {
            owedIndex[node.id] = 0;
            countsAsFullUntil[node.id] = node.clock.nanoTime();
        }

        @Override
        void onTurn(SimNode node, long firstChanged) {
            long now = node.clock.nanoTime();
            long durable = node.raft.durableIndex();
            // The deadline does not apply to a full disk. The journal may have seen the disk full between two turns of
            // the core.
            boolean full = node.disk.takeLeastUsableBytes() < Scenario.DISK_RESERVE_BYTES;
            if (full) {
                countsAsFullUntil[node.id] = now + NOTICED_WITHIN_NANOS;
            }
            if (full || durable >= owedIndex[node.id] || firstChanged <= owedIndex[node.id]) {
                owedIndex[node.id] = node.log.lastIndex();
                owedSince[node.id] = Math.max(now, countsAsFullUntil[node.id]);
            }
            long addedNanos =
                    (node.disk.completedSyncs() - seenSyncs[node.id]) * node.parameters.diskDeadlineNanos() / 3;
            if (!node.pausedInTurn) {
                owedSince[node.id] += Math.min(addedNanos, Math.max(0, now - owedSince[node.id]));
                seenSyncs[node.id] = node.disk.completedSyncs();
            }
            long owed = durable < owedIndex[node.id] ? now - owedSince[node.id] : 0;
            boolean leads = node.raft.role() == Role.LEADER && !node.pausedInTurn;
            if (leads && owed > node.parameters.diskDeadlineNanos() + SLACK_NANOS) {
                throw broken(node + " leads term " + node.raft.currentTerm() + " though its disk has not synced entry "
                        + owedIndex[node.id] + " for " + millis((double) owed));
            }
        }
    }
}
