package io.tenure.gateway;

import io.tenure.model.status.ClientGroup;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.RoundTrip;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;

/**
 * Estimates where this leader's requests come from. Clients periodically report their round trips to the members, and
 * are grouped by their nearest member. Older requests weigh less. Confined to the network thread.
 */
final class ClientOrigins {
    /** Bytes decay faster, because they must show what fills a link now. */
    private static final double BYTES_DECAY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long NANOS_PER_MICRO = 1000;

    private static final class Group {
        private double reads;
        private double writes;
        private double writtenBytes;
        private final SortedMap<Integer, Sum> roundTripNanos = new TreeMap<>();
    }

    /** A sum of round-trip times weighted by requests, so that a busy client counts more than an idle one. */
    private static final class Sum {
        private double nanos;
        private double requests;
    }

    private final IntPredicate isMember;
    private final SortedMap<Integer, Group> groups = new TreeMap<>();
    private long decayedAtNanos;

    ClientOrigins(IntPredicate isMember) {
        this.isMember = isMember;
    }

    /**
     * Adds a client's report of its round-trip times, with the number of its reads and writes since the previous
     * report.
     */
    void add(long now, List<RoundTrip> roundTrips, long reads, long writes, long writtenBytes) {
        SortedMap<Integer, Long> nanos = new TreeMap<>();
        int nearest = -1;
        for (RoundTrip each : roundTrips) {
            if (isMember.test(each.getNodeId()) && each.getMicros() > 0) {
                long micros = Math.min(each.getMicros(), Limits.ROUND_TRIP_MICROS_MAX);
                // A client may know a member by two addresses.
                nanos.merge(each.getNodeId(), micros * NANOS_PER_MICRO, Math::min);
                boolean nearer = nearest < 0 || nanos.get(each.getNodeId()) < nanos.get(nearest);
                nearest = nearer ? each.getNodeId() : nearest;
            }
        }
        decay(now);
        groups.keySet().removeIf(id -> !isMember.test(id));
        if (nearest < 0 || reads + writes + writtenBytes == 0) {
            return;
        }
        Group group = groups.computeIfAbsent(nearest, id -> new Group());
        group.reads += reads;
        group.writes += writes;
        group.writtenBytes += writtenBytes;
        nanos.forEach((id, each) -> {
            Sum sum = group.roundTripNanos.computeIfAbsent(id, node -> new Sum());
            sum.nanos += (double) each * (reads + writes);
            sum.requests += reads + writes;
        });
    }

    private void decay(long now) {
        double factor = Math.exp(-(now - decayedAtNanos) / ClientGroup.DECAY_NANOS);
        double bytesFactor = Math.exp(-(now - decayedAtNanos) / BYTES_DECAY_NANOS);
        decayedAtNanos = now;
        for (Group group : groups.values()) {
            group.reads *= factor;
            group.writes *= factor;
            group.writtenBytes *= bytesFactor;
            for (Sum sum : group.roundTripNanos.values()) {
                sum.nanos *= factor;
                sum.requests *= factor;
            }
        }
    }

    /** Returns the size of the recent writes, by the member that is nearest to their clients. */
    Map<Integer, Long> writtenBytes() {
        Map<Integer, Long> bytes = new TreeMap<>();
        groups.forEach((nearest, group) -> bytes.put(nearest, Math.round(group.writtenBytes)));
        return bytes;
    }

    List<ClientGroup> groups() {
        List<ClientGroup> result = new ArrayList<>();
        groups.forEach((nearest, group) -> {
            SortedMap<Integer, Long> nanos = new TreeMap<>();
            group.roundTripNanos.forEach((id, sum) -> {
                if (sum.requests > 0) {
                    nanos.put(id, Math.round(sum.nanos / sum.requests));
                }
            });
            result.add(new ClientGroup(nearest, group.reads, group.writes, nanos));
        });
        return result;
    }
}
