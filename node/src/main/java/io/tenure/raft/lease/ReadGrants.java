package io.tenure.raft.lease;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;

/**
 * The read leases that a leader must respect (docs/internals/lease.md, "Read leases"). While a follower's read lease
 * may be valid, no entry that concerns it is committed until that follower has acknowledged it, whether this leader or
 * an earlier leader granted the lease.
 */
public final class ReadGrants {
    /** Returned by {@link #awaited()} if no read lease is delaying a commit. */
    public static final int NOBODY = -1;

    /** A follower whose read lease delays a commit this long gets no new one for {@link #SUSPENSION_NANOS}. */
    private static final long PATIENCE_NANOS = 500_000_000;

    private static final long SUSPENSION_NANOS = 5_000_000_000L;

    /**
     * Entries that reach a majority within this interval share one element of {@link #waiting}, which bounds that
     * queue.
     */
    private static final long GRANULARITY_NANOS = 10_000_000;

    private static final class Grant {
        private final int holder;
        private long endNanos;
        private long suspendedUntilNanos;

        Grant(int holder, long now) {
            this.holder = holder;
            endNanos = now;
            suspendedUntilNanos = now;
        }
    }

    /** Records when the entries up to {@code index} reached a majority. */
    private record Reached(long index, long sinceNanos) {}

    private final long lengthNanos;
    private final IntToLongFunction matchIndexOf;
    private final IntToLongFunction allowedBy;
    private final List<Grant> grants = new ArrayList<>();
    private final ArrayDeque<Reached> waiting = new ArrayDeque<>();

    /** Whether earlier leaders may still hold their leases, and so may still grant read leases. */
    private boolean areOldLeadersPending = true;

    /** A majority has had the entries up to here for at least {@link #PATIENCE_NANOS}. */
    private long overdueIndex;

    private int awaited = NOBODY;

    /**
     * Creates the state of a new leader.
     *
     * @param presumed the followers that an earlier leader may have granted a lease to
     * @param matchIndexOf returns a follower's match index, given its node ID
     * @param allowedBy returns the index before the first entry that concerns a follower and that it lacks
     */
    public ReadGrants(
            ClockDrift clock,
            long now,
            Collection<Integer> presumed,
            IntToLongFunction matchIndexOf,
            IntToLongFunction allowedBy) {
        this.allowedBy = allowedBy;
        this.lengthNanos = clock.surelyPassedNanos(ReadLease.MILLIS);
        this.matchIndexOf = matchIndexOf;
        presumed.forEach(holder -> grants.add(new Grant(holder, now)));
    }

    /**
     * Grants a lease, unless the follower is suspended or far behind.
     *
     * @param stampReceivedNanos when this leader received the follower's reply from which the lease counts
     * @return whether the grant may be sent
     */
    public boolean grant(int holder, long now, long stampReceivedNanos) {
        Grant grant = grantOf(holder);
        if (grant == null) {
            grant = new Grant(holder, now);
            grants.add(grant);
        }
        if (grant.suspendedUntilNanos - now > 0 || matchIndexOf.applyAsLong(holder) < overdueIndex) {
            return false;
        }
        grant.endNanos = Math.max(grant.endNanos, stampReceivedNanos + lengthNanos);
        return true;
    }

    /**
     * Forgets the nodes that are no longer configured to get read leases, once their leases have expired or been
     * dropped.
     */
    public void forgetFormerHolders(long now, IntPredicate isNamed, IntPredicate hasDropped) {
        grants.removeIf(
                grant -> !isNamed.test(grant.holder) && (!mayBeValid(grant, now) || hasDropped.test(grant.holder)));
    }

    public boolean has(int holder) {
        return grantOf(holder) != null;
    }

    public boolean isEmpty() {
        return grants.isEmpty();
    }

    /**
     * Returns the highest index that may be committed. Call it in each turn in which no earlier leader's lease can be
     * valid any more.
     *
     * @param majorityIndex the last index that is durable on a majority
     * @param onSuspended is called for each follower that has made an entry wait for too long
     */
    public long committable(long now, long majorityIndex, long commitIndex, IntConsumer onSuspended) {
        if (areOldLeadersPending) {
            areOldLeadersPending = false;
            grants.forEach(grant -> grant.endNanos = now + lengthNanos);
        }
        awaited = NOBODY;
        if (grants.isEmpty()) {
            return majorityIndex;
        }
        recordWaiting(now, majorityIndex);
        long limit = majorityIndex;
        for (Grant grant : grants) {
            long neededIndex = Math.max(allowedBy.applyAsLong(grant.holder), commitIndex);
            if (mayBeValid(grant, now) && neededIndex < limit) {
                limit = neededIndex;
                awaited = grant.holder;
            }
            if (mayBeValid(grant, now) && neededIndex < overdueIndex && grant.suspendedUntilNanos - now <= 0) {
                grant.suspendedUntilNanos = now + SUSPENSION_NANOS;
                onSuspended.accept(grant.holder);
            }
        }
        return limit;
    }

    /**
     * Returns how far the other read-lease holders allow {@code recipient} to commit by itself, up to {@code index}.
     * The recipient's own read lease is ignored, because it commits only entries that it has.
     */
    public long offerable(long now, int recipient, long index, long commitIndex) {
        long limit = index;
        for (Grant grant : grants) {
            if (grant.holder != recipient && mayBeValid(grant, now)) {
                limit = Math.min(limit, Math.max(allowedBy.applyAsLong(grant.holder), commitIndex));
            }
        }
        return limit;
    }

    private void recordWaiting(long now, long majorityIndex) {
        Reached last = waiting.peekLast();
        if (majorityIndex > (last == null ? overdueIndex : last.index())) {
            boolean joinsLast = last != null && now - last.sinceNanos() < GRANULARITY_NANOS;
            waiting.add(
                    new Reached(majorityIndex, joinsLast ? waiting.removeLast().sinceNanos() : now));
        }
        while (!waiting.isEmpty() && now - waiting.peek().sinceNanos() >= PATIENCE_NANOS) {
            overdueIndex = waiting.remove().index();
        }
    }

    /** Returns the ID of the follower whose read lease delayed a commit in the last turn, or {@link #NOBODY}. */
    public int awaited() {
        return awaited;
    }

    /** Returns when the read lease that is delaying a commit expires; {@link Long#MAX_VALUE} if there is none. */
    public long wakeAtNanos() {
        Grant grant = grantOf(awaited);
        return grant == null ? Long.MAX_VALUE : grant.endNanos;
    }

    /** For how long commits would still wait for this follower's read lease; 0 or less if they would not. */
    public long leftNanos(int holder, long now) {
        Grant grant = grantOf(holder);
        return grant == null ? 0 : grant.endNanos - now;
    }

    private boolean mayBeValid(Grant grant, long now) {
        return areOldLeadersPending || grant.endNanos - now > 0;
    }

    private Grant grantOf(int holder) {
        for (int i = 0; i < grants.size(); i++) {
            if (grants.get(i).holder == holder) {
                return grants.get(i);
            }
        }
        return null;
    }
}
