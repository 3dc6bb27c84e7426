package io.tenure.sim.invariants;

import io.tenure.raft.EntryId;
import io.tenure.raft.Message;
import io.tenure.raft.Role;
import io.tenure.sim.world.Scenario;
import io.tenure.sim.world.SimNode;
import io.tenure.sim.world.Timeline;
import java.util.ArrayList;
import java.util.List;

/** Passes every event of a run to all invariants. */
public final class InvariantChecker {
    private final List<Invariant> invariants = new ArrayList<>();
    private final CommittedLog committed;
    private final MemberInvariants.ChangesAreAskedFor changes;
    private final RaftInvariants.ElectionSafety elections;
    private final LeaderInvariants.LimboGuard limbo;
    private final ClientInvariants.ReadsAreFresh reads;
    private final ClientInvariants.AgeIsTrue ages;
    private final ClientInvariants.SessionsGoForward sessions = new ClientInvariants.SessionsGoForward();
    private final StoreIsReplay state;
    private final RecoveryIsCheap costs;
    private final NoFalseAlarm checks = new NoFalseAlarm();
    private final NothingExpiresEarly expiry;
    private final ResponsesMatchTheLog answers;
    private final EtcdResponsesMatchTheLog etcd;
    private final PortResponsesMatchTheLog ports;
    private final RightsHold rights;
    private final ReleaseOnlyAfterStop released;
    private final LeaseInvariants.LeaseCoversRead covered = new LeaseInvariants.LeaseCoversRead();
    private final EarlyCommitInvariants.OfferIsPublishedFirst offers;
    private final DurableState durable;
    private final List<SimNode> nodes;
    private final KnownReleases releases;
    private final DurabilityInvariants.VoteIsDurable votes;
    private final DurabilityInvariants.StoredIsDurable stored;
    private int compactions;
    private int installs;
    private int leaseReads;
    private int earlyLeaseReads;
    private int holderReads;

