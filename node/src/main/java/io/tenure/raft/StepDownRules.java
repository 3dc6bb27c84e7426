package io.tenure.raft;

import io.tenure.raft.lease.LeaderLease;
import java.util.Set;
import java.util.TreeSet;

/**
 * When a leader steps down by itself (docs/internals/lease.md, 9): if no majority renews its lease, if its disk is full
 * or stalled, or if it commits nothing.
 */
final class StepDownRules {
    private final NodeState node;
    private final LeaderState leader;
    private final LeaderLease lease;
    private final Replication replication;
    private final FullDisks disks;
    private final CommitWatchdog commitWatchdog;

    /**
     * When the leader began to request lease promises or, after an aborted transfer, last reached a majority. See
     * {@link #leaseBaseNanos}.
     */
    private long askedSinceNanos;

    /**
     * A leader that has had no lease yet does not step down before this time. Its first turn can be slow, and a voter
     * responds only once its vote is synced.
     */
    private long firstLeaseDueNanos;

    /** Until this time, a leader does not step down for lack of a majority while it has {@link #awaitedVoters}. */
    private final long patientUntilNanos;

    /** The voters that have not responded in this term. It is empty unless {@link LostTerms} asks for patience. */
    private final Set<Integer> awaitedVoters = new TreeSet<>();

    /** A change to a shorter timing does not make this leader step down before the longer one would have. */
    private long earlierTimingUntilNanos = Long.MIN_VALUE;

    private long diskCheckDueNanos;

    /** {@code patienceNanos} comes from {@link LostTerms}. */
    StepDownRules(
            NodeState node,
            LeaderState leader,
            LeaderLease lease,
            Replication replication,
            FullDisks disks,
            CommitWatchdog commitWatchdog,
            long patienceNanos) {
        this.node = node;
        this.leader = leader;
        this.lease = lease;
        this.replication = replication;
        this.disks = disks;
        this.commitWatchdog = commitWatchdog;
        this.askedSinceNanos = node.now;
        this.firstLeaseDueNanos =
                node.now + (node.parameters.strictLease() ? 0 : node.timing().electionTimeoutMaxNanos());
        this.patientUntilNanos = node.now + patienceNanos;
        if (patienceNanos > 0) {
            awaitedVoters.addAll(node.configuration().voters());
            awaitedVoters.remove(node.self());
        }
        this.diskCheckDueNanos = node.now + node.timing().electionTimeoutMaxNanos();
    }

    /** Returns why the leader must step down now, or null (docs/internals/lease.md, 9). */
    Event.Kind reason() {
        if (node.now - leadsUntilNanos() > 0) {
            return Event.Kind.LEASE_RENEWAL_FAILED;
        }
        boolean isAllCommitted = leader.hasCommittedOwnEntry() && node.commitIndex() == node.log.lastIndex();
        boolean cedes = disks.othersAreReady() && isAllCommitted;
        if (!node.isDiskHealthy() || cedes) {
            return cedes ? Event.Kind.DISK_FULL : Event.Kind.DISK_STALLED;
        }
        return commitWatchdog.isStuck() ? Event.Kind.COMMITS_NOTHING : null;
    }

    long wakeAtNanos() {
        long diskAt = node.durability.isIdle() ? diskCheckDueNanos : node.diskHealthyUntilNanos() + 1;
        return Math.min(leadsUntilNanos() + 1, Math.min(diskAt, commitWatchdog.dueNanos()));
    }

    /** Called when the leader begins to request promises. */
    void onAsking() {
        askedSinceNanos = node.now;
    }

    /**
     * Called before a lease that was given up is requested again. The new lease has no promises yet, so the timeout
     * counts from the last responses. The members can change only after their new majority has made newer promises.
     */
    void onResuming() {
        askedSinceNanos = leaseBaseNanos();
    }

    /** Called after the lease has counted a reply. */
    void onReply(int peer) {
        awaitedVoters.remove(peer);
        endWaitForFirstLease();
    }

    /** Called after the lease has adopted the new quorum. */
    void onReconfigured(Configuration next) {
        awaitedVoters.retainAll(next.voters());
        endWaitForFirstLease();
    }

    /** Returns when the newest message was sent for which a majority has promised the lease. */
    long renewedNanos() {
        return lease.quorumSendNanos(node.now, askedSinceNanos);
    }

    /** A lease can begin with a reply, or with a configuration in which the earlier replies are a majority. */
    private void endWaitForFirstLease() {
        if (firstLeaseDueNanos - node.now > 0 && lease.endNanos(node.now, node.now) - node.now > 0) {
            firstLeaseDueNanos = node.now;
        }
    }

    /** Lets {@link TimingChoice} choose at a heartbeat. */
    void chooseTiming() {
        long leaseMillis = node.timing().leaseMillis();
        long untilNanos = leaseBaseNanos() + stepDownNanos();
        // Without a lease, this leader still waits for its voters as long as the longer timing allows.
        node.timingChoice.choose(leader.currentLease() != null);
        if (node.timing().leaseMillis() < leaseMillis) {
            earlierTimingUntilNanos = untilNanos;
        }
    }

    /** An idle leader writes once per election timeout, to detect a stalled disk. */
    void checkIdleDisk() {
        if (node.durability.isIdle() && node.now - diskCheckDueNanos >= 0) {
            node.durability.checkDisk(node.now, node.hardState());
        }
        if (!node.durability.isIdle()) {
            diskCheckDueNanos = node.now + node.timing().electionTimeoutMaxNanos();
        }
    }

    /**
     * Returns the start of the timeout for stepping down: a majority's last promise or, while none is requested, its
     * last reply.
     */
    private long leaseBaseNanos() {
        long renewed = replication.asksForPromises() ? renewedNanos() : lease.quorumContactNanos(askedSinceNanos);
        return Math.max(renewed, askedSinceNanos);
    }

    private long leadsUntilNanos() {
        long untilNanos =
                Math.max(leaseBaseNanos() + stepDownNanos(), Math.max(firstLeaseDueNanos, earlierTimingUntilNanos));
        return awaitedVoters.isEmpty() ? untilNanos : Math.max(untilNanos, patientUntilNanos);
    }

    /** How long this leader leads without a renewal. Once its lease has ended, reads need a round of heartbeats. */
    private long stepDownNanos() {
        long leaseNanos = node.timing().leaseMillis() * Timing.NANOS_PER_MILLI;
        return node.hasFastFailover() ? Math.max(leaseNanos, node.timing().electionTimeoutMinNanos()) : leaseNanos;
    }
}
