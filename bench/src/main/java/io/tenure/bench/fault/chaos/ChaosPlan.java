package io.tenure.bench.fault.chaos;

import java.time.Duration;
import java.util.List;

/**
 * The duration, faults and load of a chaos run.
 *
 * @param time how long new faults are injected
 * @param faultsMin how many faults are injected even if that takes longer than {@code time}
 * @param seed determines the order of the faults and the affected nodes
 * @param faults the kinds of faults; all are injected before any is repeated
 * @param lease the duration of a leader lease
 * @param clients the number of SDK clients; half use the few hot keys, and half the many cold keys
 * @param opsPerSecond the total rate of all clients
 * @param mixed whether counters, locks, transactions and deletes run in addition to SET and GET
 * @param readLeases whether all members have read leases and serve reads
 */
public record ChaosPlan(
        Duration time,
        int faultsMin,
        long seed,
        List<FaultKind> faults,
        Duration lease,
        int clients,
        double opsPerSecond,
        int hotKeys,
        int coldKeys,
        boolean mixed,
        boolean readLeases) {
    public ChaosPlan {
        faults = List.copyOf(faults);
    }
}
