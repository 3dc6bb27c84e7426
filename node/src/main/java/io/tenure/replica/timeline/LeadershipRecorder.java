package io.tenure.replica.timeline;

import io.tenure.model.status.LeadershipHistory;
import io.tenure.protocol.EndReason;
import io.tenure.protocol.proto.NodeReport;
import io.tenure.protocol.proto.TermRecord;
import io.tenure.protocol.proto.TermRecord.End;
import io.tenure.raft.Event;
import io.tenure.raft.Input;
import io.tenure.raft.Message;
import io.tenure.raft.Raft;
import io.tenure.raft.RaftView;
import io.tenure.raft.Role;
import io.tenure.raft.TransferCause;
import io.tenure.raft.lease.Lease;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records each leader that this node knows, and why its leadership ended. It allocates only when something changes, and
 * it never affects the core. Confined to the Raft agent's thread.
 */
public final class LeadershipRecorder {
    private static final Logger LOGGER = LoggerFactory.getLogger(LeadershipRecorder.class);

    static final int TERMS_MAX = 64;

    private static final int PAUSED_HEARTBEATS = 3;

    /** If a leader's process exits this soon after its leadership ended, the end is attributed to a shutdown. */
    private static final long STOP_MILLIS_MAX = 3_000;

    private final RaftView raft;
    private final int self;
    private final long startNanos;
    private final Consumer<LeadershipHistory> publish;
    private final List<TermRecord.Builder> terms = new ArrayList<>();
    private final LeaseRecorder leases;
    private final LeaseRecorder readLeases;
    private final TimingRecorder timings;

    /** The newest record. Until a leader is known, it is a placeholder that is marked as ended. */
    private TermRecord.Builder last =
            TermRecord.newBuilder().setTerm(-1).setLeader(Raft.NO_LEADER).setEndMillis(0);

    /** Why the newest leadership has ended or is about to, as far as the inputs have shown. */
    private End cause = End.END_UNKNOWN;

    private List<Integer> unreached = List.of();
    private long heardNanos;
    private long turnNanos;

    /** Until this time, an election is attributed to a pause in which this node has missed heartbeats. */
    private long pauseCountsUntilNanos = Long.MIN_VALUE;

    /** Until this time, a lost majority is attributed to a pause for most of a lease. */
    private long longPauseCountsUntilNanos = Long.MIN_VALUE;

    private boolean hasChanged;

    /** {@code publish} gets the history now and after each change. */
    public LeadershipRecorder(RaftView raft, int self, long now, Consumer<LeadershipHistory> publish) {
        this.raft = raft;
        this.self = self;
        this.publish = publish;
        startNanos = now;
        turnNanos = now;
        leases = new LeaseRecorder(false, now);
        readLeases = new LeaseRecorder(true, now);
        timings = new TimingRecorder(raft, self);
        publish();
    }

    /** Updates the history for an input that the Raft core has just processed. */
    public void onStep(long now, Input input) {
        if (input instanceof Input.PeerGone gone) {
            onPeerGone(now, gone.peer());
        }
        if (last.getLeader() == self) {
            onStepAsLeader(input);
        } else if (input instanceof Input.Receive received) {
            onMessage(now, received.from(), received.message());
        } else if (cause == End.END_UNKNOWN && !isLastCurrent()) {
            cause = input instanceof Input.PeerGone
                    ? End.END_CONNECTION_LOST
                    : input instanceof Input.Tick ? End.END_TIMEOUT : cause;
        }
    }

    /**
     * Records why placement has just asked the core to give up leadership, and which members this node cannot reach.
     */
    public void onPlacement(End why, List<Integer> unreachedMembers) {
        cause = why;
        unreached = unreachedMembers;
    }

    /** Whether the newest leadership ends with a transfer that may have been requested, as far as this node knows. */
    public boolean endsWithTransfer() {
        return cause == End.END_TRANSFER || cause == End.END_HANDED_OVER;
    }

    private void onPeerGone(long now, int peer) {
        for (TermRecord.Builder term : terms) {
            if (term.getLeader() == peer
                    && (!term.hasEndMillis() || millis(now) - term.getEndMillis() <= STOP_MILLIS_MAX)) {
                term.setStopped(true);
                hasChanged = true;
            }
        }
    }

    private void onStepAsLeader(Input input) {
        if (input instanceof Input.Stop) {
            cause = End.END_SHUTDOWN;
        } else if (input instanceof Input.Resign) {
            cause = End.END_SESSION_IDS;
        } else if (input instanceof Input.Removed) {
            cause = End.END_REMOVAL;
        } else if (input instanceof Input.Transfer transfer && cause == End.END_UNKNOWN && raft.holdsRequests()) {
            cause = transfer.cause() == TransferCause.OPERATOR ? End.END_TRANSFER : End.END_PLACEMENT;
        }
    }

    private void onMessage(long now, int from, Message message) {
        boolean isFromLeader = from == last.getLeader();
        if (isFromLeader && isLastCurrent()) {
            heardNanos = now;
            cause = End.END_UNKNOWN;
        } else if (isFromLeader && message instanceof Message.TimeoutNow) {
            heardNanos = now;
            cause = End.END_HANDED_OVER;
        } else if (message instanceof Message.RequestVote vote
                && vote.release() != null
                && vote.release().term() == last.getTerm()) {
            cause = End.END_HANDED_OVER;
        } else if (isFromLeader && message instanceof Message.LeaseRelease && cause == End.END_UNKNOWN) {
            cause = End.END_RELEASED;
        }
    }

