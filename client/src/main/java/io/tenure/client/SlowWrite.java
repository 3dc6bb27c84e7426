package io.tenure.client;

import java.time.Duration;
import java.util.Optional;

/**
 * Where the time of a write went at its leader, from the reading of the request to the answer. The ways to and from the client are not in it.
 *
 * @param node which led
 * @param age how long before the asking it was answered
 * @param index of its line in the log
 * @param queue until the leader had appended it
 * @param commit from then until a majority had it on disk, and no older lease was in the way
 * @param apply from then until it was applied and answered
 * @param ownForce what the leader's own disk took, within {@code commit}; empty if the followers were done first
 * @param closedBy the node whose disk completed the majority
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
    /** All of its time. */
    public Duration total() {
        return queue.plus(commit).plus(apply);
    }
}
