package io.tenure.bench.fault.failover;

import java.time.Duration;
import java.util.Locale;

/**
 * A failover scenario and its load. Writers and readers are SDK clients with default options, and each has at most one
 * operation in flight.
 *
 * @param opsPerSecond the total rate of all clients; 0 for no limit
 * @param keys the number of keys that all clients share
 * @param pause the minimum time for which a leader stays suspended or partitioned
 * @param settle how long the load runs before each round, so that JIT compilation does not slow down the failover
 */
public record FailoverPlan(
        FailoverScenario scenario,
        int times,
        int writers,
        int readers,
        double opsPerSecond,
        int keys,
        Duration pause,
        Duration settle) {
    /** Prefixes a client's name with the scenario, which keeps names and values unique if scenarios share a cluster. */
    String named(String client) {
        return scenario.name().toLowerCase(Locale.ROOT) + '-' + client;
    }
}