    private boolean isLastCurrent() {
        return raft.leader() == last.getLeader() && raft.currentTerm() == last.getTerm();
    }

    /** Updates the history at the end of a turn. Each lease is null if this node does not hold it. */
    public void endTurn(long now, Lease lease, Lease readLease, List<Event> events) {
        hasChanged |= leases.update(now, lease);
        hasChanged |= readLeases.update(now, readLease);
        hasChanged |= timings.update(millis(now));
        if (last.getLeader() == self
                && now - turnNanos > PAUSED_HEARTBEATS * raft.timing().heartbeatNanos()) {
            pauseCountsUntilNanos = now + raft.timing().electionTimeoutMinNanos();
        }
        long leaseNanos = TimeUnit.MILLISECONDS.toNanos(raft.timing().leaseMillis());
        if (last.getLeader() == self && now - turnNanos > leaseNanos * 2 / 3) {
            // The responses to its next heartbeats may come too late to keep it in office.
            longPauseCountsUntilNanos = now + leaseNanos / 2;
        }
        if (!last.hasEndMillis() && !isLastCurrent()) {
            end(now, events);
        }
        if (raft.leader() != Raft.NO_LEADER) {
            if (last.hasEndMillis()) {
                begin(now);
            }
            recordProgress(now, events);
        }
        turnNanos = now;
        if (hasChanged) {
            publish();
        }
    }

    private void end(long now, List<Event> events) {
        long endNanos = heardNanos;
        if (last.getLeader() == self) {
            cause = has(events, Event.Kind.COMMITS_NOTHING) ? End.END_STALLED : cause;
            cause = has(events, Event.Kind.DISK_STALLED) ? End.END_STALLED_DISK : cause;
            cause = has(events, Event.Kind.DISK_FULL) ? End.END_FULL_DISK : cause;
            endNanos = cause == End.END_UNKNOWN && last.hasFirstLeaseMillis() ? leases.renewedNanos() : now;
            if (cause == End.END_UNKNOWN && isExplainedByPause(now)) {
                cause = End.END_PAUSED;
            } else if (cause == End.END_UNKNOWN && has(events, Event.Kind.LEASE_RENEWAL_FAILED)) {
                cause = End.END_LOST_MAJORITY;
            } else if (cause == End.END_UNKNOWN && raft.currentTerm() > last.getTerm()) {
                cause = End.END_NEWER_TERM;
            }
            LOGGER.info(
                    "this node no longer leads term {}. {}",
                    last.getTerm(),
                    EndReason.of(cause, self, unreached, false).description());
        }
        last.setEndMillis(millis(endNanos)).setEnd(cause);
        if (cause == End.END_CUT_LINK) {
            last.addAllUnreached(unreached);
        }
        hasChanged = true;
    }

    /** Whether this leader has just been paused for most of a lease, or was paused shortly before it was replaced. */
    private boolean isExplainedByPause(long now) {
        return now < longPauseCountsUntilNanos || (now < pauseCountsUntilNanos && raft.currentTerm() > last.getTerm());
    }

    /**
     * Starts the record of a leadership, or reopens it if a follower finds the same leader again after losing contact.
     */
    private void begin(long now) {
        if (!isLastCurrent()) {
            if (terms.size() == TERMS_MAX) {
                terms.remove(0);
            }
            last = TermRecord.newBuilder()
                    .setTerm(raft.currentTerm())
                    .setLeader(raft.leader())
                    .setStartMillis(millis(now));
            terms.add(last);
        }
        last.clearEndMillis().clearEnd().clearStopped();
        cause = End.END_UNKNOWN;
        heardNanos = now;
        hasChanged = true;
    }

    private void recordProgress(long now, List<Event> events) {
        if (!last.hasFirstCommitMillis()) {
            if (has(events, Event.Kind.WAITING_FOR_OLD_LEASE)) {
                last.setWaitedForOldLease(true);
            }
            if (raft.log().term(raft.commitIndex()) == last.getTerm()) {
                last.setFirstCommitMillis(millis(now));
                hasChanged = true;
            }
        }
        if (raft.role() == Role.LEADER) {
            if (!last.hasFirstLeaseMillis() && leases.isHeld()) {
                last.setFirstLeaseMillis(millis(now));
            }
            // The core holds requests only during a leadership transfer, so otherwise there is no cause to record. A
            // transfer that no input has explained means that the leader is being removed from the cluster.
            cause = !raft.holdsRequests() ? End.END_UNKNOWN : cause == End.END_UNKNOWN ? End.END_REMOVAL : cause;
        }
    }

    private static boolean has(List<Event> events, Event.Kind kind) {
        for (int i = 0; i < events.size(); i++) {
            if (events.get(i).kind() == kind) {
                return true;
            }
        }
        return false;
    }

    private long millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos - startNanos);
    }

    private void publish() {
        hasChanged = false;
        NodeReport.Builder records = NodeReport.newBuilder()
                .addAllLeases(leases.records())
                .addAllLeases(readLeases.records())
                .addAllTimings(timings.records());
        for (TermRecord.Builder term : terms) {
            records.addTerms(term);
        }
        publish.accept(new LeadershipHistory(startNanos, records.build().toByteArray()));
    }
}
