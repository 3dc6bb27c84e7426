package io.tenure.raft;

import java.util.ArrayDeque;

/**
 * The last step of a follower's linearizable read, if the leader has offered entries beyond its commit index for early
 * commit. Another follower may have committed those. So the read waits until this log has them, and then until the last
 * one that changes its key is committed here.
 */
final class FollowerOfferReads {
    private record Unverified(long ticket, long keyHash, long offeredIndex, long sinceNanos) {}

    private final NodeState node;

    /** Reads that wait for this log to receive the entries offered for early commit, oldest first. */
    private final ArrayDeque<Unverified> unverified = new ArrayDeque<>();

    private final OfferWaits<Long> waits;
    private OfferedEntries entries;
    private long term;
    private boolean isParsing;

    FollowerOfferReads(NodeState node) {
        this.node = node;
        this.waits = new OfferWaits<>(node);
        this.entries = new OfferedEntries(node);
        this.term = node.term();
    }

    /**
     * Adds a read to which the leader of {@code offerTerm} has replied. With {@link Entry#NO_KEY}, it waits for all
     * offered entries.
     */
    void add(long ticket, long keyHash, long offerTerm, long offeredIndex) {
        followTerm();
        if (offerTerm == term) {
            unverified.add(new Unverified(ticket, keyHash, offeredIndex, node.now));
        } else {
            node.refuse(ticket, Outcome.BEHIND);
        }
    }

    int size() {
        return unverified.size() + waits.size();
    }

    /**
     * Completes or fails the reads that need wait no longer. The log is known to match the leader's up to
     * {@code verifiedIndex}.
     */
    void finishTurn(long verifiedIndex) {
        followTerm();
        isParsing = false;
        while (!unverified.isEmpty()) {
            if (unverified.peek().offeredIndex <= Math.max(verifiedIndex, node.commitIndex())) {
                Unverified read = unverified.peek();
                isParsing =
                        read.keyHash != Entry.NO_KEY && entries.publish(node.commitIndex(), read.offeredIndex, false);
                if (isParsing) {
                    break;
                }
                awaitKey(unverified.remove());
            } else if (node.now - unverifiedDeadlineNanos() >= 0) {
                fail(unverified.remove());
            } else {
                break;
            }
        }
        for (Long ticket = waits.pollCommitted(); ticket != null; ticket = waits.pollCommitted()) {
            complete(ticket);
        }
        for (Long ticket = waits.pollExpired(); ticket != null; ticket = waits.pollExpired()) {
            node.refuse(ticket, Outcome.BEHIND);
        }
    }

    /** Returns when the oldest read times out, or requests another turn at once to go on parsing. */
    long wakeAtNanos() {
        if (isParsing) {
            return node.now + 1;
        }
        return Math.min(waits.wakeAtNanos(), unverified.isEmpty() ? Long.MAX_VALUE : unverifiedDeadlineNanos());
    }

    private long unverifiedDeadlineNanos() {
        return unverified.element().sinceNanos + node.timing().electionTimeoutMaxNanos();
    }

    private void awaitKey(Unverified read) {
        long index = read.offeredIndex;
        if (read.keyHash != Entry.NO_KEY) {
            index = Math.min(index, entries.keys().indexOf(read.keyHash));
        }
        if (index <= node.commitIndex() && read.sinceNanos == node.now) {
            complete(read.ticket); // The read has not waited, so keep it out of the wait metrics.
        } else {
            waits.add(read.ticket, index, read.sinceNanos);
        }
    }

    /** A new leader may replace the offered entries, so their keys and the waiting reads are dropped. */
    private void followTerm() {
        if (term != node.term()) {
            term = node.term();
            entries = new OfferedEntries(node);
            unverified.forEach(this::fail);
            unverified.clear();
            waits.failAll(ticket -> node.refuse(ticket, Outcome.BEHIND));
        }
    }

    private void complete(long ticket) {
        node.output.ready.add(new Output.Ready(ticket, node.commitIndex()));
    }

    private void fail(Unverified read) {
        node.earlyCommits.onReadWaited(node.now - read.sinceNanos, true);
        node.refuse(read.ticket, Outcome.BEHIND);
    }
}
