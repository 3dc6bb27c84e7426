package io.tenure.client;

import java.time.Duration;
import java.util.Optional;

/**
 * Where a write spent its time on the leader, from reading the request to sending the response. Network time between
 * the client and the leader is not included.
 *
 * @param node the ID of the leader that handled the write
 * @param age how long before this report the write completed
 * @param index the log index of the write
 * @param queue the time until the leader had appended it to its log
 * @param commit the time from then until a majority had synced it and any earlier leader's lease had expired
 * @param apply the time from then until it was applied and the response was sent
 * @param ownForce the part of {@code commit} that the leader's own fsync took, or empty if the followers finished first
 * @param closedBy the ID of the node whose fsync completed the majority, or of the holder of a read lease that the
 *     commit waited for after that
 */
public record SlowWrite(
        int node,
        Duration age,
        long index,
        Duration queue,
        Duration commit,
        Duration apply,
        Optional<Duration> ownForce,
        int closedBy) {
    /** Returns the sum of {@link #queue}, {@link #commit} and {@link #apply}. */
    public Duration total() {
        return queue.plus(commit).plus(apply);
    }
}
