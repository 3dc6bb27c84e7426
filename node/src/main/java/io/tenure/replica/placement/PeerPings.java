package io.tenure.replica.placement;

import io.tenure.cluster.HealthReport;
import io.tenure.cluster.PeerSender;
import io.tenure.cluster.Ping;
import io.tenure.cluster.Pong;
import io.tenure.cluster.PortLoad;
import io.tenure.protocol.LinkState;
import io.tenure.raft.Input;
import io.tenure.raft.PeerMessage;
import io.tenure.stage.LatencyHistogram;
import io.tenure.stage.Stage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Pings each peer, and collects what the peers have measured themselves from their responses. Their health reports
 * expire. Their round trips do not, because a node that restarts is as far away as before. Confined to the Raft agent's
 * thread.
 */
final class PeerPings {
    /** The longest interval between turns while this node checks for pauses of its own process, such as GC. */
    private static final long WATCH_NANOS = 50_000_000;
    /** A turn that is overdue by this much was delayed by a pause. */
    private static final long PAUSE_NANOS = 50_000_000;
    /** The pings that arrived during a pause are answered within this time after it. */
    private static final long AFTER_PAUSE_NANOS = 200_000_000;

    private record Received(long nanos, Pong pong) {}

    private record Outgoing(int to, PeerMessage message) {}

    private final int self;
    private final PeerSender sender;
    private final boolean allowsGeoHeartbeats;
    private final SortedMap<Integer, LinkProbe> probes = new TreeMap<>();
    private final SortedMap<Integer, Received> newest = new TreeMap<>();
    private final SortedMap<Integer, LatencyHistogram> durations = new ConcurrentSkipListMap<>();
    private final List<Outgoing> outgoing = new ArrayList<>();
    private List<Integer> peers = List.of();
    private boolean watchesAlways;
    private boolean hasChanged;
    private long excusedUntilNanos = Long.MIN_VALUE;
    private long wakeAtNanos = Stage.NEVER;

    PeerPings(int self, PeerSender sender, boolean allowsGeoHeartbeats) {
        this.allowsGeoHeartbeats = allowsGeoHeartbeats;
        this.self = self;
        this.sender = sender;
    }

    /** Sets whether this node watches for its own pauses even while it awaits no pong. */
    void watchAlways(boolean isOn) {
        watchesAlways = isOn;
    }

    /** Pings these members from the next turn on. */
    void follow(List<Integer> members) {
        peers = members.stream().filter(each -> each != self).toList();
        peers.forEach(peer -> durations.putIfAbsent(peer, new LatencyHistogram()));
        Stream.of(probes, newest, durations).forEach(byPeer -> byPeer.keySet().retainAll(peers));
        hasChanged = true;
    }

    /** The histograms of all measured round trips, by peer. Any thread may read them. */
    SortedMap<Integer, LatencyHistogram> durations() {
        return durations;
    }

    long wakeAtNanos() {
        return wakeAtNanos;
    }

    void onMessage(long now, int from) {
        LinkProbe probe = probes.get(from);
        if (probe != null) {
            probe.onMessage(now);
        }
    }

    long silenceNanos(long now, int peer) {
        LinkProbe probe = probes.get(peer);
        return probe == null ? 0 : probe.silenceNanos(now);
    }

    void onPing(int from, Ping ping, HealthReport own, PortLoad load) {
        List<Pong.RoundTrip> roundTrips = new ArrayList<>();
        ownRoundTripNanos().forEach((peer, nanos) -> roundTrips.add(new Pong.RoundTrip(peer, nanos)));
        outgoing.add(new Outgoing(from, new Pong(ping.number(), roundTrips, own, load, allowsGeoHeartbeats)));
    }

    void onPong(long now, int from, Pong pong) {
        LinkProbe probe = probes.get(from);
        if (probe == null) {
            return;
        }
        boolean isExcused = explainsDelay(now) || pong.health().explainsDelay();
        long nanos = probe.onPong(now, pong.number(), isExcused);
        if (nanos != Distances.UNKNOWN) {
            probes.values().forEach(probe::compareWith);
            durations.get(from).add(nanos);
            newest.put(from, new Received(now, pong));
            hasChanged = true;
        }
    }

    /** Whether this node has just paused, or has a saturated link, which may share a bottleneck with the others. */
    boolean explainsDelay(long now) {
        return now < excusedUntilNanos
                || probes.values().stream().anyMatch(probe -> probe.load().isSaturated());
    }

