package io.tenure.replica.placement;

import io.tenure.cluster.PeerSender;
import io.tenure.cluster.Ping;
import io.tenure.cluster.Pong;
import io.tenure.raft.PeerMessage;
import io.tenure.stage.LatencyHistogram;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/**
 * Measures the round trips between members. This node pings each peer periodically, and the responses carry the peers'
 * own measurements. Values never expire, because a node that restarts is as far away as before. Confined to the Raft
 * agent's thread.
 */
final class PeerRoundTrips {
    static final long EVERY_NANOS = 2_000_000_000L;

    /** The number of recent pings whose minimum is the round-trip time. Load delays responses without changing the network distance. */
    private static final int SAMPLES_MAX = 9;

    private final int self;
    private List<Integer> peers;
    private final SortedMap<Integer, List<Long>> samples = new TreeMap<>();
    private final SortedMap<Integer, SortedMap<Integer, Long>> reportedByPeer = new TreeMap<>();
    private final SortedMap<Integer, LatencyHistogram> durations = new ConcurrentSkipListMap<>();
    private final List<Integer> pongTargets = new ArrayList<>();
    private final List<Long> pongNumbers = new ArrayList<>();
    private long number = Ping.NUMBER_MIN;
    private boolean pinged;
    private long pingedNanos;
    private boolean pingDue;

    PeerRoundTrips(int self, List<Integer> members) {
        this.self = self;
        follow(members);
    }

    /** Measures the round trips to these members from now on. */
    void follow(List<Integer> members) {
        peers = members.stream().filter(each -> each != self).toList();
        peers.forEach(peer -> durations.putIfAbsent(peer, new LatencyHistogram()));
        Stream.of(samples, reportedByPeer, durations)
                .forEach(byPeer -> byPeer.keySet().retainAll(peers));
    }

    /** The histograms of all measured round trips, by peer. Any thread may read them. */
    SortedMap<Integer, LatencyHistogram> durations() {
        return durations;
    }

    void receive(long now, int from, PeerMessage message) {
        if (message instanceof Ping ping) {
            pongTargets.add(from);
            pongNumbers.add(ping.number());
        } else if (message instanceof Pong pong && peers.contains(from)) {
            onPong(now, from, pong);
        }
    }

    private void onPong(long now, int from, Pong pong) {
        SortedMap<Integer, Long> roundTrips = new TreeMap<>();
        pong.roundTrips().forEach(each -> roundTrips.put(each.peer(), each.nanos()));
        reportedByPeer.put(from, roundTrips);
        if (pong.number() == number) {
            List<Long> newest = samples.computeIfAbsent(from, peer -> new ArrayList<>());
            newest.add(now - pingedNanos);
            durations.get(from).add(now - pingedNanos);
            if (newest.size() > SAMPLES_MAX) {
                newest.remove(0);
            }
        }
    }

    void turn(long now) {
        if (!pinged || now - pingedNanos >= EVERY_NANOS) {
            pinged = true;
            pingedNanos = now;
            pingDue = true;
            number++;
        }
    }

    /** Sends the pending pings and responses. Lost ones are not retried. */
    void send(PeerSender sender) {
        for (int i = 0; i < pongTargets.size(); i++) {
            sender.send(pongTargets.get(i), new Pong(pongNumbers.get(i), measured()));
        }
        pongTargets.clear();
        pongNumbers.clear();
        if (pingDue) {
            pingDue = false;
            peers.forEach(peer -> sender.send(peer, new Ping(number)));
        }
    }

    private List<Pong.RoundTrip> measured() {
        List<Pong.RoundTrip> measured = new ArrayList<>();
        samples.forEach((peer, newest) -> measured.add(new Pong.RoundTrip(peer, Collections.min(newest))));
        return measured;
    }

    /** Combines this node's measurements with those that its peers have reported. */
    Distances distances() {
        SortedMap<Integer, SortedMap<Integer, Long>> all = new TreeMap<>(reportedByPeer);
        all.put(self, own());
        return new Distances(all);
    }

    SortedMap<Integer, Long> own() {
        SortedMap<Integer, Long> own = new TreeMap<>();
        samples.forEach((peer, newest) -> own.put(peer, Collections.min(newest)));
        return own;
    }
}