    /** Creates the invariants. Those about real time are left out if the clocks of the scenario break their bound. */
    public InvariantChecker(Timeline timeline, List<SimNode> nodes, Scenario scenario) {
        int count = nodes.size();
        int founders = nodes.get(0).roster().nextId();
        committed = new CommittedLog(founders);
        answers = new ResponsesMatchTheLog(committed);
        changes = new MemberInvariants.ChangesAreAskedFor(committed);
        durable = new DurableState(count);
        this.nodes = nodes;
        releases = new KnownReleases(count);
        KnownPromises promises = new KnownPromises(count, releases);
        released = new ReleaseOnlyAfterStop(releases);
        elections = new RaftInvariants.ElectionSafety(count);
        stored = new DurabilityInvariants.StoredIsDurable(count);
        limbo = new LeaderInvariants.LimboGuard(count);
        reads = new ClientInvariants.ReadsAreFresh(timeline, committed);
        ages = new ClientInvariants.AgeIsTrue(reads, scenario.hasTrueAges());
        state = new StoreIsReplay(committed);
        // The order makes a run report the cause of a failure rather than its effect.
        votes = new DurabilityInvariants.VoteIsDurable(durable);
        invariants.addAll(List.of(votes, elections));
        invariants.add(new MemberInvariants.ElectedByQuorum());
        invariants.add(new RaftInvariants.TermAndCommitMonotone(count));
        invariants.add(stored);
        invariants.add(new RaftInvariants.LogMatching());
        invariants.add(new RaftInvariants.OncePerLog(count));
        invariants.add(new RaftInvariants.LeaderAppendOnly(count));
        invariants.add(new MemberInvariants.UsesNewestConfiguration());
        invariants.add(new MemberInvariants.OneChangeAtATime());
        invariants.add(new MemberInvariants.PromotionIsFresh(count));
        invariants.add(new MemberInvariants.LeavingMemberGetsNothing());
        invariants.add(new MemberInvariants.RemovalIsCommitted(committed));
        invariants.add(changes);
        invariants.add(released);
        if (scenario.keepsClockBound()) {
            invariants.add(new LeaseInvariants.PromiseBacksClaim(timeline, promises));
            invariants.add(new LeaseInvariants.VoterReportsPromises(timeline, promises));
            invariants.add(new WaitCovers(timeline, count, releases));
        }
        invariants.add(new DurabilityInvariants.PromiseIsRemembered(timeline, durable, promises));
        invariants.add(limbo);
        if (!scenario.overlapsLeases()) {
            invariants.add(new LeaseInvariants.LeaseDisjointFromCommit(nodes));
        }
        invariants.add(new LeaderInvariants.LeaderStepsDown(count));
        invariants.add(new LeaderInvariants.NewClusterIsWhole(nodes.subList(0, founders), committed));
        invariants.add(new LeaderInvariants.LeaderCommits(nodes));
        invariants.add(new LeaderInvariants.LeaderHasDisk(count));
        invariants.add(new RaftInvariants.StateMachineSafety(count, committed));
        offers = new EarlyCommitInvariants.OfferIsPublishedFirst(committed);
        invariants.add(offers);
        invariants.add(new ReadLeaseInvariants.HolderIsNamed());
        invariants.add(new ReadLeaseInvariants.HolderDelayIsBounded(count));
        invariants.add(new ReadLeaseInvariants.LimboBeforeAcknowledgement());
        if (scenario.keepsClockBound()) {
            invariants.add(new ReadLeaseInvariants.HolderHasAllCommitted(nodes, committed));
            invariants.add(new EarlyCommitInvariants.LeaseRespectsCommits(nodes, committed));
        }
        invariants.add(new DurabilityInvariants.CommittedIsDurable(nodes, stored, committed));
        invariants.add(new RaftInvariants.LeaderCompleteness(count, committed));
        invariants.addAll(List.of(reads, state, answers));
        expiry = new NothingExpiresEarly(timeline, committed, 1 + scenario.clockDriftReal);
        invariants.add(expiry);
        etcd = new EtcdResponsesMatchTheLog(committed, answers, reads, expiry);
        rights = new RightsHold(committed, etcd);
        ports = new PortResponsesMatchTheLog(committed, answers);
        invariants.addAll(List.of(etcd, ports, new NoKeyOutlivesItsLease(committed, etcd), rights));
        costs = new RecoveryIsCheap(nodes);
        invariants.addAll(List.of(new KeptKeysAreQuiet(committed), costs));
        invariants.addAll(List.of(new FormatIsAgreed(count, committed, state), new FoundingIsAgreed()));
    }

    public RecoveryIsCheap costs() {
        return costs;
    }

    public CommittedLog committed() {
        return committed;
    }

    /** Returns how many leaders have been elected. */
    public int leaderships() {
        return elections.leaderships();
    }

    public ClientInvariants.ReadsAreFresh reads() {
        return reads;
    }

    public MemberInvariants.ChangesAreAskedFor changes() {
        return changes;
    }

    public ResponsesMatchTheLog answers() {
        return answers;
    }

    public EarlyCommitInvariants.OfferIsPublishedFirst offers() {
        return offers;
    }

    public PortResponsesMatchTheLog ports() {
        return ports;
    }

    public EtcdResponsesMatchTheLog etcd() {
        return etcd;
    }

    public RightsHold rights() {
        return rights;
    }

    public NoFalseAlarm checks() {
        return checks;
    }

    public NothingExpiresEarly expiry() {
        return expiry;
    }

    /** The run is over. */
    public void ended() {
        nodes.forEach(state::check);
        invariants.forEach(Invariant::atEnd);
    }

    public ClientInvariants.AgeIsTrue ages() {
        return ages;
    }

    public ClientInvariants.SessionsGoForward sessions() {
        return sessions;
    }

