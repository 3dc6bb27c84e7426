package io.tenure.raft.lease;

import java.util.Arrays;

/**
 * How long this leader may believe that no other one has committed anything (docs/internals/lease.md, 3). The lease counts from the
 * send time of the majority-th newest message whose promise was granted, never from the arrival of the answer, and the leader
 * finds the send time by the sequence number that the answer echoes: with several messages in flight, "the last one sent"
 * would be later than the promise. It lasts for what that message asked for, not for what messages ask for by now: the length
 * may change from one to the next.
 */
public final class LeaderLease {
    /** Of a time: it did not come. */
    public static final long NEVER = Long.MIN_VALUE;

    /** Messages sent within this time share a number, and count from the first one's time, which is safe. */
    private static final long SEQ_SPAN_NANOS = 1_000_000;

    private static final long NOTHING_SENT = -1;

    private Quorum quorum;
    private int selfSlot;
    private final ClockDrift clock;
    private long[] ackSendNanos;
    /** By member: how long its promises may be trusted, those to be kept for longest. */
    private long[] ackEndNanos;

    private long[] ackSeq;
    /** By number, modulo the length: what is older than that many numbers is forgotten. */
    private final long[] sentNanos;

    private final long[] sentSeq;
    /** The length that the message asked for, or {@link #NOTHING_SENT}. */
    private final long[] sentLeaseMillis;

    private long longestAskedMillis;
    private long seq;
    private long epoch;
    /** Whether nothing is claimed, as leadership is on its way to another node. */
    private boolean suspended;
    /** First number of this epoch: promises made to earlier ones count for nothing. */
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
     * Counts by another configuration from now on. Each member keeps its promises, but the lease may end sooner than before.
     *
     * @param oldSlots for each member of the new configuration, its slot so far; negative if it had none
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

    /** Number for a message that leaves now and asks for a promise of that length, or 0 for none. */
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

    /** The last number given; what gets a larger one leaves later. */
    public long lastSeq() {
        return seq;
    }

    /** Begins a new number: an answer to it proves contact after this moment (ReadIndex; thesis, 6.4). */
    public long newSeq(long now) {
        seq++;
        sentNanos[slot(seq)] = now;
        sentSeq[slot(seq)] = seq;
        sentLeaseMillis[slot(seq)] = NOTHING_SENT;
        return seq;
    }

    /**
     * A member answered message {@code answered} in this term; {@code granted} if it made the promise.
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

    /** Epoch of what is claimed now, within the term (docs/internals/lease.md, 6.1). */
    public long epoch() {
        return epoch;
    }

    public boolean isSuspended() {
        return suspended;
    }

    /** Nothing is claimed, and no promise counts, until {@link #resume}. */
    public void suspend() {
        suspended = true;
    }

    /** Begins a new epoch, without any promise: those of the old one may have been released. */
    public void resume(long now) {
        suspended = false;
        epoch++;
        epochSeq = newSeq(now);
        Arrays.fill(ackSendNanos, NEVER);
        Arrays.fill(ackEndNanos, NEVER);
    }

    /** The largest number that a majority, this node included, has answered. */
    public long quorumSeq() {
        ackSeq[selfSlot] = seq;
        return quorum.reached(ackSeq);
    }

    /** Send time of the newest message that a majority has answered, promise or not; {@code none} if there is none. */
    public long quorumContactNanos(long none) {
        long answered = quorumSeq();
        return answered > 0 && sentSeq[slot(answered)] == answered ? sentNanos[slot(answered)] : none;
    }

    /** Send time of the majority-th newest promise, this node's own being now; or {@code none} if there is none. */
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

    /** End of the lease on this node's clock, or {@code none} if no majority has promised yet. */
    public long endNanos(long now, long none) {
        ackEndNanos[selfSlot] = now + clock.trustedNanos(longestAskedMillis);
        long end = quorum.reached(ackEndNanos);
        return end == NEVER || suspended ? none : end;
    }

    private int slot(long seq) {
        return (int) (seq & (sentSeq.length - 1));
    }
}
