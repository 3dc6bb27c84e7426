package io.tenure.replica.placement;

import io.tenure.cluster.PeerSender;
import io.tenure.cluster.PortLoad;
import io.tenure.config.ByTiming;
import io.tenure.config.Settings;
import io.tenure.config.SettingsPlacement;
import io.tenure.model.status.Placement;
import io.tenure.model.status.Placement.Outlook;
import io.tenure.model.status.PlacementState;
import io.tenure.protocol.proto.TermRecord.End;
import io.tenure.raft.Configuration;
import io.tenure.raft.Input;
import io.tenure.raft.Member;
import io.tenure.raft.Raft;
import io.tenure.raft.RaftView;
import io.tenure.raft.Role;
import io.tenure.raft.Successor;
import io.tenure.raft.TransferCause;
import io.tenure.replica.placement.LeaderChoice.Candidate;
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
 * Moves leadership automatically. The leader starts an ordinary transfer when {@link HealthChoice} or, failing that,
 * {@link LeaderChoice} picks a follower. It needs no timer, because every heartbeat causes a turn. Confined to the Raft
 * agent's thread.
 */
public final class LeaderPlacement {
    private static final Logger LOGGER = LoggerFactory.getLogger(LeaderPlacement.class);

    private static final long COMPARE_EVERY_NANOS = 100_000_000;

    /**
     * What the core should do to move leadership, and why.
     *
     * @param unreached the members that only the successor reaches
     */
    public record Move(Input input, End cause, List<Integer> unreached) {}

    private final SettingsPlacement wanted;
    private final Map<Integer, Integer> ranks = new HashMap<>();
    private final ByTiming<Boolean> commitsEarly;
    private final boolean quorumReads;
    private final PlacementState published;
    private final LeaderChoice choice;
    private final LeaderHold hold;
    private final HealthMonitor monitor;
    private final LeadershipLog leadership = new LeadershipLog();
    /** The members that could lead, which excludes learners. */
    private List<Member> members = List.of();

    private List<Integer> ids = List.of();
    private int topRank;
    private boolean leads;
    private boolean hasLoggedRefusal;
    /** The time of the last evaluation of the candidates, or the start of this leadership. */
    private long evaluatedAtNanos;
    /** The commit index at the last evaluation. A follower that has reached it counts as caught up. */
    private long evaluatedCommitIndex;
    /** The target of the transfer in progress, or {@link LeaderChoice#NOBODY}. */
    private int successor = LeaderChoice.NOBODY;

    private HealthChoice healthChoice;
    private long comparedAtNanos;

    public LeaderPlacement(Settings settings, PlacementState published, PeerSender sender) {
        this.wanted = settings.placement();
        this.commitsEarly = settings.earlyCommit();
        this.quorumReads = settings.quorumReads();
        this.published = published;
        this.choice = new LeaderChoice(TimeUnit.MILLISECONDS.toNanos(wanted.settleMillis()), ranks);
        this.hold = new LeaderHold(settings.nodeId());
        this.monitor = new HealthMonitor(settings, sender, published.ports(), published.health()::set);
    }

    /** Takes the regions and priorities from this configuration. */
    public void follow(Configuration configuration) {
        members = configuration.members().stream().filter(Member::votes).toList();
        ids = configuration.voters();
        ranks.clear();
        members.forEach(member -> ranks.put(member.id(), wanted.rank(member.region(), member.priority())));
        topRank = ranks.values().stream().reduce(Integer.MIN_VALUE, Math::max);
        monitor.follow(configuration);
    }

    public HealthMonitor monitor() {
        return monitor;
    }

    /** Whether priority or latency may move leadership away from the present leader. */
    public boolean mayMove(RaftView raft) {
        return (usesLatency(raft) && ids.size() > 1) || ranks.getOrDefault(raft.leader(), topRank) < topRank;
    }

    private boolean usesLatency(RaftView raft) {
        return wanted.movesByLatency(raft.hasGeoTiming());
    }

    /** Call it after the core has processed each input. */
    public void onStep(long now, Input input, RaftView raft) {
        hold.onStep(now, input, raft.currentTerm());
    }

    private long holdNanos(long now, RaftView raft) {
        return wanted.holdsLeader() ? hold.leftNanos(now, raft.currentTerm()) : 0;
    }

