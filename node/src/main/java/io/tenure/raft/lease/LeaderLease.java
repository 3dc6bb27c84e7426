package io.tenure.raft.lease;

import java.util.Arrays;

/**
 * Computes the leader's lease, during which no other leader can commit (docs/internals/lease.md, 3). It lasts while the
 * promises of a majority do. Each promise counts from when its request was sent, never from the reply's arrival. The
 * reply echoes a sequence number that identifies the request, because several may be in flight, with different send
 * times and lease lengths.
 */
public final class LeaderLease {
    /** The time of an event that has not happened. */
    public static final long NEVER = Long.MIN_VALUE;

    /**
     * Messages sent within this interval share a sequence number and the first one's send time, which can only shorten
     * the lease.
     */
    private static final long SEQ_SPAN_NANOS = 1_000_000;

    private static final long NOTHING_SENT = -1;

    private Quorum quorum;
    private int selfSlot;
    private final ClockDrift clock;
    private long[] ackSendNanos;
    /** For each member, the latest time until which one of its promises can be relied on. */
    private long[] ackEndNanos;

    private long[] ackSeq;
    /** Send times, in a ring buffer indexed by sequence number. */
    private final long[] sentNanos;

    private final long[] sentSeq;
    /** The lease length that each message requested, or {@link #NOTHING_SENT}. */
    private final long[] sentLeaseMillis;

    private long longestAskedMillis;
    private long seq;
    private long epoch;
    /** Whether the lease has been given up for a leadership transfer. */
    private boolean suspended;
    /** The first sequence number of the current lease. Promises in replies to earlier messages are ignored. */
    private long epochSeq;

    public LeaderLease(Quorum quorum, int members, int selfSlot, ClockDrift clock, long leaseMillis, int sentMax) {
        this.quorum = quorum;
        this.selfSlot = selfSlot;
        this.clock = clock;
        this.longestAskedMillis = leaseMillis;
        this.ackSendNanos = new long[members];
        this.ackEndNanos = new long[members];
        this.ackSeq = new long[members];
        this.sentNanos = new long[sentMax];
        this.sentSeq = new long[sentMax];
        this.sentLeaseMillis = new long[sentMax];
        Arrays.fill(ackSendNanos, NEVER);
        Arrays.fill(ackEndNanos, NEVER);
    }

    /**
     * Switches to the quorum of another configuration. Each member keeps its promises, but the lease may end sooner
     * than before.
     *
     * @param oldSlots for each member of the new configuration, its position in the previous configuration; negative
     *     for a new member
     */
    public void reconfigure(Quorum next, int[] oldSlots, int nextSelfSlot) {
        quorum = next;
        selfSlot = nextSelfSlot;
        ackSendNanos = moved(ackSendNanos, oldSlots, NEVER);
        ackEndNanos = moved(ackEndNanos, oldSlots, NEVER);
        ackSeq = moved(ackSeq, oldSlots, 0);
    }

    private static long[] moved(long[] values, int[] oldSlots, long none) {
        long[] moved = new long[oldSlots.length];
        Arrays.setAll(moved, slot -> oldSlots[slot] < 0 ? none : values[oldSlots[slot]]);
        return moved;
    }

    /**
     * Returns the sequence number for a message that is sent now. {@code leaseMillis} is 0 if it requests no promise.
     */
    public long seqFor(long now, long leaseMillis) {
        if (seq == 0 || now - sentNanos[slot(seq)] >= SEQ_SPAN_NANOS || asksForOther(leaseMillis)) {
            newSeq(now);
        }
        sentLeaseMillis[slot(seq)] = leaseMillis;
        longestAskedMillis = Math.max(longestAskedMillis, leaseMillis);
        return seq;
    }

    private boolean asksForOther(long leaseMillis) {
        long asked = sentLeaseMillis[slot(seq)];
        return asked != NOTHING_SENT && asked != leaseMillis;
    }

