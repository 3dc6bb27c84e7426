package io.tenure.model.status;

import java.util.List;

/**
 * The current leader's forecast of how each member would perform as leader.
 *
 * @param outlooks one for each member, ordered by ID
 * @param reads the recent reads of clients, without the requests that the forecast spreads evenly
 */
public record Placement(
        List<Outlook> outlooks, long reads, long writes, boolean earlyCommit, List<LayoutForecast> layouts) {
    /**
     * The forecast for one layout and one group of keys. The message of the same name in client.proto explains the
     * fields.
     */
    public record LayoutForecast(String name, String keys, List<Latency> latencies, long readWaitNanosMax) {}

    /** The network time for a client next to a member. */
    public record Latency(int node, long readNanos, long writeNanos) {}

    /**
     * The forecast for one member as leader. {@code region}, {@code waits} and {@code readLease} are null if they are
     * unknown.
     *
     * @param rank how strongly the settings prefer the member; higher is better
     * @param isFit whether it could take over now
     */
    public record Outlook(int node, String region, int rank, boolean isFit, Waits waits, ReadLeaseEffect readLease) {}

    /**
     * By how much a member's read lease shortens the reads near it, and lengthens every write, with the present leader.
     */
    public record ReadLeaseEffect(long readGainNanos, long writeCostNanos) {}

    /** The mean and p99 latency that network distance alone would cause for clients. */
    public record Waits(long readMeanNanos, long readP99Nanos, long writeMeanNanos, long writeP99Nanos) {}
}