    /**
     * Decides whether to move leadership, and returns null if not. Call it once in each turn.
     *
     * @param isTransfer whether a change of leader in this turn is due to a transfer
     */
    public Move turn(long now, RaftView raft, boolean isTransfer) {
        if (ids.size() > 1) {
            leadership.turn(now, raft);
        }
        if (raft.leader() != Raft.NO_LEADER) {
            choice.onLeader(now, raft.leader(), raft.currentTerm(), isTransfer ? monitor::isFaultless : last -> false);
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
            hasLoggedRefusal = false;
            // Discard the client locations from an earlier leadership, which may be outdated.
            published.clients().set(List.of());
            published.writtenBytes().set(Map.of());
            evaluatedAtNanos = now;
            evaluatedCommitIndex = Long.MAX_VALUE;
            comparedAtNanos = now;
            healthChoice = new HealthChoice(now, choice);
            if (usesLatency(raft) && holdNanos(now, raft) > 0) {
                LOGGER.info(
                        "latency will not move leadership from this node for {} minutes",
                        Math.ceilDiv(holdNanos(now, raft), TimeUnit.MINUTES.toNanos(1)));
            }
        }
        if (raft.configuration().isJoint()) {
            healthChoice.pause();
            return null;
        }
        return raft.holdsRequests() ? null : choose(now, raft);
    }

    private Move choose(long now, RaftView raft) {
        if (successor != LeaderChoice.NOBODY) {
            healthChoice.onFailedTransfer(now, successor);
            LOGGER.info("node {} did not take over leadership", successor);
            successor = LeaderChoice.NOBODY;
        }
        if (mayMove(raft)) {
            distrustSilentVoters(now, raft);
        }
        boolean isEvaluationDue = now - evaluatedAtNanos >= raft.timing().electionTimeoutMinNanos();
        if (!isEvaluationDue
                && !(wanted.byHealth().get(raft.hasGeoTiming()) && now - comparedAtNanos >= COMPARE_EVERY_NANOS)) {
            return null;
        }
        comparedAtNanos = now;
        Rivals rivals = monitor.rivals(now, raft, published.writtenBytes().get());
        Move move = chooseByHealth(now, raft, rivals);
        if (move != null || !isEvaluationDue) {
            return move;
        }
        return chooseByRankOrLatency(now, raft, rivals);
    }

    /** A pause that is too short to make a follower unfit would still cost it the leadership. */
    private void distrustSilentVoters(long now, RaftView raft) {
        for (int voter : ids) {
            if (monitor.silenceNanos(now, voter) > raft.leaderSilenceNanosMax()) {
                choice.restartSettleTime(voter);
            }
        }
    }

    /** Whether a preferred voter can be elected quickly. The first refusal of each leadership is logged. */
    private boolean mayTakeOver(int voter, Rivals rivals) {
        boolean isAllowed = rivals.mayTakeOver(voter);
        if (!isAllowed && !hasLoggedRefusal) {
            hasLoggedRefusal = true;
            LOGGER.info(
                    "node {} is preferred as the leader, but waits until it reaches a majority whose fsyncs take at most {} ms",
                    voter,
                    TimeUnit.NANOSECONDS.toMillis(rivals.health().fastFsyncNanosMax()));
        }
        return isAllowed;
    }

    private Input transfer(TransferCause cause) {
        return new Input.Transfer(Input.NO_TICKET, successor, Long.MAX_VALUE, cause);
    }

