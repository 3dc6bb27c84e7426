package io.tenure.bench.measure.geo;

import io.tenure.bench.measure.geo.FaultTimeline.Impact;
import io.tenure.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A fault that {@code bench/run-geo.sh} injected on a real host. Times are milliseconds since the epoch.
 *
 * @param victim the region of the affected node
 * @param strike when the injection started
 * @param struck when the injection finished
 * @param mended when the fault was healed
 * @param next the leader's region just before the fault was healed
 */
record RecordedFault(String fault, String leader, String victim, long strike, long struck, long mended, String next) {
    /** Combines the fault with the clients' recordings, up to {@code seconds} after it was healed. */
    FaultTimeline with(List<ClientRecording> clients, double seconds) {
        long mendedNanos = TimeUnit.MILLISECONDS.toNanos(mended);
        long end = mendedNanos + (long) (seconds * 1e9);
        long begin = Long.MIN_VALUE;
        for (ClientRecording client : clients) {
            begin = Math.max(begin, client.begin());
            end = Math.min(end, client.end());
        }
        FaultTimes moments = new FaultTimes(
                begin, TimeUnit.MILLISECONDS.toNanos(strike), TimeUnit.MILLISECONDS.toNanos(struck), mendedNanos, end);
        if (moments.begin() >= moments.strike() || moments.healed() >= moments.end()) {
            throw new IllegalStateException("the clients did not see all of the " + fault
                    + ": they must begin before the fault and end after it is healed, on clocks that agree");
        }
        List<Impact> seen = new ArrayList<>();
        for (ClientRecording client : clients) {
            for (Operation.Kind kind : List.of(Operation.Kind.WRITE, Operation.Kind.READ)) {
                seen.add(moments.seen(client.region(), kind, client.operations(), client.firstError()));
            }
        }
        String description = fault.equals(HolderCrash.NAME)
                ? new HolderCrash(victim).description()
                : LeaderFault.named(List.of(fault)).get(0).description();
        return moments.timeline(fault, description, leader, next, seen, null);
    }
}
