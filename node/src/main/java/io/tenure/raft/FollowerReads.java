package io.tenure.raft;

import io.tenure.raft.lease.KeyPrefixes;
import io.tenure.raft.lease.Lease;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;

/**
 * Reads served by a follower (docs/internals/lease.md, 8.3 and 8.5). A linearizable read sends the leader a ReadIndex
 * request, unless this node has a read lease, and waits until that index is committed here. A session read waits for
 * the index that the session has seen. The reads of one turn share a request. Request numbers are unique across
 * restarts, and requests are dropped when the term changes, because a reply to an earlier request may miss later
 * commits.
 */
final class FollowerReads {
    private static final int PENDING_MAX = 65_536;
    /** Limits the ReadIndex requests in flight. Reads that arrive at the limit share the next request. */
    private static final int REQUESTS_MAX = 64;
    /** How many election timeouts a read may wait for the leader's reply and the local commit. */
    private static final int WAIT_TIMEOUTS = 1;

    private static final long UNKNOWN = -1;

    private record Read(long ticket, long keyHash) {}

    /** Reads that wait for a ReadIndex reply, or for an index to be committed. */
    private static final class Waiting {
        private final List<Read> reads;
        private final long term;
        private final long sinceNanos;
        private final long deadlineNanos;
        private long index;
        private long offeredIndex;

        private Waiting(List<Read> reads, long term, long sinceNanos, long deadlineNanos, long index) {
            this.reads = reads;
            this.term = term;
            this.sinceNanos = sinceNanos;
            this.deadlineNanos = deadlineNanos;
            this.index = index;
        }
    }

    /**
     * A read that came while this node held a read lease. Its keys are known to lie under the prefixes in
     * {@code within}.
     */
    private record Leased(long ticket, long keyHash, KeyPrefixes within, long askedNanos) {}

    private final NodeState node;
    private final ArrayDeque<Leased> leased = new ArrayDeque<>();
    private List<Read> unsent = new ArrayList<>();
    private final Map<Long, Waiting> requests = new HashMap<>();
    private final PriorityQueue<Waiting> byIndex = new PriorityQueue<>(Comparator.comparingLong(each -> each.index));
    /** All waiting reads except those in {@link #unsent}, oldest first. */
    private final Set<Waiting> byAge = new LinkedHashSet<>();

    private final FollowerOfferReads offerReads;

    private int size;
    private long lastNumber;

    /** Whether the next request must be confirmed without a lease. */
    private boolean unsentNeedsRound;

    FollowerReads(NodeState node) {
        this.node = node;
        this.offerReads = new FollowerOfferReads(node);
    }

    void onRead(Input.ReadHere read) {
        boolean newest = read.index() == Input.ReadHere.NEWEST;
        if (newest && !read.needsRound() && node.readLease.isValid(node.now) && hasRoom()) {
            size++;
            leased.add(new Leased(read.ticket(), read.keyHash(), read.within(), node.now));
        } else if (newest && node.leader == NodeState.NO_LEADER) {
            node.refuse(read.ticket(), Outcome.LEADER_SILENT);
        } else if (!hasRoom()) {
            node.refuse(read.ticket(), Outcome.BUSY);
        } else {
            size++;
            Read added = new Read(read.ticket(), read.keyHash());
            if (newest) {
                unsent.add(added);
                unsentNeedsRound |= read.needsRound();
            } else {
                byIndex.add(startWaiting(List.of(added), read.index()));
            }
        }
    }

    private boolean hasRoom() {
        return size + offerReads.size() < PENDING_MAX;
    }

    /** Handles the leader's reply, and returns whether it has a valid commit index for a pending request. */
    boolean onReply(Message.ReadIndexReply reply) {
        Waiting request = requests.remove(reply.number());
        if (request == null) {
            return false;
        }
        if (request.term != reply.term() || request.term != node.term() || reply.isRefusal()) {
            giveUp(request);
            return false;
        }
        request.index = reply.index();
        request.offeredIndex = reply.offeredIndex();
        byIndex.add(request);
        node.stamps.onConfirmed(request.sinceNanos, Math.max(reply.index(), reply.offeredIndex()), node.appliedIndex);
        return true;
    }