    private Move chooseByHealth(long now, RaftView raft, Rivals rivals) {
        ClusterHealth health = rivals.health();
        if (!health.voters().equals(ids)) {
            healthChoice.pause();
            return null;
        }
        int chosen =
                healthChoice.choose(now, rivals, voter -> fitFollowers(raft).get(voter));
        if (chosen == LeaderChoice.NOBODY) {
            return null;
        }
        End cause = switch (rivals.trouble()) {
            case FULL -> End.END_FULL_DISK;
            case SATURATED -> End.END_SATURATED_LINKS;
            case NONE -> health.hasSlowDisk(raft.leader()) ? End.END_SLOW_DISK : End.END_BAD_LINKS;
        };
        String fault = switch (cause) {
            case END_FULL_DISK -> "this node or the voters that it reaches are full";
            case END_SATURATED_LINKS -> "this node's links cannot carry the writes";
            case END_SLOW_DISK -> "this node's disk is slow";
            default -> "this node's links lose or delay packets";
        };
        if (chosen == HealthChoice.RESIGN) {
            LOGGER.warn("stepping down as leader: {}, and no leadership transfer has succeeded", fault);
            return new Move(new Input.StepAside(), cause, List.of());
        }
        successor = chosen;
        if (rivals.standing(chosen) != ClusterHealth.Standing.REACHES_MORE) {
            LOGGER.warn("transferring leadership to node {}: {}", chosen, fault);
            // A lossy link soon looks good again, and latency would then undo the move.
            TransferCause chooser = cause == End.END_BAD_LINKS ? TransferCause.LATENCY : TransferCause.OTHER;
            return new Move(transfer(chooser), cause, List.of());
        }
        List<Integer> unreached = health.reachedOnlyBy(chosen, raft.leader());
        LOGGER.warn(
                "transferring leadership to node {}: this node's links to members {} are cut or flapping",
                chosen,
                unreached);
        return new Move(transfer(TransferCause.OTHER), End.END_CUT_LINK, unreached);
    }

    /** Whether each other voter could take over now. */
    private SortedMap<Integer, Boolean> fitFollowers(RaftView raft) {
        SortedMap<Integer, Boolean> fit = new TreeMap<>();
        for (Successor each : raft.successors()) {
            fit.put(each.node(), each.isFit() && each.matchIndex() >= evaluatedCommitIndex);
        }
        return fit;
    }

    private Move chooseByRankOrLatency(long now, RaftView raft, Rivals rivals) {
        SortedMap<Integer, Candidate> candidates = evaluate(now, raft);
        Candidate present = candidates.remove(raft.leader());
        // No candidate is faster than a leader whose latency is unknown.
        Candidate compared = holdNanos(now, raft) > 0 ? new Candidate(present.node(), true, Double.NaN) : present;
        successor = choice.choose(now, compared, List.copyOf(candidates.values()), voter -> mayTakeOver(voter, rivals));
        if (successor == LeaderChoice.NOBODY) {
            return null;
        }
        if (ranks.get(successor) > ranks.get(present.node())) {
            LOGGER.info(
                    "transferring leadership to node {}: the settings prefer it, and it has been healthy for {} ms",
                    successor,
                    choice.settleMillis(successor));
            return new Move(transfer(TransferCause.OTHER), End.END_PLACEMENT, List.of());
        }
        LOGGER.info(
                "transferring leadership to node {}: requests would spend {} ms on the network on average, instead of {} ms",
                successor,
                TimeUnit.NANOSECONDS.toMillis((long) candidates.get(successor).waitNanos()),
                TimeUnit.NANOSECONDS.toMillis((long) present.waitNanos()));
        return new Move(transfer(TransferCause.LATENCY), End.END_LATENCY, List.of());
    }

    /** Publishes the forecast, and returns each voter as a candidate. */
    private SortedMap<Integer, Candidate> evaluate(long now, RaftView raft) {
        SortedMap<Integer, Boolean> fit = fitFollowers(raft);
        fit.put(raft.leader(), true);
        evaluatedAtNanos = now;
        evaluatedCommitIndex = raft.commitIndex();

        boolean earlyCommit = commitsEarly.get(raft.hasGeoTiming());
        Distances distances = monitor.distances();
        SortedMap<Integer, PortLoad> ports = monitor.portLoads(now);
        WaitForecast forecast = new WaitForecast(
                ids,
                Layout.holdersOfAllKeys(raft.configuration()),
                distances,
                published.clients().get(),
                ports,
                earlyCommit,
                quorumReads);
        List<Outlook> outlooks = new ArrayList<>();
        SortedMap<Integer, Candidate> candidates = new TreeMap<>();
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
            // A node that reports no load runs version 0.11.0, which would neither keep a hold nor move on.
            boolean counts = usesLatency(raft) && waits != null && ports.containsKey(id);
            candidates.put(id, new Candidate(id, fit.get(id), counts ? forecast.meanNanos(waits) : Double.NaN));
        }
        published
                .placement()
                .set(new Placement(
                        outlooks,
                        Math.round(forecast.reads()),
                        Math.round(forecast.writes()),
                        earlyCommit,
                        LayoutForecasts.of(raft.configuration(), distances, raft.leader(), earlyCommit, quorumReads)));
        return candidates;
    }
}
