package io.tenure.replica;

import io.tenure.model.status.CountsByNode;
import io.tenure.raft.Configuration;
import io.tenure.raft.EarlyCommitCounts;
import io.tenure.raft.Event;
import io.tenure.raft.Input;
import io.tenure.raft.Message;
import io.tenure.raft.Output;
import io.tenure.raft.Raft;
import io.tenure.raft.RaftView;
import io.tenure.raft.Role;
import io.tenure.raft.lease.Lease;
import io.tenure.raft.lease.ReadGrants;
import io.tenure.stage.LatencyHistogram;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * Collects metrics of the Raft core from its inputs and outputs. The Raft agent's thread updates them. Other threads
 * may read slightly old values.
 */
public final class RaftMeter {
    /** Why a leader lost its lease. */
    public enum Gap {
        /** No majority renewed the lease in time. */
        EXPIRED,
        /** The leader released the lease to transfer leadership. */
        TRANSFER,
        /** The leader saw a later term, or stepped down. */
        DEPOSED
    }

    private final RaftView raft;
    private final CommitTimer timer;
    private final int self;
    private final SortedMap<Integer, LatencyHistogram> roundTrips;

    private final CountsByNode commitsClosed = new CountsByNode();
    private final CountsByNode holderDelayNanos = new CountsByNode();
    private final CountsByNode holderSuspensions = new CountsByNode();
    private final CountsByNode sendFailures = new CountsByNode();

    /** The last synced index of each member, by its position in {@link #configuration}. */
    private long[] durableIndexes = {};

    private Configuration configuration;

    private final Map<Gap, long[]> leaseGaps = new EnumMap<>(Gap.class);
    private final LatencyHistogram lateness = new LatencyHistogram();
    private final LatencyHistogram oldLeaseWaits = new LatencyHistogram();
    private long heartbeatFailures;
    private long leaderChanges;
    private long ledTerm = -1;
    private long majorityIndex;
    private int awaitedHolder = ReadGrants.NOBODY;
    private long turnNanos;
    private boolean hasHadTurn;
    private boolean hadLease;
    private boolean waitsForOldLease;
    private long waitsSinceNanos;
    private volatile boolean isRejoining;
    private volatile boolean awaitsInit;

    RaftMeter(RaftView raft, int self, SortedMap<Integer, LatencyHistogram> roundTrips, CommitTimer timer) {
        this.timer = timer;
        this.raft = raft;
        this.self = self;
        this.roundTrips = roundTrips;
        for (Gap gap : Gap.values()) {
            leaseGaps.put(gap, new long[1]);
        }
        isRejoining = raft.isRejoining();
    }

    /** Measures how late timers fire, which reveals GC pauses, stalls of the machine and an overloaded thread. */
    void beginTurn(long now) {
        long dueNanos = Math.max(raft.wakeAtNanos(), turnNanos);
        if (hasHadTurn && now >= dueNanos) {
            lateness.add(now - dueNanos);
        }
        if (awaitedHolder != ReadGrants.NOBODY) {
            holderDelayNanos.add(awaitedHolder, now - turnNanos);
        }
        hasHadTurn = true;
        turnNanos = now;
    }

    /** Updates the metrics for an input that the Raft core has just processed. */
    void onStep(Input input) {
        if (raft.role() != Role.LEADER) {
            return;
        }
        if (input instanceof Input.Persisted) {
            timer.onSynced(turnNanos, raft.durableIndex());
            onDurable(self, raft.durableIndex());
        } else if (input instanceof Input.Receive received
                && received.message() instanceof Message.AppendEntryReply reply
                && reply.success()
                && reply.term() == raft.currentTerm()) {
            onDurable(received.from(), reply.matchIndex());
        }
    }

    private void onDurable(int member, long index) {
        if (!raft.configuration().equals(configuration)) {
            configuration = raft.configuration();
            durableIndexes = new long[configuration.members().size()];
        }
        int slot = configuration.slotOf(member);
        if (slot < 0 || index <= durableIndexes[slot]) {
            return;
        }
        durableIndexes[slot] = index;
        long reached = configuration.quorum().reached(durableIndexes);
        if (reached > majorityIndex) {
            majorityIndex = reached;
            commitsClosed.increment(member);
            timer.onMajority(member, majorityIndex);
        }
    }

