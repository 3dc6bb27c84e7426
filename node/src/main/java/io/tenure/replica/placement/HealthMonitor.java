package io.tenure.replica.placement;

import io.tenure.cluster.HealthReport;
import io.tenure.cluster.PeerSender;
import io.tenure.cluster.Ping;
import io.tenure.cluster.Pong;
import io.tenure.config.Settings;
import io.tenure.model.status.OwnHealth;
import io.tenure.raft.Configuration;
import io.tenure.raft.PeerMessage;
import io.tenure.raft.Raft;
import io.tenure.stage.LatencyHistogram;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Consumer;

/**
 * Measures this node's links and disk, and exchanges the results with its peers. Confined to the Raft agent's thread.
 */
public final class HealthMonitor {
    private final int self;
    private final boolean byHealth;
    private final PeerPings pings;
    private final Consumer<OwnHealth> publish;
    private final FsyncTimes fsyncs = new FsyncTimes();
    private ClusterHealth health = new ClusterHealth(List.of(), List.of(), Map.of());

    HealthMonitor(Settings settings, PeerSender sender, Consumer<OwnHealth> publish) {
        this.publish = publish;
        self = settings.nodeId();
        byHealth = settings.placement().byHealth();
        pings = new PeerPings(self, sender, byHealth);
    }

    void follow(Configuration members) {
        pings.follow(members.ids());
    }

    /** The round trips that were measured, by peer. Any thread may call it. */
    public SortedMap<Integer, LatencyHistogram> roundTrips() {
        return pings.durations();
    }

    /** The shortest recent round trip to each peer, in a new map. */
    public SortedMap<Integer, Long> ownRoundTripNanos() {
        return pings.ownRoundTripNanos();
    }

    Distances distances() {
        return pings.distances();
    }

    public FsyncTimes fsyncs() {
        return fsyncs;
    }

    public long wakeAtNanos() {
        return pings.wakeAtNanos();
    }

    /** Handles a ping or its response. */
    public void receive(long now, int from, PeerMessage message, Raft raft) {
        pings.beginTurn(now);
        if (message instanceof Ping ping) {
            pings.onPing(from, ping, ownReport(now, raft));
        } else if (message instanceof Pong pong) {
            pings.onPong(now, from, pong);
        }
    }

    /** Sends the pending pings and responses. */
    public void send() {
        pings.send();
    }

    /** Call it once in each turn. Returns whether the core should write something, to measure an idle disk. */
    public boolean turn(long now, Raft raft) {
        if (pings.turn(now)) {
            update(now, raft);
            publish.accept(ownHealth(now));
            boolean isWanted = fsyncs.medianNanos() > FsyncTimes.SLOW_NANOS || (byHealth && health.hasSlowFsyncs());
            if (isWanted && fsyncs.isOutdated(now)) {
                return true;
            }
        }
        return byHealth && fsyncs.isIdle() && fsyncs.isInDoubt();
    }

    /** Returns the health of all members as of now. */
    ClusterHealth update(long now, Raft raft) {
        Map<Integer, HealthReport> reports = pings.reports(now);
        reports.put(self, ownReport(now, raft));
        Configuration members = raft.configuration();
        health = new ClusterHealth(members.voters(), members.idsOf(member -> !member.votes()), reports);
        return health;
    }

    /**
     * Whether health may move leadership. It may not while a voter runs an older version, which reports no health and
     * as leader would hand leadership back to a preferred but unhealthy node.
     */
    boolean decidesPlacement() {
        return byHealth && health.voters().stream().noneMatch(pings::isOld);
    }

    private OwnHealth ownHealth(long now) {
        List<OwnHealth.Link> links = new ArrayList<>();
        pings.links(now).forEach((peer, state) -> {
            LinkLoad load = pings.loadOf(peer);
            links.add(new OwnHealth.Link(peer, state.number(), load.bytesPerSecond(), load.queuedBytes()));
        });
        return new OwnHealth(links, fsyncs.medianNanos(), health.hasSlowDisk(self));
    }

    private HealthReport ownReport(long now, Raft raft) {
        return new HealthReport(pings.links(now), fsyncs.reportedNanos(), raft.couldLead(), pings.explainsDelay(now));
    }
}
