package io.tenure.model.status;

/**
 * The latest leaders that a replica has known and the latest leases that it has held.
 *
 * @param startNanos the time on this node's clock from which the records count
 * @param records a serialized {@code NodeReport} with only its terms, leases and timings
 */
@SuppressWarnings("ArrayRecordComponent") // Nobody changes the array, or compares the records.
public record LeadershipHistory(long startNanos, byte[] records) {}