    /** A process has recovered. */
    public void started(SimNode node) {
        LogMirror recovered = new LogMirror();
        recovered.update(node.raft.log(), committed, node::logStartOffset);
        node.recoveredSame = node.log.sameUpTo(recovered);
        node.wasCut = node.repairBegun && committed.contradicts(node.log, node.recoveredSame + 1);
        node.repairBegun = false;
        node.log = recovered;
        node.rosters.update(recovered, 1, committed);
        node.base = node.raft.log().base();
        for (Invariant invariant : invariants) {
            invariant.onStart(node);
        }
    }

    /**
     * Records that a node's data directory was lost or replaced. Its old entries count as durable until it has caught
     * up.
     */
    public void onStateLost(SimNode node) {
        long had = stored.forget(node);
        if (node.lostLog == null) {
            node.lostLog = node.log;
            node.lostStored = had;
        }
        node.log = new LogMirror();
        onVotesLost(node);
    }

    /** The node's metadata is lost, its log is not. */
    public void onVotesLost(SimNode node) {
        durable.forget(node);
        votes.onStateLost(node);
        releases.forget(node.id, termReachedByOthers(node));
    }

    private long termReachedByOthers(SimNode node) {
        long reached = -1;
        for (SimNode other : nodes) {
            if (other != node && !committed.roster().hasRemoved(other.id)) {
                long running = other.raft == null ? -1 : other.raft.currentTerm();
                long kept = durable.atLeastTerm(other, running + 1).term();
                reached = Math.max(reached, Math.max(running, kept));
            }
        }
        return reached;
    }

    /** Called before a fault corrupts the node's files. */
    public void beforeCorruption(SimNode node) {
        stored.beforeCorruption(node);
    }

    public void died(SimNode node) {
        for (Invariant invariant : invariants) {
            invariant.onDeath(node);
        }
    }

    /** Called after each turn of a node's Raft agent. */
    public void onTurn(SimNode node) {
        EntryId base = node.raft.log().base();
        if (!base.equals(node.base)) {
            boolean dropped = base.index() <= node.log.lastIndex() && node.log.term(base.index()) == base.term();
            compactions += dropped ? 1 : 0;
            installs += dropped ? 0 : 1;
            node.base = base;
        }
        long firstChanged = node.log.update(node.raft.log(), committed, node::logStartOffset);
        node.rosterBeforeTurn = node.roster();
        node.rosters.update(node.log, firstChanged, committed);
        for (Invariant invariant : invariants) {
            invariant.onTurn(node, firstChanged);
        }
    }

    /** Checks a read that a node has served under its lease. */
    public void leaseRead(SimNode node, String key) {
        if (node.isAlive() && node.raft.role() != Role.LEADER && node.readLease.get() != null) {
            holderReads++;
            return;
        }
        leaseReads++;
        if (node.isAlive()) {
            released.onLeaseRead(node);
            covered.onLeaseRead(node);
        }
        if (node.isAlive() && limbo.onLeaseRead(node, key)) {
            earlyLeaseReads++;
        }
    }

    /** The snapshot stage of a node has had a turn. */
    public void onSnapshotTurn(SimNode node) {
        state.check(node);
    }

    /** Reads that were answered by a lease alone. */
    public int leaseReads() {
        return leaseReads;
    }

    /** Returns how many lease reads preceded their leader's first commit. */
    public int earlyLeaseReads() {
        return earlyLeaseReads;
    }

    /** Reads that a follower answered by its read lease alone. */
    public int holderReads() {
        return holderReads;
    }

    public int compactions() {
        return compactions;
    }

    public int installs() {
        return installs;
    }

    public void leaving(SimNode from, Message message) {
        for (Invariant invariant : invariants) {
            invariant.onLeaving(from, message);
        }
    }

    public void sent(SimNode from, int to, Message message) {
        for (Invariant invariant : invariants) {
            invariant.onSend(from, to, message);
        }
    }

    public void arrived(int from, SimNode to, Message message) {
        for (Invariant invariant : invariants) {
            invariant.onArrival(from, to, message);
        }
    }
}
