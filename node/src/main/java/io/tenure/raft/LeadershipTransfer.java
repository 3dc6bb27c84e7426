package io.tenure.raft;

import io.tenure.raft.lease.ReadLease;
import java.util.ArrayList;
import java.util.List;

/**
 * Transfers leadership, on request or because this node stops (thesis, 3.10; docs/internals/lease.md, 6.2). The leader
 * stops accepting writes, brings the target up to date, gives up its lease, and only then sends TimeoutNow. Clients
 * wait for at most two election timeouts, until this node resumes or can redirect them to the next leader. A leader
 * that stops waits longer ({@link Input.Stop}).
 */
final class LeadershipTransfer {
    /** For about this long after a restart, a node lacks compiled code and the connections of its clients. */
    static final long COLD_NANOS = 60_000_000_000L;

    /** A follower that lags by more may be slow or paused, which is worse than being cold. */
    static final int SMALL_LAG_ENTRIES = 256;

    private static final long NEVER = Long.MAX_VALUE;

    /** One attempt, which lasts until the next leader is known or it is aborted. */
    private static final class Transfer {
        private final long ticket;
        private final int target;
        private final TransferCause cause;
        private final long timeoutNanos;
        private long deadlineNanos;
        /** Whether the lease has been given up and TimeoutNow has been sent. */
        private boolean isTimeoutNowSent;

        private Transfer(Input.Transfer request, int target, long now, long timeoutNanos) {
            this.ticket = request.ticket();
            this.cause = request.cause();
            this.target = target;
            this.timeoutNanos = timeoutNanos;
            this.deadlineNanos = now + timeoutNanos;
        }
    }

    private final NodeState node;
    private Transfer transfer;

    /** Until when a stopping node acknowledges entries, because commits wait for its read lease; or {@link #NEVER}. */
    private long staysUntilNanos = NEVER;

    /**
     * When a leader that is being removed may next try a transfer. Clients wait during each attempt, and are served in
     * between.
     */
    private long retryAtNanos;

    LeadershipTransfer(NodeState node) {
        this.node = node;
        retryAtNanos = node.now;
    }

    /** Whether the node is stopping, and neither a transfer nor a read lease needs it any more. */
    boolean mayExit() {
        return node.isStopping && transfer == null && staysUntilNanos == NEVER;
    }

    boolean isInProgress() {
        return transfer != null;
    }

    /** Returns when the transfer times out, or a stopping node may exit. */
    long wakeAtNanos() {
        return transfer == null ? staysUntilNanos : transfer.deadlineNanos;
    }

    /** Handles a transfer request. {@code leader} is null if this node is not the leader. */
    void onTransfer(Input.Transfer request, Leader leader) {
        if (leader == null) {
            refuse(request.ticket(), Outcome.NOT_LEADER);
        } else if (request.target() == node.self()) {
            ready(request.ticket());
        } else if (request.target() != Input.Transfer.ANY
                && !node.configuration().has(request.target())) {
            refuse(request.ticket(), Outcome.TARGET_UNKNOWN);
        } else {
            Outcome refusal = begin(request, leader);
            if (refusal != null) {
                refuse(request.ticket(), refusal);
            }
        }
    }

    /**
     * Starts a transfer before shutdown. Returns whether the leader must resign at once, because no follower can take
     * over.
     */
    boolean onStop(Input.Stop stop, Leader leader) {
        node.isStopping = true;
        if (node.readLease.isValid(node.now)) {
            staysUntilNanos = node.now + node.parameters.clockDrift().surelyPassedNanos(ReadLease.MILLIS);
        }
        Input.Transfer away = new Input.Transfer(Input.NO_TICKET, Input.Transfer.ANY, stop.patienceNanos());
        return leader != null && transfer == null && begin(away, leader) != null;
    }

    /**
     * Tries to transfer leadership because this leader is being removed. Called each turn until a remaining voter takes
     * over.
     */
    void onOutgoing(Leader leader) {
        if (node.now - retryAtNanos < 0) {
            return;
        }
        if (begin(new Input.Transfer(Input.NO_TICKET, Input.Transfer.ANY, Long.MAX_VALUE), leader) == null) {
            retryAtNanos = transfer.deadlineNanos + node.timing().electionTimeoutMinNanos();
        }
    }

    /**
     * Aborts a transfer that has timed out. Returns whether the leader must resign now, because the node is stopping.
     */
    boolean onTick(Leader leader) {
        staysUntilNanos = node.now >= staysUntilNanos ? NEVER : staysUntilNanos;
        return transfer != null && node.now - transfer.deadlineNanos >= 0 && abort(leader);
    }

    /** Aborts a transfer to that peer. Returns whether the leader must resign now, because the node is stopping. */
    boolean onLinkLost(int peer, Leader leader) {
        return transfer != null && transfer.target == peer && abort(leader);
    }

    /** Restarts the timeout, to give the next leader time to announce itself. */
    void onStepDown() {
        if (transfer != null) {
            transfer.deadlineNanos = node.now + node.timing().electionTimeoutMinNanos();
        }
    }