    /** Notices a pause of this node. Call it before anything else in a turn; further calls do no harm. */
    void beginTurn(long now) {
        if (now >= wakeAtNanos && now - wakeAtNanos > PAUSE_NANOS) {
            probes.values().forEach(probe -> probe.onPause(now, now - wakeAtNanos));
            wakeAtNanos = now;
            excusedUntilNanos = now + AFTER_PAUSE_NANOS;
        }
    }

    /** Prepares the pings that are due. Returns whether any measurement may have changed. */
    boolean turn(long now) {
        if (!hasChanged && now < wakeAtNanos) {
            return false;
        }
        beginTurn(now);
        boolean hasNews = hasChanged;
        hasChanged = false;
        wakeAtNanos = Stage.NEVER;
        for (int peer : peers) {
            LinkProbe probe = probes.computeIfAbsent(peer, id -> newProbe(now, id));
            if (now - probe.pingDueNanos() >= 0) {
                outgoing.add(new Outgoing(peer, probe.ping(now)));
                hasNews = true;
            }
            wakeAtNanos = Math.min(wakeAtNanos, probe.pingDueNanos());
            if (watchesAlways || probe.awaitsPong(now)) {
                wakeAtNanos = Math.min(wakeAtNanos, now + WATCH_NANOS);
            }
        }
        return hasNews;
    }

    private LinkProbe newProbe(long now, int peer) {
        return new LinkProbe(now, new LinkLoad(now, () -> sender.bytesCarried(peer), () -> sender.bytesQueued(peer)));
    }

    /** Sends the pending pings and responses. Lost ones are not retried. */
    void send() {
        for (int i = 0; i < outgoing.size(); i++) {
            sender.send(outgoing.get(i).to(), outgoing.get(i).message());
        }
        outgoing.clear();
    }

    /** The states of this node's links, in a new map. */
    SortedMap<Integer, LinkState> links(long now) {
        SortedMap<Integer, LinkState> links = new TreeMap<>();
        probes.forEach((peer, probe) -> links.computeIfAbsent(peer, id -> probe.state(now)));
        return links;
    }

    Set<Integer> lossyPeers() {
        return probes.keySet().stream()
                .filter(peer -> probes.get(peer).isLossy())
                .collect(Collectors.toUnmodifiableSet());
    }

    LinkLoad loadOf(int peer) {
        return probes.get(peer).load();
    }

    /** The peers' reports that have not expired, in a new map. */
    Map<Integer, HealthReport> reports(long now) {
        Map<Integer, HealthReport> reports = new TreeMap<>();
        newest.forEach((peer, received) -> {
            if (now - received.nanos() <= LinkProbe.SILENCE_NANOS_MAX) {
                reports.put(peer, received.pong().health());
            }
        });
        return reports;
    }

    /** The loads that the peers have recently reported, in a new map. A node of version 0.11.0 reports none. */
    SortedMap<Integer, PortLoad> loads(long now) {
        SortedMap<Integer, PortLoad> loads = new TreeMap<>();
        newest.forEach((peer, received) -> {
            if (now - received.nanos() <= LinkProbe.SILENCE_NANOS_MAX
                    && received.pong().load() != null) {
                loads.put(peer, received.pong().load());
            }
        });
        return loads;
    }

    /** Combines this node's measurements with those that its peers have reported. */
    Distances distances() {
        SortedMap<Integer, SortedMap<Integer, Long>> all = new TreeMap<>();
        newest.forEach((peer, received) -> {
            SortedMap<Integer, Long> roundTrips = new TreeMap<>();
            received.pong().roundTrips().forEach(each -> roundTrips.put(each.peer(), each.nanos()));
            all.put(peer, roundTrips);
        });
        all.put(self, ownRoundTripNanos());
        return new Distances(all);
    }

    Input.Measured measured() {
        Map<Integer, Input.Measured.Peer> measured = new TreeMap<>();
        newest.forEach((peer, received) -> {
            LinkProbe probe = probes.get(peer);
            boolean allows = received.pong().allowsGeoHeartbeats();
            measured.put(peer, new Input.Measured.Peer(probe.distanceNanos(), probe.pongs(), allows));
        });
        return new Input.Measured(measured);
    }

    SortedMap<Integer, Long> ownRoundTripNanos() {
        SortedMap<Integer, Long> own = new TreeMap<>();
        probes.forEach((peer, probe) -> own.put(peer, probe.distanceNanos()));
        own.values().removeIf(nanos -> nanos == Distances.UNKNOWN);
        return own;
    }
}
