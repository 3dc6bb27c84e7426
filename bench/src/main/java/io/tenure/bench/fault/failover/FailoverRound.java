package io.tenure.bench.fault.failover;

import io.tenure.bench.harness.process.ProcessCluster.Leader;

/**
 * One round of a scenario.
 *
 * @param old the leader before the round
 * @param next the leader after the round
 * @param doneMillis the time until a new leader was elected, or for HEAL and ROLLING until all nodes had caught up
 * @param writeGapMillis longest time without an acknowledged write, of all clients
 * @param readGapMillis longest time without an answered read, of all clients
 * @param failures operations that ended without success
 */
public record FailoverRound(
        int number,
        Leader old,
        Leader next,
        double doneMillis,
        double writeGapMillis,
        double readGapMillis,
        long failures) {}
