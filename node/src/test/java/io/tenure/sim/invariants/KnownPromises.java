package io.tenure.sim.invariants;

import io.tenure.sim.world.PeerMessages;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks lease promises from the messages alone, independently of node state and restarts. A promise lasts for the
 * requested length of real time from the arrival of the request.
 */
final class KnownPromises {
    private static final double NANOS_PER_MILLI = 1e6;

    private final int nodes;
    private final KnownReleases releases;
    /** By voter and holder: when the promise of each term and epoch ends at the earliest, in real time. */
    private final List<List<Map<Epoch, Double>>> untilReal = new ArrayList<>();
    /**
     * By voter and lease holder: the term, sequence number, arrival time and lease length of the latest lease requests.
     */
    private final Arrived[][] arrived;

    private record Epoch(long term, long epoch) {}

    private static final class Arrived {
        private static final int REMEMBERED = 512;
        /** These arrays are ring buffers, indexed by sequence number. */
        private final long[] term = new long[REMEMBERED];

        private final long[] epoch = new long[REMEMBERED];
        private final long[] seq = new long[REMEMBERED];
        private final long[] time = new long[REMEMBERED];
        private final long[] millis = new long[REMEMBERED];
    }

    KnownPromises(int nodes, KnownReleases releases) {
        this.nodes = nodes;
        this.releases = releases;
        this.arrived = new Arrived[nodes][nodes];
        for (int voter = 0; voter < nodes; voter++) {
            untilReal.add(new ArrayList<>());
            for (int holder = 0; holder < nodes; holder++) {
                untilReal.get(voter).add(new HashMap<>());
                arrived[voter][holder] = new Arrived();
            }
        }
    }

    int nodes() {
        return nodes;
    }

    /** Returns the real time until which the voter's unreleased promises to the holder last. */
    double untilReal(int voter, int holder) {
        Map<Epoch, Double> promised = untilReal.get(voter).get(holder);
        promised.keySet().removeIf(each -> releases.covers(holder, each.term, each.epoch));
        double latest = 0;
        for (double until : promised.values()) {
            latest = Math.max(latest, until);
        }
        return latest;
    }

    /** Records a request for a promise. Only the first arrival of a sequence number counts. */
    void onArrival(int holder, int voter, PeerMessages.LeaseRequest message, long now) {
        Arrived known = arrived[voter][holder];
        int at = slot(message.seq());
        if (message.term() < known.term[at]) {
            return; // A delayed request of an earlier term must not displace one that the voter has yet to answer.
        }
        if (known.seq[at] != message.seq() || known.term[at] != message.term()) {
            known.term[at] = message.term();
            known.seq[at] = message.seq();
            known.epoch[at] = message.epoch();
            known.time[at] = now;
            known.millis[at] = 0;
        }
        // Messages sent at the same time share a sequence number. With strictLease, the first may not request a lease
        // yet.
        known.millis[at] = Math.max(known.millis[at], message.leaseMillis());
    }

    /**
     * Returns the remaining milliseconds of the lease that this reply grants, or 0 if it has expired or is no longer
     * tracked.
     */
    long leftOfAskedMillis(int voter, int holder, PeerMessages.LeaseReply reply, long now) {
        Arrived known = arrived[voter][holder];
        int at = find(known, reply.term(), reply.seq());
        double left = at < 0 ? 0 : known.time[at] + known.millis[at] * NANOS_PER_MILLI - now;
        return left <= 0 ? 0 : (long) Math.ceil(left / NANOS_PER_MILLI);
    }

    /** Records a granted promise, which lasts in real time regardless of the voter's clock. */
    void onReply(int voter, int holder, PeerMessages.LeaseReply reply) {
        Arrived known = arrived[voter][holder];
        int at = find(known, reply.term(), reply.seq());
        if (at < 0) {
            return;
        }
        double until = known.time[at] + known.millis[at] * NANOS_PER_MILLI;
        untilReal.get(voter).get(holder).merge(new Epoch(known.term[at], known.epoch[at]), until, Math::max);
    }

    private static int find(Arrived known, long term, long seq) {
        int at = slot(seq);
        return known.seq[at] == seq && known.term[at] == term ? at : -1;
    }

    private static int slot(long seq) {
        return (int) (seq % Arrived.REMEMBERED);
    }
}