    /** Completes the reads that are ready, fails the expired ones, and sends a ReadIndex request for the new ones. */
    void finishTurn(boolean leads, long verifiedIndex) {
        settleLeased();
        while (!byIndex.isEmpty() && byIndex.peek().index <= node.commitIndex()) {
            answer(byIndex.poll());
        }
        offerReads.finishTurn(verifiedIndex);
        boolean follows = node.leader != NodeState.NO_LEADER && !leads;
        requests.values().removeIf(each -> {
            boolean over = !follows || each.term != node.term() || node.now - each.deadlineNanos >= 0;
            if (over) {
                giveUp(each);
            }
            return over;
        });
        failExpired();
        if (!unsent.isEmpty() && !follows) {
            unsent.forEach(read -> node.refuse(read.ticket, Outcome.LEADER_SILENT));
            size -= unsent.size();
            unsent.clear();
        } else if (!unsent.isEmpty() && requests.size() < REQUESTS_MAX) {
            sendRequest();
        }
    }

    /**
     * Completes the reads that the read lease covers, and queues the others for ReadIndex. Each read first waits for a
     * clock reading from after its arrival, because only that proves the lease still valid.
     */
    private void settleLeased() {
        while (!leased.isEmpty() && node.now - leased.peek().askedNanos > 0) {
            Leased read = leased.remove();
            Lease lease = node.currentReadLease();
            if (lease != null
                    && lease.prefixes().equals(read.within)
                    && (read.keyHash == Entry.NO_KEY
                            ? lease.limbo().isEmpty()
                            : !lease.limbo().contains(read.keyHash))) {
                size--;
                node.output.ready.add(new Output.Ready(read.ticket, lease.readIndexFloor()));
            } else {
                unsent.add(new Read(read.ticket, read.keyHash));
            }
        }
    }

    /** Returns when the next read can complete or time out without any other input. */
    long wakeAtNanos() {
        if (!leased.isEmpty()) {
            return node.now + 1;
        }
        return Math.min(
                offerReads.wakeAtNanos(),
                byAge.isEmpty() ? Long.MAX_VALUE : byAge.iterator().next().deadlineNanos);
    }

    private void sendRequest() {
        lastNumber = lastNumber == 0 ? node.drawNumber() : lastNumber + 1;
        requests.put(lastNumber, startWaiting(unsent, UNKNOWN));
        unsent = new ArrayList<>();
        node.send(node.leader, new Message.ReadIndex(node.term(), lastNumber, unsentNeedsRound, 0));
        unsentNeedsRound = false;
    }

    private Waiting startWaiting(List<Read> reads, long index) {
        long timeoutNanos = WAIT_TIMEOUTS * node.timing().electionTimeoutMaxNanos();
        Waiting waiting = new Waiting(reads, node.term(), node.now, node.now + timeoutNanos, index);
        byAge.add(waiting);
        return waiting;
    }

    private void failExpired() {
        boolean some = false;
        while (!byAge.isEmpty() && node.now - byAge.iterator().next().deadlineNanos >= 0) {
            giveUp(byAge.iterator().next());
            some = true;
        }
        if (some) {
            byIndex.removeIf(each -> !byAge.contains(each));
        }
    }

    private void answer(Waiting waiting) {
        end(waiting);
        for (Read read : waiting.reads) {
            if (waiting.offeredIndex > node.commitIndex()) {
                offerReads.add(read.ticket, read.keyHash, waiting.term, waiting.offeredIndex);
            } else {
                node.output.ready.add(new Output.Ready(read.ticket, Math.max(waiting.index, waiting.offeredIndex)));
            }
        }
    }

    private void giveUp(Waiting waiting) {
        end(waiting);
        boolean unanswered = waiting.index == UNKNOWN;
        Outcome reason = unanswered ? Outcome.LEADER_SILENT : Outcome.BEHIND;
        waiting.reads.forEach(read -> node.refuse(read.ticket, reason));
    }

    private void end(Waiting waiting) {
        byAge.remove(waiting);
        size -= waiting.reads.size();
    }
}
