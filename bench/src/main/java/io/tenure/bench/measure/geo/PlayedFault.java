package io.tenure.bench.measure.geo;

import io.tenure.bench.measure.geo.Timeline.Seen;
import io.tenure.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * What {@code bench/run-geo.sh} had happen to a leader on a host; times in milliseconds since 1970, by the clock of a host.
 *
 * @param victim region of the node that it happened to
 * @param struck when it had been done
 * @param next region of the node that led just before it was mended
 */
record PlayedFault(String fault, String leader, String victim, long strike, long struck, long mended, String next) {
    /**
     * Puts it together with what clients saw.
     *
     * @param seconds for how long it is looked at after it was mended, unless the clients ended before
     */
    Timeline with(List<ClientWatch> clients, double seconds) {
        long mendedNanos = TimeUnit.MILLISECONDS.toNanos(mended);
        long end = mendedNanos + (long) (seconds * 1e9);
        long begin = Long.MIN_VALUE;
        for (ClientWatch client : clients) {
            begin = Math.max(begin, client.begin());
            end = Math.min(end, client.end());
        }
        Moments moments = new Moments(
                begin, TimeUnit.MILLISECONDS.toNanos(strike), TimeUnit.MILLISECONDS.toNanos(struck), mendedNanos, end);
        if (moments.begin() >= moments.strike() || moments.mended() >= moments.end()) {
            throw new IllegalStateException("the clients did not see all of the " + fault
                    + ": they must begin before it strikes and end after it is healed, on clocks that agree");
        }
        List<Seen> seen = new ArrayList<>();
        for (ClientWatch client : clients) {
            for (Operation.Kind kind : List.of(Operation.Kind.WRITE, Operation.Kind.READ)) {
                seen.add(moments.seen(client.region(), kind, client.operations(), client.firstError()));
            }
        }
        String description = fault.equals(HolderCrash.NAME)
                ? new HolderCrash(victim).description()
                : Faults.named(List.of(fault)).get(0).description();
        return moments.timeline(fault, description, leader, next, seen, null);
    }
}
