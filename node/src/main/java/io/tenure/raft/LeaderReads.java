package io.tenure.raft;

import io.tenure.raft.lease.Lease;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * ReadIndex (thesis, 6.4): a read waits until an entry of the leader's own term is committed, takes the commit index, and
 * goes once a majority has answered a message sent after that. Reads of one turn share a round, those that followers ask for
 * among them; a round's number is never used again, as a late answer to it would confirm what it knows nothing of.
 *
 * <p>That entry may have to wait for an old lease. A new leader is leased long before, but not as soon as its first clients ask: their
 * reads go once a lease covers them (docs/internals/lease.md, 5.2).
 */
final class LeaderReads {
    /** Rounds under way at once; reads that come meanwhile share the next one. Bounds how fast numbers are used up. */
    private static final int ROUNDS_MAX = 64;

    private static final int NO_PEER = -1;

    /** Who asks: a follower by its number, or with {@link #NO_PEER} a client of this node by its ticket. */
    private record Asker(int peer, long number) {}

    /** A read that a lease may answer, but for limbo. */
    private record Uncovered(long ticket, long keyHash, long askedNanos) {}

    /** See {@link Input.Confirm}. */
    private record Unconfirmed(long ticket, long index, long askedNanos) {}

    private record Round(long seq, long readIndex, List<Asker> askers) {}

    private final NodeState node;
    private final ArrayDeque<Round> rounds = new ArrayDeque<>();
    private List<Asker> waiting = new ArrayList<>();
    private final ArrayDeque<Uncovered> uncovered = new ArrayDeque<>();
    /** Asked since the clock was read last: that the lease held then says nothing about them. */
    private final ArrayDeque<Unconfirmed> justAsked = new ArrayDeque<>();

    private final PriorityQueue<Unconfirmed> unconfirmed =
            new PriorityQueue<>(Comparator.comparingLong(Unconfirmed::index));

    /** Whether there was a lease when they were last looked at. */
    private boolean wasLeased;

    private int size;

    LeaderReads(NodeState node) {
        this.node = node;
    }

    /** A client's read; {@code keyHash} as {@link Input.Read} has it. */
    void add(long ticket, long keyHash) {
        if (keyHash == Entry.NO_KEY) {
            addFor(NO_PEER, ticket);
        } else {
            uncovered.add(new Uncovered(ticket, keyHash, node.now));
            size++;
        }
    }

    /** A follower's question. */
    void addFor(int peer, long number) {
        waiting.add(new Asker(peer, number));
        size++;
    }

    void addUnconfirmed(long ticket, long index) {
        justAsked.add(new Unconfirmed(ticket, index, node.now));
        size++;
    }

    boolean hasUnconfirmed() {
        return !justAsked.isEmpty() || !unconfirmed.isEmpty();
    }

    /** Has those go whose entries are committed: at once by the lease, else after a round. */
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
                waiting.add(new Asker(NO_PEER, ticket));
            }
        }
    }

    int size() {
        return size;
    }

    /** Whether reads wait that a lease may cover. */
    boolean wantLease() {
        return !uncovered.isEmpty();
    }

    /**
     * Has the reads go that {@code lease} covers, if there is one. Those in limbo need a round, as all do after the first commit of
     * the own term: what the lease covers from then on was answered before it came here. The lease held when this turn's clock was
     * read, which says nothing about a read that was asked after that: it waits until the clock has moved on.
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
                waiting.add(new Asker(NO_PEER, read.ticket));
            } else {
                node.output.ready.add(new Output.Ready(read.ticket, lease.readIndexFloor()));
                size--;
            }
        }
    }

    /** When reads can go that were asked too late for the lease as it was looked at. */
    long wakeAtNanos() {
        return (wantLease() && wasLeased) || !justAsked.isEmpty() ? node.now + 1 : Long.MAX_VALUE;
    }

    /** Whether reads wait for a round to begin, and one may. */
    boolean needsRound() {
        return !waiting.isEmpty() && rounds.size() < ROUNDS_MAX;
    }

    /** All waiting reads join a round; {@code seq} is begun after they arrived. */
    void startRound(long seq, long commitIndex) {
        rounds.add(new Round(seq, commitIndex, waiting));
        waiting = new ArrayList<>();
    }

    /** A majority has answered up to {@code quorumSeq}: the reads of these rounds may go. Largest index told to a follower, or 0. */
    long onQuorum(long quorumSeq) {
        long told = 0;
        while (!rounds.isEmpty() && rounds.peek().seq <= quorumSeq) {
            Round round = rounds.poll();
            for (Asker asker : round.askers) {
                if (asker.peer == NO_PEER) {
                    node.output.ready.add(new Output.Ready(asker.number, round.readIndex));
                } else {
                    node.send(asker.peer, new Message.ReadIndexReply(node.term(), asker.number, round.readIndex));
                    told = round.readIndex;
                }
            }
            size -= round.askers.size();
        }
        return told;
    }

    /** Leadership is over: the reads are asked elsewhere. Followers know it from the term. */
    void onLeadershipLost() {
        rounds.forEach(round -> round.askers.forEach(this::refuse));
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

    private void refuse(Asker asker) {
        if (asker.peer == NO_PEER) {
            node.refuse(asker.number, Outcome.NOT_LEADER);
        }
    }
}