    /** Returns the latest sequence number. Any message with a higher one is sent after this call. */
    public long lastSeq() {
        return seq;
    }

    /** Starts a new sequence number. A reply to it proves contact after this moment (ReadIndex; thesis, 6.4). */
    public long newSeq(long now) {
        seq++;
        sentNanos[slot(seq)] = now;
        sentSeq[slot(seq)] = seq;
        sentLeaseMillis[slot(seq)] = NOTHING_SENT;
        return seq;
    }

    /**
     * Records a member's reply in this term to sequence number {@code answered}. {@code granted} is whether it made the
     * lease promise.
     *
     * @return when that message was sent, or {@link #NEVER} if that is not known any more
     */
    public long onReply(int slot, long answered, boolean granted) {
        if (answered <= 0 || answered > seq) {
            return NEVER;
        }
        ackSeq[slot] = Math.max(ackSeq[slot], answered);
        if (sentSeq[slot(answered)] != answered) {
            return NEVER;
        }
        long sent = sentNanos[slot(answered)];
        if (granted && !suspended && answered >= epochSeq) {
            ackSendNanos[slot] = Math.max(ackSendNanos[slot], sent);
            long trustedNanos = clock.trustedNanos(sentLeaseMillis[slot(answered)]);
            ackEndNanos[slot] = Math.max(ackEndNanos[slot], sent + trustedNanos);
        }
        return sent;
    }

    /**
     * Returns the epoch, which numbers a term's leases. It rises with each {@link #resume} (docs/internals/lease.md,
     * 6.1).
     */
    public long epoch() {
        return epoch;
    }

    public boolean isSuspended() {
        return suspended;
    }

    /** Gives up the lease, and ignores promises until {@link #resume}. */
    public void suspend() {
        suspended = true;
    }

    /**
     * Starts a new lease with the next number. Earlier promises are dropped, because the voters may have been released
     * from them.
     */
    public void resume(long now) {
        suspended = false;
        epoch++;
        epochSeq = newSeq(now);
        Arrays.fill(ackSendNanos, NEVER);
        Arrays.fill(ackEndNanos, NEVER);
    }

    /** The highest sequence number that a majority, this node included, has answered. */
    public long quorumSeq() {
        ackSeq[selfSlot] = seq;
        return quorum.reached(ackSeq);
    }

    /**
     * Returns the send time of the newest message that a majority has answered, with or without a promise; {@code none}
     * if unknown.
     */
    public long quorumContactNanos(long none) {
        long answered = quorumSeq();
        return answered > 0 && sentSeq[slot(answered)] == answered ? sentNanos[slot(answered)] : none;
    }

    /**
     * Returns the latest send time since which a majority, including this node, has promised a lease, or {@code none}.
     */
    public long quorumSendNanos(long now, long none) {
        ackSendNanos[selfSlot] = now;
        long reached = quorum.reached(ackSendNanos);
        return reached == NEVER ? none : reached;
    }

    /** Whether this member has granted a promise to a message sent at {@code sinceNanos} or later. */
    public boolean hasPromisedSince(int slot, long sinceNanos) {
        return ackSendNanos[slot] != NEVER && ackSendNanos[slot] - sinceNanos >= 0;
    }

    /** Until when the promises of this member may be trusted, or {@link #NEVER}. */
    public long promiseEndNanos(int slot) {
        return ackEndNanos[slot];
    }

    /**
     * End of the lease on this node's clock, or {@code none} if no majority has promised yet or the lease has been
     * given up.
     */
    public long endNanos(long now, long none) {
        ackEndNanos[selfSlot] = now + lengthNanosMax();
        long end = quorum.reached(ackEndNanos);
        return end == NEVER || suspended ? none : end;
    }

    /** No promise lasts longer than this from when it was requested. */
    public long lengthNanosMax() {
        return clock.trustedNanos(longestAskedMillis);
    }

    private int slot(long seq) {
        return (int) (seq & (sentSeq.length - 1));
    }
}
