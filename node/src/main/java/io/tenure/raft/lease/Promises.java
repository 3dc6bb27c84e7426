package io.tenure.raft.lease;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * This node's lease promises: commitments to report a leader's remaining lease to later candidates
 * (docs/internals/lease.md, 2). Each leader has one promise, which ends only by expiry or release. It survives term
 * changes, so the leader after next still learns of it. Promises are not persisted. After a restart, one promise to an
 * unknown leader replaces them all.
 */
public final class Promises {
    private record Promise(long term, long epoch, long deadlineNanos) {}

    private final Map<Integer, Promise> byHolder = new TreeMap<>();
    private final long unknownUntilNanos;
    private final boolean unknown;
    private final Releases releases;
    private final ClockDrift clock;

    /**
     * Starts without knowledge of earlier promises. {@code promisedMillisMax} bounds their length, and is 0 if the node
     * never made any.
     */
    public Promises(ClockDrift clock, long bootNanos, long promisedMillisMax, Releases releases) {
        this.clock = clock;
        this.releases = releases;
        unknown = promisedMillisMax > 0;
        unknownUntilNanos = bootNanos + clock.surelyPassedNanos(promisedMillisMax);
    }

    /**
     * Promises to report the lease of {@code holder} to candidates until {@code leaseMillis} of real time have passed.
     */
    public void grant(long now, int holder, long term, long epoch, long leaseMillis) {
        long deadline = now + clock.surelyPassedNanos(leaseMillis);
        Promise old = byHolder.get(holder);
        if (old == null) {
            byHolder.put(holder, new Promise(term, epoch, deadline));
            return;
        }
        boolean newer = term > old.term || (term == old.term && epoch > old.epoch);
        byHolder.put(
                holder,
                new Promise(newer ? term : old.term, newer ? epoch : old.epoch, Math.max(old.deadlineNanos, deadline)));
    }

    /** Returns the promises that are neither expired nor released, for a vote reply or this node's own election. */
    public List<OldLease> remaining(long now) {
        List<OldLease> remaining = new ArrayList<>();
        byHolder.values().removeIf(promise -> promise.deadlineNanos - now <= 0);
        for (Map.Entry<Integer, Promise> each : byHolder.entrySet()) {
            Promise promise = each.getValue();
            if (releases.cover(each.getKey(), promise.term, promise.epoch)) {
                continue;
            }
            remaining.add(new OldLease(
                    each.getKey(), promise.term, promise.epoch, clock.realMillisLeft(promise.deadlineNanos - now)));
        }
        if (unknown && unknownUntilNanos - now > 0) {
            remaining.add(new OldLease(OldLease.UNKNOWN, -1, 0, clock.realMillisLeft(unknownUntilNanos - now)));
        }
        return remaining;
    }
}
