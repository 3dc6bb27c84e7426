package io.tenure.gateway;

import io.tenure.model.ClientGroup;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.RoundTrip;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;

/**
 * Estimates where this leader's requests come from. Clients periodically report their round trips to the members, and
 * are grouped by their nearest member. Older requests weigh less. Confined to the network thread.
 */
final class ClientOrigins {
    /** The weight of a request decays exponentially, to about a third after this time. */
    private static final double FADING_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final long NANOS_PER_MICRO = 1000;

    private static final class Group {
        private double reads;
        private double writes;
        private final SortedMap<Integer, Sum> roundTripNanos = new TreeMap<>();
    }

    /** A sum of round-trip times weighted by requests, so that a busy client counts more than an idle one. */
    private static final class Sum {
        private double nanos;
        private double requests;
    }

    private final IntPredicate isMember;
    private final SortedMap<Integer, Group> groups = new TreeMap<>();
    private long fadedNanos;

    ClientOrigins(IntPredicate isMember) {
        this.isMember = isMember;
    }

    /** Adds a client's report of its round-trip times, with the number of its reads and writes since the previous report. */
    void add(long now, List<RoundTrip> roundTrips, long reads, long writes) {
        SortedMap<Integer, Long> nanos = new TreeMap<>();
        int nearest = -1;
        for (RoundTrip each : roundTrips) {
            if (isMember.test(each.getNodeId()) && each.getMicros() > 0) {
                long micros = Math.min(each.getMicros(), Limits.ROUND_TRIP_MICROS_MAX);
                nanos.put(each.getNodeId(), micros * NANOS_PER_MICRO);
                boolean nearer = nearest < 0 || nanos.get(each.getNodeId()) < nanos.get(nearest);
                nearest = nearer ? each.getNodeId() : nearest;
            }
        }
        fade(now);
        groups.keySet().removeIf(id -> !isMember.test(id));
        if (nearest < 0 || reads + writes == 0) {
            return;
        }
        Group group = groups.computeIfAbsent(nearest, id -> new Group());
        group.reads += reads;
        group.writes += writes;
        nanos.forEach((id, each) -> {
            Sum sum = group.roundTripNanos.computeIfAbsent(id, node -> new Sum());
            sum.nanos += (double) each * (reads + writes);
            sum.requests += reads + writes;
        });
    }

    private void fade(long now) {
        double left = Math.exp(-(now - fadedNanos) / FADING_NANOS);
        fadedNanos = now;
        for (Group group : groups.values()) {
            group.reads *= left;
            group.writes *= left;
            for (Sum sum : group.roundTripNanos.values()) {
                sum.nanos *= left;
                sum.requests *= left;
            }
        }
    }

    List<ClientGroup> groups() {
        List<ClientGroup> told = new ArrayList<>();
        groups.forEach((nearest, group) -> {
            SortedMap<Integer, Long> nanos = new TreeMap<>();
            group.roundTripNanos.forEach((id, sum) -> {
                if (sum.requests > 0) {
                    nanos.put(id, Math.round(sum.nanos / sum.requests));
                }
            });
            told.add(new ClientGroup(nearest, group.reads, group.writes, nanos));
        });
        return told;
    }
}
