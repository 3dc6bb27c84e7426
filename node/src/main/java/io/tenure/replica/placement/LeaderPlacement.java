package io.tenure.replica.placement;

import io.tenure.cluster.PeerSender;
import io.tenure.config.Settings;
import io.tenure.config.SettingsPlacement;
import io.tenure.model.status.Placement;
import io.tenure.model.status.Placement.Outlook;
import io.tenure.model.status.PlacementState;
import io.tenure.raft.Configuration;
import io.tenure.raft.Input;
import io.tenure.raft.Member;
import io.tenure.raft.PeerMessage;
import io.tenure.raft.Raft;
import io.tenure.raft.Role;
import io.tenure.raft.Successor;
import io.tenure.replica.placement.LeaderChoice.Candidate;
import io.tenure.stage.LatencyHistogram;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves leadership automatically. The leader checks its followers once per election timeout, and starts an ordinary
 * transfer when {@link LeaderChoice} picks one. It needs no timer, because every heartbeat causes a turn. Confined to
 * the Raft agent's thread.
 */
public final class LeaderPlacement {
    private static final Logger LOGGER = LoggerFactory.getLogger(LeaderPlacement.class);

    /** The fewest recent requests that locate the clients well enough to choose a leader by latency. */
    private static final int REQUESTS_MIN = 100;

    private final SettingsPlacement wanted;
    private final Map<Integer, Integer> ranks = new HashMap<>();
    private final boolean byLatency;
    private final boolean earlyCommit;
    private final PlacementState published;
    private final LeaderChoice choice;
    private final PeerRoundTrips roundTrips;
    private final LeadershipLog leadership = new LeadershipLog();
    /** The members that could lead, which excludes learners. */
    private List<Member> members = List.of();

    private List<Integer> ids = List.of();
    private boolean leads;
    /** The time of the last evaluation of the candidates, or the start of this leadership. */
    private long evaluatedAtNanos;
    /** The commit index at the last evaluation. A follower that has reached it counts as caught up. */
    private long evaluatedCommitIndex;
    /** The target of the transfer in progress, or {@link LeaderChoice#NOBODY}. */
    private int successor = LeaderChoice.NOBODY;

    public LeaderPlacement(Settings settings, PlacementState published) {
        this.wanted = settings.placement();
        this.byLatency = wanted.byLatency();
        this.earlyCommit = settings.earlyCommit();
        this.published = published;
        this.choice = new LeaderChoice(TimeUnit.MILLISECONDS.toNanos(wanted.settleMillis()), ranks);
        this.roundTrips = new PeerRoundTrips(settings.nodeId(), ids);
    }

    /** Takes the regions and priorities from this configuration. */
    public void follow(Configuration configuration) {
        members = configuration.members().stream().filter(Member::votes).toList();
        ids = configuration.voters();
        ranks.clear();
        members.forEach(member -> ranks.put(member.id(), wanted.rank(member.region(), member.priority())));
        roundTrips.follow(configuration.ids());
    }

    /** The round trips that were measured, by peer. Any thread may call it. */
    public SortedMap<Integer, LatencyHistogram> roundTrips() {
        return roundTrips.durations();
    }

    /** The shortest recent round trip to each peer, in a new map. */
    public SortedMap<Integer, Long> ownRoundTripNanos() {
        return roundTrips.own();
    }

    Distances distances() {
        return roundTrips.distances();
    }

    /** Handles a ping or its response. */
    public void receive(long now, int from, PeerMessage message) {
        roundTrips.receive(now, from, message);
    }

    /** Sends the pending pings and responses. */
    public void send(PeerSender sender) {
        roundTrips.send(sender);
    }

    /** Call it once in each turn. Returns the transfer that the core should start, or null. */
    public Input.Transfer turn(long now, Raft raft) {
        roundTrips.turn(now);
        if (ids.size() > 1) {
            leadership.turn(now, raft);
        }
        if (raft.leader() != Raft.NO_LEADER) {
            choice.onLeader(now, raft.leader(), raft.currentTerm());
        }
        if (raft.role() != Role.LEADER) {
            if (leads) {
                published.placement().set(null);
                leads = false;
                successor = LeaderChoice.NOBODY;
            }
            return null;
        }
        if (!leads) {
            // The first evaluation waits for an election timeout, so that a new leader serves its clients first.
            leads = true;
            // Discard the client locations from an earlier leadership, which may be outdated.
            published.clients().set(List.of());
            evaluatedAtNanos = now;
            evaluatedCommitIndex = Long.MAX_VALUE;
        }
        if (raft.holdsRequests() || raft.configuration().isJoint()) {
            return null;
        }
        if (successor != LeaderChoice.NOBODY) {
            choice.onFailure(successor);
            LOGGER.info(
                    "node {} did not take over leadership: the next attempt comes once it has been healthy for {} ms",
                    successor,
                    choice.settleMillis(successor));
            successor = LeaderChoice.NOBODY;
        }
        if (now - evaluatedAtNanos < raft.timing().electionTimeoutMinNanos()) {
            return null;
        }
        successor = evaluate(now, raft);
        return successor == LeaderChoice.NOBODY ? null : new Input.Transfer(Input.NO_TICKET, successor, Long.MAX_VALUE);
    }

    private int evaluate(long now, Raft raft) {
        SortedMap<Integer, Boolean> fit = new TreeMap<>();
        for (Successor each : raft.successors()) {
            fit.put(each.node(), each.isFit() && each.matchIndex() >= evaluatedCommitIndex);
        }
        fit.put(raft.leader(), true);
        evaluatedAtNanos = now;
        evaluatedCommitIndex = raft.commitIndex();

        Distances distances = roundTrips.distances();
        WaitForecast forecast = new WaitForecast(
                ids,
                Layout.holdersOfAllKeys(raft.configuration()),
                distances,
                published.clients().get(),
                earlyCommit);
        boolean usesLatency = byLatency && forecast.reads() + forecast.writes() >= REQUESTS_MIN;
        List<Outlook> outlooks = new ArrayList<>();
        List<Candidate> others = new ArrayList<>();
        Candidate present = null;
        for (Member member : members) {
            int id = member.id();
            Placement.Waits waits = forecast.of(id);
            outlooks.add(new Outlook(
                    id,
                    member.region().isEmpty() ? null : member.region(),
                    ranks.get(id),
                    fit.get(id),
                    waits,
                    forecast.ofReadLease(raft.leader(), id)));
            double waitNanos = usesLatency && waits != null ? forecast.meanNanos(waits) : Double.NaN;
            Candidate candidate = new Candidate(id, fit.get(id), waitNanos);
            if (id == raft.leader()) {
                present = candidate;
            } else {
                others.add(candidate);
            }
        }
        published
                .placement()
                .set(new Placement(
                        outlooks,
                        Math.round(forecast.reads()),
                        Math.round(forecast.writes()),
                        earlyCommit,
                        LayoutForecasts.of(raft.configuration(), distances, raft.leader(), earlyCommit)));
        int chosen = choice.choose(now, present, others);
        if (chosen != LeaderChoice.NOBODY) {
            LOGGER.info(
                    "transferring leadership to node {}: it is preferred or closer"
                            + " to the clients, and has been healthy for {} ms",
                    chosen,
                    choice.settleMillis(chosen));
        }
        return chosen;
    }
}
