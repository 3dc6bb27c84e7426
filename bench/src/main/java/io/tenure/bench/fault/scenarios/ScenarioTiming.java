package io.tenure.bench.fault.scenarios;

import java.time.Duration;
import java.util.List;

/**
 * The timeouts of the nodes. An election can finish before the old lease expires, so the wait for that lease is
 * visible.
 *
 * @param settings lines of YAML that make the nodes use these durations
 */
public record ScenarioTiming(Duration heartbeat, Duration lease, Duration electionMax, List<String> settings) {
    /** The timing that the assignment prescribes. A run takes about two minutes. */
    public static final ScenarioTiming ASSIGNMENT = new ScenarioTiming(
            Duration.ofSeconds(1), Duration.ofSeconds(8), Duration.ofSeconds(10), List.of("profile: assignment"));

    /** The timing for tests. */
    public static final ScenarioTiming SHORT = new ScenarioTiming(
            Duration.ofMillis(200),
            Duration.ofSeconds(4),
            Duration.ofMillis(1600),
            List.of(
                    "profile: lan",
                    "heartbeatMillis: 200",
                    "leaseMillis: 4000",
                    "electionTimeoutMillis: {min: 800, max: 1600}",
                    "strictLease: true"));

    public ScenarioTiming {
        settings = List.copyOf(settings);
    }

    /** Returns the time limit for several election attempts and the wait for an old lease. */
    Duration timeout() {
        return electionMax.multipliedBy(4).plus(lease).plusSeconds(30);
    }
}
