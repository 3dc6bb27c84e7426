package io.tenure.server.metrics;

import io.tenure.raft.EarlyCommitCounts;

/** The metrics of early commit, including the reads that wait for writes which followers may commit early. */
final class EarlyCommitMetrics {
    private static final double NANOS_PER_SECOND = 1e9;

    private EarlyCommitMetrics() {}

    static void addTo(MetricText text, EarlyCommitCounts counts) {
        text.counter(
                "tenure_offers", "The offers of early commit that this node has sent to followers.", counts.offers());
        text.counter(
                "tenure_early_committed_entries",
                "The log entries that this follower has committed without waiting for the leader.",
                counts.committedEntries());
        text.counter("tenure_offer_read_waits", "The reads that have waited for an offered write.", counts.readWaits());
        text.counter(
                "tenure_offer_read_wait_seconds",
                "For how long reads have waited for offered writes.",
                counts.readWaitNanos() / NANOS_PER_SECOND);
        text.counter(
                "tenure_offer_read_failures",
                "The waits for an offered write that a timeout or a change of leader has ended.",
                counts.failedReads());
    }
}
