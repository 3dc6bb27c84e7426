package io.tenure.raft.lease;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The earlier leaders' leases that must end before a new leader may advance the commit index, as its voters reported
 * them (docs/internals/lease.md, 4). There is no wait for a released lease, or for an earlier leader that has replied
 * in this term, because that node can never lead an older term again.
 */
public final class OldLeaseWait {
    private final int self;
    private final Set<Integer> possibleHolders;
    private final ClockDrift clock;
    private final Set<Integer> heard = new HashSet<>();
    private final Releases releases;
    private final Map<Integer, Wait> waitByHolder = new TreeMap<>();

    /**
     * The wait for one earlier leader: which of its reported leases is the latest, and when all promises to it will
     * have expired.
     */
    private record Wait(long term, long epoch, long deadlineNanos) {
        Wait and(Wait other) {
            Wait later = other.term > term || (other.term == term && other.epoch > epoch) ? other : this;
            return new Wait(later.term, later.epoch, Math.max(deadlineNanos, other.deadlineNanos));
        }
    }

    public OldLeaseWait(int self, Set<Integer> possibleHolders, ClockDrift clock, Releases releases) {
        this.self = self;
        this.possibleHolders = possibleHolders;
        this.clock = clock;
        this.releases = releases;
        heard.add(self);
    }

    /**
     * Adds a voter's unexpired promises. They count from {@code now}, so a delay only lengthens the wait, which is
     * safe.
     */
    public void merge(long now, List<OldLease> leases) {
        for (OldLease lease : leases) {
            boolean stopped = lease.holder() == self
                    || heard.contains(lease.holder())
                    || releases.cover(lease.holder(), lease.term(), lease.epoch());
            if (!stopped) {
                long deadline = now + clock.surelyPassedNanos(lease.remainingMillis());
                waitByHolder.merge(lease.holder(), new Wait(lease.term(), lease.epoch(), deadline), Wait::and);
            }
        }
        dropUnknownIfAllHeard();
    }

    /** Records a reply of {@code node} in this term, which proves that its earlier leases have ended. */
    public void heardFrom(int node) {
        heard.add(node);
        waitByHolder.remove(node);
        dropUnknownIfAllHeard();
    }

    /** Whether an old lease may still be valid. */
    public boolean isPending(long now) {
        waitByHolder.entrySet().removeIf(each -> isOver(now, each.getKey(), each.getValue()));
        return !waitByHolder.isEmpty();
    }

    /** When the last lease runs out, for a timer; {@link Long#MAX_VALUE} if there is none. */
    public long endsAtNanos() {
        long last = Long.MAX_VALUE;
        for (Wait wait : waitByHolder.values()) {
            last = last == Long.MAX_VALUE ? wait.deadlineNanos : Math.max(last, wait.deadlineNanos);
        }
        return last;
    }

    private boolean isOver(long now, int holder, Wait wait) {
        return wait.deadlineNanos - now <= 0 || releases.cover(holder, wait.term, wait.epoch);
    }

    /**
     * Stops waiting for a lease whose leader is unknown, once every node that could have been that leader has replied.
     * That includes learners, because this node may have missed their promotion.
     */
    private void dropUnknownIfAllHeard() {
        if (heard.containsAll(possibleHolders)) {
            waitByHolder.remove(OldLease.UNKNOWN);
        }
    }
}
