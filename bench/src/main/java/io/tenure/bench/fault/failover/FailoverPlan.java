package io.tenure.bench.fault.failover;

import java.time.Duration;
import java.util.Locale;

/**
 * What happens, how often, under which load. Writers and readers are SDK clients with default options, each with one operation
 * under way at most.
 *
 * @param writers clients that write
 * @param readers clients that read under the lease
 * @param opsPerSecond pace, of all clients together; 0 for as fast as it goes
 * @param keys keys that all clients share
 * @param pause how long a leader stays suspended or cut off at least
 * @param settle load before each round: a JVM that has just started compiles its code while it should take over
 */
public record FailoverPlan(
        Scenario scenario,
        int times,
        int writers,
        int readers,
        double opsPerSecond,
        int keys,
        Duration pause,
        Duration settle) {
    /** A name for clients in a history, and for what they write, that no other scenario on the same cluster has. */
    String named(String client) {
        return scenario.name().toLowerCase(Locale.ROOT) + '-' + client;
    }
}
