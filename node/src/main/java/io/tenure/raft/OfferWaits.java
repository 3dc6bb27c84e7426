package io.tenure.raft;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Reads that wait until an entry offered for early commit is committed on this node, each for at most an election
 * timeout. A read's index never changes, so later writes to its key cannot starve it.
 *
 * @param <T> identifies a read
 */
final class OfferWaits<T> {
    private record OfferWait<T>(T read, long index, long number, long sinceNanos) implements Comparable<OfferWait<T>> {
        @Override
        public int compareTo(OfferWait<T> other) {
            return index == other.index ? Long.compare(number, other.number) : Long.compare(index, other.index);
        }
    }

    private final NodeState node;
    private final TreeSet<OfferWait<T>> byIndex = new TreeSet<>();
    private final Set<OfferWait<T>> byAge = new LinkedHashSet<>();
    private long lastNumber;

    OfferWaits(NodeState node) {
        this.node = node;
    }

    /** Adds a read that has been waiting since {@code sinceNanos}, which must not be before that of earlier reads. */
    void add(T read, long index, long sinceNanos) {
        OfferWait<T> wait = new OfferWait<>(read, index, ++lastNumber, sinceNanos);
        byIndex.add(wait);
        byAge.add(wait);
    }

    int size() {
        return byAge.size();
    }

    /** Removes and returns a read whose entry is committed, or returns null. */
    T pollCommitted() {
        return !byIndex.isEmpty() && byIndex.first().index <= node.commitIndex() ? end(byIndex.first(), false) : null;
    }

    /** Removes and returns a read that has timed out, or returns null. */
    T pollExpired() {
        return !byAge.isEmpty() && node.now - wakeAtNanos() >= 0
                ? end(byAge.iterator().next(), true)
                : null;
    }

    /** Removes all reads. The next leader may never fill the indexes that they wait for. */
    void failAll(Consumer<T> refuse) {
        while (!byIndex.isEmpty()) {
            refuse.accept(end(byIndex.first(), true));
        }
    }

    /** Returns when the oldest read times out. */
    long wakeAtNanos() {
        return byAge.isEmpty()
                ? Long.MAX_VALUE
                : byAge.iterator().next().sinceNanos + node.timing().electionTimeoutMaxNanos();
    }

    private T end(OfferWait<T> wait, boolean hasFailed) {
        byIndex.remove(wait);
        byAge.remove(wait);
        node.earlyCommits.onReadWaited(node.now - wait.sinceNanos, hasFailed);
        return wait.read;
    }
}
