package io.tenure.sim.invariants;

import com.google.protobuf.ByteString;
import io.tenure.protocol.HiddenKeys;
import io.tenure.protocol.LeaseKeys;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.raft.Entry;
import io.tenure.raft.EntryId;
import io.tenure.raft.RaftLog;
import io.tenure.raft.Role;
import io.tenure.sim.world.SimNode;
import io.tenure.sim.world.Timeline;
import io.tenure.storage.entry.SessionTag;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * No key expires before its TTL has passed in real time, allowing for clock drift. Since any entry of a node's log was
 * created, the node's cluster time has advanced no more than the fastest clock, even across restarts.
 *
 * <p>A key stays for its TTL after any confirmed renewal was sent, whether or not that has an entry. An attached key
 * stays for as long as its lease, which is such a key.
 */
public final class NothingExpiresEarly extends Invariant {
    private static final double ROUNDING_MILLIS = 1.01;

    private record Moment(long clusterMillis, double fastestMillis) {}

    private record Line(ByteString key, long index) {}

    private final Timeline timeline;
    private final CommittedLog committed;
    private final double rateMax;
    /**
     * For a log that ends at each term and index: how far cluster time (the clock for key expiry) may be ahead of the
     * fastest clock.
     */
    private final Map<Long, TreeMap<Long, Double>> leadsMax = new HashMap<>();

    private final Map<EntryId, Moment> madeAt = new HashMap<>();
    private final Map<Line, Double> promised = new HashMap<>();
    /** Like {@link #promised}, by the revision of a held key. */
    private final Map<Line, Double> renewed = new HashMap<>();

    private int expired;
    private long jumpedNanos;

    NothingExpiresEarly(Timeline timeline, CommittedLog committed, double rateMax) {
        this.timeline = timeline;
        this.committed = committed;
        this.rateMax = rateMax;
    }

    /** Returns the time on the fastest possible clock. */
    public double fastestMillis() {
        return (timeline.now() * rateMax + jumpedNanos) / 1e6;
    }

    /** A clock that jumps ahead may shorten a TTL, but by no more than the jump. */
    public void onClockJump(long nanos) {
        jumpedNanos += nanos;
    }

    /** Returns how many keys expired. The count is available only after the run. */
    public int expired() {
        return expired;
    }

    /** Records that the key written at {@code index} must exist until the fastest clock shows {@code untilMillis}. */
    public void onPromised(ByteString key, long index, double untilMillis) {
        promised.put(new Line(key, index), untilMillis);
    }

    /** Records a confirmed renewal. That may be after the key's deletion, which is then too early. */
    public void onRenewed(ByteString key, long revision, double untilMillis) {
        renewed.merge(new Line(key, revision), untilMillis, Math::max);
    }

    @Override
    void onStart(SimNode node) {
        check(node);
    }

    @Override
    void onTurn(SimNode node, long firstChanged) {
        RaftLog log = node.raft.log();
        for (long index = firstChanged; node.raft.role() == Role.LEADER && index <= log.lastIndex(); index++) {
            if (node.log.term(index) == node.raft.currentTerm()) {
                onMade(node, index);
            }
        }
        check(node);
    }

    private void onMade(SimNode leader, long index) {
        long term = leader.raft.currentTerm();
        // A leader that was paused during the turn still has the time from the start of the turn.
        double lead = leader.pausedInTurn ? Double.MAX_VALUE : leader.raft.timeMillis() - fastestMillis();
        double before = leadMax(new EntryId(index - 1, leader.log.term(index - 1)));
        leadsMax.computeIfAbsent(term, _ -> new TreeMap<>()).put(index, Math.min(lead, before));
        madeAt.put(new EntryId(index, term), new Moment(leader.raft.timeMillis(), fastestMillis()));
    }

    private double leadMax(EntryId last) {
        Map.Entry<Long, Double> found =
                leadsMax.containsKey(last.term()) ? leadsMax.get(last.term()).floorEntry(last.index()) : null;
        return found == null ? Double.MAX_VALUE : found.getValue();
    }

    private void check(SimNode node) {
        long millis = node.raft.timeMillis();
        double earlyMillis = millis == 0
                ? 0
                : millis - fastestMillis() - leadMax(node.raft.log().last());
        if (earlyMillis > ROUNDING_MILLIS) {
            throw broken("cluster time " + millis + " of " + node + " is " + millis(earlyMillis * 1e6)
                    + " early for its log");
        }
    }

    @Override
    void atEnd() {
        for (long index = 1; index <= committed.lastIndex(); index++) {
            Entry entry = committed.get(index).entry();
            Moment made = entry == null || entry.session() != SessionTag.LEADER
                    ? null
                    : madeAt.get(new EntryId(index, entry.term()));
            for (ByteString key : made == null ? Set.<ByteString>of() : KeyModel.keysOf(entry)) {
                // The conversion of an old cluster moves its reserved keys.
                boolean isMoved = HiddenKeys.contains(key) && !committed.model().hasVersionsAt(index);
                KeyVersion after = committed.model().at(key, index);
                boolean endsLease = LeaseKeys.idOf(key) != 0 && after.getValue().equals(LeaseKeys.ENDED);
                if (!isMoved && (!after.hasValue() || endsLease)) {
                    checkDeletion(key, index, made);
                }
            }
        }
    }

    private void checkDeletion(ByteString key, long index, Moment made) {
        long lease = committed.model().leaseOf(key, index - 1);
        require(
                lease == 0 || committed.model().etcd().leaseSeconds(lease, index) == 0,
                "entry {} deletes {}, but not its lease",
                index,
                key);
        KeyVersion before = committed.model().at(key, index - 1);
        long deadline = before.getDeadlineMillis();
        require(
                deadline != 0 && deadline <= made.clusterMillis,
                "entry {} deletes {} of deadline {} at {}",
                index,
                key,
                deadline,
                made.clusterMillis);
        double until = Math.max(
                promised.getOrDefault(new Line(key, committed.model().touchedAt(key, index - 1)), 0.0),
                renewed.getOrDefault(new Line(key, before.getRevision()), 0.0));
        require(
                until <= made.fastestMillis,
                "entry {} deletes {} by {} ms too early",
                index,
                key,
                until - made.fastestMillis);
        expired++;
    }
}
