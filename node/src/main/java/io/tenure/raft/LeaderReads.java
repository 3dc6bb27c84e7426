package io.tenure.raft;

import io.tenure.raft.lease.Lease;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * The leader's ReadIndex reads (thesis, 6.4). A read waits until an entry of this term is committed, records the commit index, and
 * completes once a majority has replied to a later message. The reads of one turn share a round, including those of followers. A round's
 * number is never reused, because a late reply would confirm reads that arrived after it was sent.
 *
 * <p>The term's first commit may have to wait for an earlier leader's lease, while the new leader gets its own lease much sooner. So until
 * that commit, a waiting read completes as soon as the new lease covers its key (docs/internals/lease.md, 5.2).
 */
final class LeaderReads {
    /** Limits the rounds in flight, and so how fast sequence numbers are used. Reads that arrive at the limit share the next round. */
    private static final int ROUNDS_MAX = 64;

    private static final int NO_PEER = -1;

    /** Who waits for a read: a follower and its request number, or {@link #NO_PEER} and the ticket of a local request. */
    private record Reader(int peer, long number) {}

    /** A read that waits for the leader's first lease. */
    private record Uncovered(long ticket, long keyHash, long askedNanos) {}

    /** An {@link Input.Confirm} request that waits for its index to be committed. */
    private record Unconfirmed(long ticket, long index, long askedNanos) {}

    private record Round(long seq, long readIndex, List<Reader> readers) {}

    private final NodeState node;
    private final ArrayDeque<Round> rounds = new ArrayDeque<>();
    private List<Reader> waiting = new ArrayList<>();
    private final ArrayDeque<Uncovered> uncovered = new ArrayDeque<>();
    /** Requests that arrived after the last clock reading, which therefore cannot prove that the lease is valid for them. */
    private final ArrayDeque<Unconfirmed> justAsked = new ArrayDeque<>();

    private final PriorityQueue<Unconfirmed> unconfirmed =
            new PriorityQueue<>(Comparator.comparingLong(Unconfirmed::index));

    /** Whether the lease was valid in the last call of {@link #settle}. */
    private boolean wasLeased;

    private int size;

    LeaderReads(NodeState node) {
        this.node = node;
    }

    /** Adds a client's read. See {@link Input.Read} for {@code keyHash}. */
    void add(long ticket, long keyHash) {
        if (keyHash == Entry.NO_KEY) {
            addFor(NO_PEER, ticket);
        } else {
            uncovered.add(new Uncovered(ticket, keyHash, node.now));
            size++;
        }
    }

    /** Adds a read to the next ReadIndex round. */
    void addFor(int peer, long number) {
        waiting.add(new Reader(peer, number));
        size++;
    }

    void addUnconfirmed(long ticket, long index) {
        justAsked.add(new Unconfirmed(ticket, index, node.now));
        size++;
    }

    boolean hasUnconfirmed() {
        return !justAsked.isEmpty() || !unconfirmed.isEmpty();
    }

    /** Completes the confirmations whose index is committed: at once with a lease, and otherwise after a ReadIndex round. */
    void confirm(boolean isLeased, boolean ownCommitted) {
        while (!justAsked.isEmpty() && node.now - justAsked.peek().askedNanos > 0) {
            unconfirmed.add(justAsked.remove());
        }
        while (ownCommitted && !unconfirmed.isEmpty() && unconfirmed.peek().index <= node.commitIndex()) {
            long ticket = unconfirmed.remove().ticket;
            if (isLeased) {
                node.output.ready.add(new Output.Ready(ticket, node.commitIndex()));
                size--;
            } else {
                waiting.add(new Reader(NO_PEER, ticket));
            }
        }
    }

    int size() {
        return size;
    }

    /** Whether any read is waiting for the first lease. */
    boolean wantLease() {
        return !uncovered.isEmpty();
    }

    /**
     * Completes the reads that {@code lease} covers. Keys that it does not cover need a ReadIndex round. So do all reads after the term's
     * first commit, because from then on only reads that the lease could not serve arrive here. A read that arrived after this turn's clock
     * reading waits for the next reading, which must show that the lease is still valid.
     */
    void settle(Lease lease, boolean ownCommitted) {
        wasLeased = lease != null;
        for (Uncovered read = uncovered.peek(); read != null; read = uncovered.peek()) {
            boolean heldSince = lease != null && node.now - read.askedNanos > 0;
            if (!ownCommitted && !heldSince) {
                return;
            }
            uncovered.remove();
            if (ownCommitted || lease.limbo().contains(read.keyHash)) {
                waiting.add(new Reader(NO_PEER, read.ticket));
            } else {
                node.output.ready.add(new Output.Ready(read.ticket, lease.readIndexFloor()));
                size--;
            }
        }
    }

    /** Requests another turn at once if reads are waiting only for a later clock reading. */
    long wakeAtNanos() {
        return (wantLease() && wasLeased) || !justAsked.isEmpty() ? node.now + 1 : Long.MAX_VALUE;
    }

    boolean needsRound() {
        return !waiting.isEmpty() && rounds.size() < ROUNDS_MAX;
    }

    /** Puts all waiting reads into one round. {@code seq} must have been issued after they arrived. */
    void startRound(long seq, long commitIndex) {
        rounds.add(new Round(seq, commitIndex, waiting));
        waiting = new ArrayList<>();
    }

    /** Completes the rounds up to {@code quorumSeq}. Returns the highest read index that it sent to a follower, or 0. */
    long onQuorum(long quorumSeq) {
        long sentIndex = 0;
        while (!rounds.isEmpty() && rounds.peek().seq <= quorumSeq) {
            Round round = rounds.poll();
            for (Reader reader : round.readers) {
                if (reader.peer == NO_PEER) {
                    node.output.ready.add(new Output.Ready(reader.number, round.readIndex));
                } else {
                    node.send(reader.peer, new Message.ReadIndexReply(node.term(), reader.number, round.readIndex));
                    sentIndex = round.readIndex;
                }
            }
            size -= round.readers.size();
        }
        return sentIndex;
    }

    /** Refuses the reads of local clients, which retry elsewhere. Followers drop their requests when the term changes. */
    void onLeadershipLost() {
        rounds.forEach(round -> round.readers.forEach(this::refuse));
        waiting.forEach(this::refuse);
        uncovered.forEach(read -> node.refuse(read.ticket, Outcome.NOT_LEADER));
        unconfirmed.addAll(justAsked);
        unconfirmed.forEach(each -> node.refuse(each.ticket, Outcome.NOT_LEADER));
        unconfirmed.clear();
        justAsked.clear();
        rounds.clear();
        waiting.clear();
        uncovered.clear();
        size = 0;
    }

    private void refuse(Reader reader) {
        if (reader.peer == NO_PEER) {
            node.refuse(reader.number, Outcome.NOT_LEADER);
        }
    }
}