    void onNotSent(int peer, Message message) {
        sendFailures.increment(peer);
        heartbeatFailures += message instanceof Message.AppendEntry append
                        && append.entries().isEmpty()
                ? 1
                : 0;
    }

    void endTurn(long now, Lease lease, Output output) {
        List<Event> events = output.events();
        if (raft.leader() != Raft.NO_LEADER && raft.currentTerm() != ledTerm) {
            ledTerm = raft.currentTerm();
            leaderChanges++;
            Arrays.fill(durableIndexes, 0);
            majorityIndex = 0;
            timer.reset(raft.commitIndex());
        }
        if (raft.role() == Role.LEADER) {
            timer.endTurn(now, raft.log().lastIndex(), raft.commitIndex(), output.ready());
        }
        countHolders(events);
        if (hadLease && lease == null) {
            leaseGaps.get(gap(events))[0]++;
        }
        hadLease = lease != null;
        if (!waitsForOldLease && has(events, Event.Kind.WAITING_FOR_OLD_LEASE)) {
            waitsForOldLease = true;
            waitsSinceNanos = now;
        }
        if (waitsForOldLease
                && (raft.role() != Role.LEADER || raft.log().term(raft.commitIndex()) == raft.currentTerm())) {
            waitsForOldLease = false;
            oldLeaseWaits.add(now - waitsSinceNanos);
        }
        if (isRejoining && !raft.isRejoining()) {
            isRejoining = false;
        }
        if (awaitsInit) {
            followInit();
        }
    }

    void followInit() {
        awaitsInit = raft.awaitsInit();
    }

    /** Whether the node has no data, and waits for {@code kv init}. Any thread may call it. */
    public boolean awaitsInit() {
        return awaitsInit;
    }

    private void countHolders(List<Event> events) {
        awaitedHolder = raft.awaitedHolder();
        if (awaitedHolder != ReadGrants.NOBODY) {
            timer.onHeld(awaitedHolder, majorityIndex);
        }
        for (int i = 0; i < events.size(); i++) {
            if (events.get(i).kind() == Event.Kind.HOLDER_SUSPENDED) {
                holderSuspensions.increment(events.get(i).node());
            }
        }
    }

    /** The total time for which entries on a majority still waited for this follower, because it had a read lease. */
    public long holderDelayNanos(int holder) {
        return holderDelayNanos.of(holder);
    }

    /** How often the given follower's read lease was suspended because it delayed a commit for too long. */
    public long holderSuspensions(int holder) {
        return holderSuspensions.of(holder);
    }

    private Gap gap(List<Event> events) {
        if (raft.holdsRequests()) {
            return Gap.TRANSFER;
        }
        return raft.role() == Role.LEADER || has(events, Event.Kind.LEASE_RENEWAL_FAILED) ? Gap.EXPIRED : Gap.DEPOSED;
    }

    private static boolean has(List<Event> events, Event.Kind kind) {
        for (int i = 0; i < events.size(); i++) {
            if (events.get(i).kind() == kind) {
                return true;
            }
        }
        return false;
    }

    public long commitsClosedBy(int member) {
        return commitsClosed.of(member);
    }

    public long sendFailuresTo(int peer) {
        return sendFailures.of(peer);
    }

    public EarlyCommitCounts earlyCommits() {
        return raft.earlyCommits();
    }

    public long heartbeatFailures() {
        return heartbeatFailures;
    }

    public long leaderChanges() {
        return leaderChanges;
    }

    public long leaseGaps(Gap cause) {
        return leaseGaps.get(cause)[0];
    }

    public LatencyHistogram lateness() {
        return lateness;
    }

    public LatencyHistogram oldLeaseWaits() {
        return oldLeaseWaits;
    }

    public SortedMap<Integer, LatencyHistogram> roundTrips() {
        return roundTrips;
    }

    public boolean isRejoining() {
        return isRejoining;
    }
}
