package io.tenure.sim.invariants;

import io.tenure.raft.Message;
import io.tenure.raft.lease.Lease;
import io.tenure.raft.lease.OldLease;
import io.tenure.sim.world.PeerMessages;
import io.tenure.sim.world.SimNode;
import io.tenure.sim.world.Timeline;
import java.util.Arrays;
import java.util.List;

/**
 * The safety properties of leader leases (docs/internals/lease.md, 13). Durations are converted to real time with the
 * worst clock rates that the drift bound allows. A missing margin therefore fails in every run, whatever the actual
 * rates are.
 */
public final class LeaseInvariants {
    private static final double NANOS_PER_MILLI = 1e6;

    private LeaseInvariants() {}

    /** No leader has a valid lease once a later leader has committed an entry of its own term. */
    static final class LeaseDisjointFromCommit extends Invariant {
        private final List<SimNode> nodes;
        private final long[] commitIndex;
        private long committedTerm = -1;

        LeaseDisjointFromCommit(List<SimNode> nodes) {
            this.nodes = nodes;
            this.commitIndex = new long[nodes.size()];
        }

        @Override
        void onStart(SimNode node) {
            commitIndex[node.id] = node.raft.commitIndex();
        }

        @Override
        void onTurn(SimNode node, long firstChanged) {
            if (node.raft.commitIndex() > commitIndex[node.id]) {
                commitIndex[node.id] = node.raft.commitIndex();
                long term = node.log.term(node.raft.commitIndex());
                if (term > committedTerm) {
                    committedTerm = term;
                    nodes.forEach(this::check);
                }
            }
            check(node);
        }

        private void check(SimNode node) {
            Lease lease = node.validLease();
            if (lease != null && lease.term() < committedTerm) {
                throw broken(node + " has a lease of term " + lease.term() + " though an entry of term " + committedTerm
                        + " is committed");
            }
        }
    }

    /** Every published lease is backed by promises of a majority that last at least as long. */
    static final class PromiseBacksClaim extends Invariant {
        private final Timeline timeline;
        private final KnownPromises promises;
        private final long[] checkedEnd;
        private final long[] checkedTerm;
        private final long[] checkedEpoch;

        PromiseBacksClaim(Timeline timeline, KnownPromises promises) {
            this.timeline = timeline;
            this.promises = promises;
            this.checkedEnd = new long[promises.nodes()];
            this.checkedTerm = new long[promises.nodes()];
            this.checkedEpoch = new long[promises.nodes()];
            Arrays.fill(checkedTerm, -1);
        }

        @Override
        void onArrival(int from, SimNode to, Message message) {
            PeerMessages.LeaseRequest ask = PeerMessages.leaseRequestIn(message);
            if (ask != null) {
                promises.onArrival(from, to.id, ask, timeline.now());
            }
        }

        @Override
        void onSend(SimNode from, int to, Message message) {
            PeerMessages.LeaseReply reply = PeerMessages.leaseReplyIn(message);
            if (reply != null && reply.granted()) {
                promises.onReply(from.id, to, reply);
            }
        }

        @Override
        void onTurn(SimNode node, long firstChanged) {
            Lease lease = node.validLease();
            boolean known = lease != null
                    && node.roster().equals(node.rosterBeforeTurn)
                    && lease.term() == checkedTerm[node.id]
                    && lease.epoch() == checkedEpoch[node.id]
                    && lease.endNanos() - checkedEnd[node.id] <= 0;
            if (lease == null || known) {
                return;
            }
            checkedTerm[node.id] = lease.term();
            checkedEpoch[node.id] = lease.epoch();
            checkedEnd[node.id] = lease.endNanos();
            double endReal = endReal(node, lease, timeline.now());
            require(
                    node.roster().isQuorum(voter -> voter == node.id || promises.untilReal(voter, node.id) >= endReal),
                    "the lease of {} in term {} may last {} from now; no majority of {} has promised as much: {}",
                    node,
                    lease.term(),
                    lazily(() -> millis(endReal - timeline.now())),
                    node.roster(),
                    lazily(() -> promised(node.id)));
        }

        private String promised(int holder) {
            StringBuilder text = new StringBuilder();
            for (int voter = 0; voter < promises.nodes(); voter++) {
                if (voter != holder) {
                    text.append("node " + voter + " for " + millis(promises.untilReal(voter, holder) - timeline.now())
                            + "; ");
                }
            }
            return text.toString();
        }
    }

    /** A lease read happens strictly before the end of the lease. */
    static final class LeaseCoversRead extends Invariant {
        /** Checks a lease read against the node's latest clock reading. */
        void onLeaseRead(SimNode node) {
            Lease lease = node.lease.get();
            require(
                    lease == null || node.clockReadNanos - lease.endNanos() < 0,
                    "{} answers a read {} after the end of its lease",
                    node,
                    lazily(() -> millis((double) (node.clockReadNanos - lease.endNanos()))));
        }
    }

    /** Latest real time at which the lease can end if the clock runs as slowly as it may. */
    public static double endReal(SimNode node, Lease lease, long now) {
        double left = lease.endNanos() - node.clock.nanoTime();
        return now + left / (1 - node.parameters.clockDrift().max());
    }

    /** A vote reply reports the full remaining time of every lease promise, even after a restart. */
    static final class VoterReportsPromises extends Invariant {
        private final Timeline timeline;
        private final KnownPromises promises;

        VoterReportsPromises(Timeline timeline, KnownPromises promises) {
            this.timeline = timeline;
            this.promises = promises;
        }

        @Override
        void onSend(SimNode from, int to, Message message) {
            if (!(message instanceof Message.RequestVoteReply reply) || reply.preVote()) {
                return;
            }
            for (int holder = 0; holder < promises.nodes(); holder++) {
                double until = promises.untilReal(from.id, holder);
                if (holder == to || holder == from.id || until <= timeline.now()) {
                    continue;
                }
                double reported = 0;
                for (OldLease old : reply.oldLeases()) {
                    if (old.holder() == holder || old.holder() == OldLease.UNKNOWN) {
                        reported = Math.max(reported, old.remainingMillis() * NANOS_PER_MILLI);
                    }
                }
                double covered = timeline.now() + reported;
                require(
                        covered >= until,
                        "{} promised node {} a lease for another {}, but reports to node {} only {}",
                        from,
                        holder,
                        lazily(() -> millis(until - timeline.now())),
                        to,
                        reply.oldLeases());
            }
        }
    }
}