    /** Ends the transfer. {@code leader} is {@link Raft#NO_LEADER} if no leader appeared in time. */
    void onNextLeader(int leader) {
        Transfer ended = transfer;
        transfer = null;
        if (ended != null && ended.target == leader) {
            ready(ended.ticket);
        } else if (ended != null) {
            refuse(ended.ticket, Outcome.TRANSFER_UNCONFIRMED);
        }
    }

    /** Sends TimeoutNow once the target has the whole log and all of it is committed. Called once per turn. */
    void proceed(Leader leader) {
        if (transfer == null || transfer.isTimeoutNowSent || node.commitIndex() < node.log.lastIndex()) {
            return;
        }
        Progress successor = leader.followers.of(transfer.target);
        if (successor.matchIndex() == node.log.lastIndex()) {
            transfer.isTimeoutNowSent = true;
            if (node.isStopping) {
                transfer.deadlineNanos = node.now + transfer.timeoutNanos; // The successor must sync its vote first.
            }
            leader.transferTo(successor, transfer.cause);
        }
    }

    /** Returns the followers that the configuration allows to lead. */
    List<Successor> successors(Leader leader) {
        List<Successor> successors = new ArrayList<>();
        for (Progress each : leader.followers.all()) {
            if (mayLead(each)) {
                successors.add(new Successor(each.peer, isFit(each, leader), each.matchIndex()));
            }
        }
        return successors;
    }

    /** Starts the transfer. Returns the refusal, or null. */
    private Outcome begin(Input.Transfer request, Leader leader) {
        if (transfer != null) {
            return Outcome.TRANSFER_IN_PROGRESS;
        }
        boolean any = request.target() == Input.Transfer.ANY;
        Progress successor = any ? bestOf(leader) : leader.followers.of(request.target());
        Outcome refusal = refusalFor(successor, leader);
        if (refusal == null) {
            // A leader that stops cannot resume. Giving up would start an election against its own successor.
            long timeoutNanos = node.isStopping
                    ? 2 * node.timing().electionTimeoutMaxNanos()
                    : node.timing().electionTimeoutMinNanos();
            transfer = new Transfer(request, successor.peer, node.now, Math.min(request.patienceNanos(), timeoutNanos));
        }
        return refusal;
    }

    private boolean abort(Leader leader) {
        if (leader == null) {
            onNextLeader(NodeState.NO_LEADER);
            return false;
        }
        refuse(transfer.ticket, Outcome.TRANSFER_ABORTED);
        leader.resumeAfterTransfer();
        transfer = null;
        return node.isStopping;
    }

    /**
     * Returns the best target, or null. It prefers followers that can take over now, then responsive ones, then the
     * longest log. A leader that stops, as in a rolling restart, avoids the follower that has reconnected last.
     */
    private Progress bestOf(Leader leader) {
        Progress best = null;
        for (Progress each : leader.followers.all()) {
            if (mayLead(each) && (best == null || isBetter(each, best, leader))) {
                best = each;
            }
        }
        return best;
    }

    private boolean isBetter(Progress one, Progress other, Leader leader) {
        if (isFit(one, leader) != isFit(other, leader)) {
            return isFit(one, leader);
        }
        if (node.isStopping && isFit(one, leader) && differOnlyInWarmth(one, other)) {
            return one.coldUntilNanos < other.coldUntilNanos;
        }
        boolean answers = leader.hasRecentPromiseFrom(one);
        return answers == leader.hasRecentPromiseFrom(other) ? one.matchIndex() > other.matchIndex() : answers;
    }

    private boolean differOnlyInWarmth(Progress one, Progress other) {
        return Math.max(one.coldUntilNanos, other.coldUntilNanos) > node.now
                && one.coldUntilNanos != other.coldUntilNanos
                && Math.abs(one.matchIndex() - other.matchIndex()) <= SMALL_LAG_ENTRIES;
    }

    private boolean mayLead(Progress follower) {
        return node.configuration().member(follower.peer).isInNewHalf();
    }

    private boolean isFit(Progress follower, Leader leader) {
        return refusalFor(follower, leader) == null;
    }

    /** Returns why the follower cannot take over now, or null if it can. */
    private Outcome refusalFor(Progress follower, Leader leader) {
        if (follower != null && !mayLead(follower)) {
            return Outcome.TARGET_NOT_VOTER;
        }
        if (follower == null || !leader.hasRecentPromiseFrom(follower)) {
            return follower != null && leader.hears(follower) ? Outcome.TARGET_BEHIND : Outcome.TARGET_SILENT;
        }
        boolean isNear = follower.sending() == null && follower.nextIndex() >= node.log.firstInWindow();
        if (!isNear || follower.isLagging()) {
            return Outcome.TARGET_BEHIND;
        }
        // If this leader is being removed, a target with a full disk will do: the change fits in its reserved space.
        boolean stays = node.configuration().member(node.self()).isInNewHalf();
        return follower.isDiskFull() && stays ? Outcome.TARGET_FULL : null;
    }

    private void ready(long ticket) {
        if (ticket != Input.NO_TICKET) {
            node.output.ready.add(new Output.Ready(ticket, node.commitIndex()));
        }
    }

    private void refuse(long ticket, Outcome reason) {
        if (ticket != Input.NO_TICKET) {
            node.refuse(ticket, reason);
        }
    }
}
