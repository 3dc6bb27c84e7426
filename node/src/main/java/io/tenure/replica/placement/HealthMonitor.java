package io.tenure.replica.placement;

import io.tenure.cluster.HealthReport;
import io.tenure.cluster.HealthReport.Majority;
import io.tenure.cluster.PeerSender;
import io.tenure.cluster.Ping;
import io.tenure.cluster.Pong;
import io.tenure.cluster.PortLoad;
import io.tenure.config.ByTiming;
import io.tenure.config.Settings;
import io.tenure.model.status.OwnHealth;
import io.tenure.model.status.PortRequests;
import io.tenure.raft.Configuration;
import io.tenure.raft.Input;
import io.tenure.raft.PeerMessage;
import io.tenure.raft.RaftView;
import io.tenure.raft.Timing;
import io.tenure.raft.TimingInForce;
import io.tenure.stage.LatencyHistogram;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Measures this node's links and disk, and exchanges the results with its peers. Confined to the Raft agent's thread.
 */
public final class HealthMonitor {
    private final int self;
    private final ByTiming<Boolean> placesByHealth;
    private final PeerPings pings;
    private final Consumer<OwnHealth> publish;
    private final FsyncTimes fsyncs;
    private final RecentRequests requests;
    private final SaturatedLeaders saturated = new SaturatedLeaders();
    private boolean byHealth;
    private ClusterHealth health = new ClusterHealth(List.of(), List.of(), Map.of(), 0);

    HealthMonitor(Settings settings, PeerSender sender, PortRequests ports, Consumer<OwnHealth> publish) {
        requests = new RecentRequests(ports);
        this.publish = publish;
        self = settings.nodeId();
        fsyncs = new FsyncTimes(TimeUnit.MILLISECONDS.toNanos(settings.timing().electionTimeoutMaxMillis()));
        placesByHealth = settings.placement().byHealth();
        boolean allowsGeoHeartbeats = settings.profile() == Settings.Profile.AUTO
                || TimeUnit.MILLISECONDS.toNanos(settings.timing().electionTimeoutMinMillis())
                        >= Timing.GEO.electionTimeoutMinNanos();
        pings = new PeerPings(self, sender, allowsGeoHeartbeats);
    }

    /** Call it before the first turn, and when the timing has changed. */
    public void onTiming(TimingInForce inForce) {
        byHealth = placesByHealth.get(inForce.isGeo());
        pings.watchAlways(byHealth);
        fsyncs.onElectionTimeout(inForce.timing().electionTimeoutMaxNanos());
    }

    /** What the core needs to choose its timing. */
    public Input.Measured measured() {
        return pings.measured();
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

    long silenceNanos(long now, int peer) {
        return pings.silenceNanos(now, peer);
    }

    Distances distances() {
        return pings.distances();
    }

    /** The load on the ports of this node, and of each peer that reports it. */
    SortedMap<Integer, PortLoad> portLoads(long now) {
        SortedMap<Integer, PortLoad> loads = pings.loads(now);
        loads.put(self, requests.load(now));
        return loads;
    }

    public FsyncTimes fsyncs() {
        return fsyncs;
    }

    public long wakeAtNanos() {
        return pings.wakeAtNanos();
    }

    /** Records that a message of any kind has arrived, which shows that the link is not down. */
    public void onMessage(long now, int from) {
        pings.beginTurn(now);
        pings.onMessage(now, from);
    }

    /** Handles a ping or its response. */
    public void receive(long now, int from, PeerMessage message, RaftView raft) {
        onMessage(now, from);
        if (message instanceof Ping ping) {
            pings.onPing(from, ping, ownReport(now, raft, health.majorityOf(self)), requests.load(now));
        } else if (message instanceof Pong pong) {
            pings.onPong(now, from, pong);
        } else {
            throw new IllegalArgumentException("unhandled message " + message);
        }
    }

    /** Sends the pending pings and responses. */
    public void send() {
        pings.send();
    }

    /**
     * Call it once in each turn. Returns whether the core should write something, to measure an idle disk.
     *
     * @param mayMove whether leadership may move even without a fault, for which the disks must be known too
     */
    public boolean turn(long now, RaftView raft, boolean mayMove) {
        if (pings.turn(now)) {
            update(now, raft);
            publish.accept(ownHealth(now));
            saturated.observe(now, health, raft.leader());
            boolean isCompared = health.voters().contains(self) && (mayMove || (byHealth && health.hasFaults()));
            boolean isWanted = isCompared || fsyncs.medianNanos() > FsyncTimes.SLOW_NANOS;
            if (isWanted && fsyncs.isOutdated(now)) {
                return true;
            }
        }
        return byHealth && fsyncs.isIdle() && fsyncs.isInDoubt();
    }

    private void update(long now, RaftView raft) {
        Map<Integer, HealthReport> reports = pings.reports(now);
        reports.put(self, ownReport(now, raft, Majority.NONE));
        Configuration members = raft.configuration();
        health = new ClusterHealth(
                members.voters(), members.idsOf(member -> !member.votes()), reports, fsyncs.fastNanosMax());
    }

    /** Compares this leader with the other voters as of now. */
    Rivals rivals(long now, RaftView raft, Map<Integer, Long> writtenBytes) {
        update(now, raft);
        Rivals.Trouble trouble = Rivals.Trouble.NONE;
        if (raft.refusesWrites()) {
            trouble = Rivals.Trouble.FULL;
        } else if (byHealth && saturated.isWorthATry(health, self, writtenBytes)) {
            trouble = Rivals.Trouble.SATURATED;
        }
        return new Rivals(health, self, byHealth, trouble);
    }

    /** Whether the last reports show no reason why this leader should have given way. */
    boolean isFaultless(int leader) {
        return health.majorityOf(leader) != Majority.NONE
                && health.voters().stream()
                        .noneMatch(voter -> health.compare(voter, leader).isBetter());
    }

    private OwnHealth ownHealth(long now) {
        List<OwnHealth.Link> links = new ArrayList<>();
        pings.links(now).forEach((peer, state) -> {
            LinkLoad load = pings.loadOf(peer);
            links.add(new OwnHealth.Link(peer, state.number(), load.bytesPerSecond(), load.queuedBytes()));
        });
        return new OwnHealth(links, fsyncs.medianNanos(), health.hasSlowDisk(self));
    }

    private HealthReport ownReport(long now, RaftView raft, Majority majority) {
        return new HealthReport(
                pings.links(now),
                pings.lossyPeers(),
                fsyncs.reportedNanos(now),
                raft.couldLead(),
                pings.explainsDelay(now),
                majority);
    }
}
