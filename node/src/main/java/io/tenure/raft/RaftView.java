package io.tenure.raft;

import io.tenure.raft.lease.Lease;
import io.tenure.raft.lease.OfferedKeys;
import io.tenure.raft.lease.ReadGrants;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Everything that callers may read of a {@link Raft}. It always shows the current state, and none of its methods is an
 * input. Only the thread that steps the core may use it.
 */
public final class RaftView {
    private final NodeState node;
    private final Voter voter;
    private final LeadershipTransfer leadershipTransfer;
    private final FollowerReads reads;
    private final Supplier<RoleState> role;
    private final Supplier<Rejoining> rejoining;
    private final BooleanSupplier mayCampaign;

    RaftView(
            NodeState node,
            Voter voter,
            LeadershipTransfer leadershipTransfer,
            FollowerReads reads,
            Supplier<RoleState> role,
            Supplier<Rejoining> rejoining,
            BooleanSupplier mayCampaign) {
        this.node = node;
        this.voter = voter;
        this.leadershipTransfer = leadershipTransfer;
        this.reads = reads;
        this.role = role;
        this.rejoining = rejoining;
        this.mayCampaign = mayCampaign;
    }

    // The state of the Raft paper.

    public Role role() {
        return role.get().role();
    }

    public long currentTerm() {
        return node.term();
    }

    /** Candidate voted for in this term, {@link HardState#NO_VOTE} or {@link HardState#FORGOTTEN_VOTE}. */
    public int votedFor() {
        return node.votedFor();
    }

    /** Leader of this term as far as known, or {@link Raft#NO_LEADER}. */
    public int leader() {
        return node.leader;
    }

    public long commitIndex() {
        return node.commitIndex();
    }

    /** Returns the log. The caller must not change it. */
    public RaftLog log() {
        return node.log;
    }

    /** Returns the last index that is synced to this node's disk. */
    public long durableIndex() {
        return node.durability.durableIndex();
    }

    /** Returns the last entry of the most recently installed snapshot, or null if none was installed since boot. */
    public EntryId installed() {
        return node.installed();
    }

    /** Returns when the next {@link Input.Tick} is due. */
    public long wakeAtNanos() {
        long wakeAt = Math.min(role.get().wakeAtNanos(), reads.wakeAtNanos());
        if (isRejoining()) {
            wakeAt = Math.min(wakeAt, rejoining.get().wakeAtNanos());
        }
        return Math.min(wakeAt, leadershipTransfer.wakeAtNanos());
    }

    // Leases, and the transfer of leadership.

    /** The lease that readers may use from now on, or null. */
    public Lease lease() {
        return role.get() instanceof Leader leader ? leader.currentLease() : null;
    }

    /**
     * The read lease that readers of this follower may use from now on, or null. Publish it before any message leaves.
     */
    public Lease readLease() {
        return node.currentReadLease();
    }

    /** Returns the bound on the staleness of this node's data, or null if there is none. */
    public Freshness freshness() {
        return node.stamps.freshness();
    }

    /** Returns the ID of the follower whose read lease delayed a commit in the last turn; negative if none did. */
    public int awaitedHolder() {
        return role.get() instanceof Leader leader ? leader.holders.grants().awaited() : ReadGrants.NOBODY;
    }

    /** Returns an upper bound of the length of this node's lease promises that may still be valid. */
    public long leasePromisedMillisMax() {
        return node.hardState().leasePromisedMillisMax();
    }

    /** Returns the possible targets of a leadership transfer; empty if this node is not the leader. */
    public List<Successor> successors() {
        return role.get() instanceof Leader leader ? leadershipTransfer.successors(leader) : List.of();
    }

    /**
     * Whether client requests should wait for a leadership transfer to end, which takes at most two election timeouts.
     */
    public boolean holdsRequests() {
        return leadershipTransfer.isInProgress();
    }

    /** Whether the process may exit after {@link Input.Stop}, once it has carried out the output. */
    public boolean hasResigned() {
        return leadershipTransfer.mayExit() && !(role.get() instanceof Leader);
    }

    // Members.

    /** Returns the newest configuration in the log, which defines this node's quorums. */
    public Configuration configuration() {
        return node.configuration();
    }

    /**
     * Returns the members as this node knows them. The view is cached, so the same instance means that nothing has
     * changed.
     */
    public MemberView members() {
        return node.members.view(isRejoining() && rejoining.get().isSilent());
    }

    /**
     * Why this leader would not append the configuration now; null if it would.
     *
     * @throws IllegalArgumentException if {@code next} changes the voters without going through a joint configuration
     */
    public Obstacle obstacleTo(Configuration next) {
        return leadershipTransfer.isInProgress()
                ? Obstacle.of(Obstacle.Kind.TRANSFER)
                : new Reconfiguration(node, leading()).obstacleTo(next);
    }

    /** A member of {@link #configuration}, as this leader sees it. */
    public MemberHealth healthOf(int member) {
        return MemberHealth.of(node, leading(), member);
    }

    /** Whether this node could found a cluster, but waits for {@link Input.Init}. */
    public boolean awaitsInit() {
        return voter.bootstrap().awaitsInit()
                && !isRejoining()
                && node.configuration().isVoter(node.self());
    }

    /** Returns the members that must respond before this empty ({@link Bootstrap}) or rejoining node may campaign. */
    public List<Integer> awaitedMembers() {
        return isRejoining() ? rejoining.get().awaited() : voter.bootstrap().awaited();
    }

    /** Whether this node has lost its state and may not vote yet. */
    public boolean isRejoining() {
        return rejoining.get() != null;
    }

    /** Whether this node would campaign if there were no leader, and has the disk space and memory for writes. */
    public boolean couldLead() {
        return mayCampaign.getAsBoolean() && !node.diskFull && !node.memory.isExhausted();
    }

    // Early commit.

    /** Whether this node leads, and would allow early commit on an {@link Input.Offer} now. */
    public boolean mayOffer() {
        return role.get() instanceof Leader leader && leader.offers.areAllowed();
    }

    /**
     * Returns the keys of the entries that this leader has offered for early commit; none if this node does not lead.
     */
    public OfferedKeys offeredKeys() {
        return role.get() instanceof Leader leader ? leader.offers.keys() : OfferedKeys.NONE;
    }

    /** Returns the counters of early commit. Any thread may call this. */
    public EarlyCommitCounts earlyCommits() {
        return node.earlyCommits;
    }

    // Disks and memory.

    /** Whether this node leads, and refuses writes because it is full or reaches too few voters that are not. */
    public boolean refusesWrites() {
        return role.get() instanceof Leader leader && leader.disks.refuseWrites();
    }

    /** Whether this node leads, and disks have space for deletions only. */
    public boolean takesOnlyDeletions() {
        return role.get() instanceof Leader leader && leader.disks.areScarce();
    }

    /** Returns the voters with full disks that this leader's NO-OP or latest administrative entry waits for. */
    public List<Integer> awaitedFullVoters() {
        return leading().disks.awaitedVoters();
    }

    /** Returns the memory use and its limit: the smallest of all voters on a leader, and this node's own otherwise. */
    public MemoryUse memoryUse() {
        return node.memory.use(role.get() instanceof Leader);
    }

    /**
     * Estimates the memory that will be free once the whole log is applied. The result is negative if the limit will be
     * exceeded.
     */
    public long memoryLeftBytes() {
        return node.memory.leftBytes(role.get() instanceof Leader, node.unappliedBytes());
    }

    /** Returns this node's memory limit for keys and values, as last reported to the core. */
    public long ownDataBytesMax() {
        return node.memory.ownBytesMax();
    }

    public long uncommittedBytes() {
        return node.uncommittedBytes();
    }

    public long uncommittedBytesMax() {
        return node.parameters.uncommittedBytesMax();
    }

    /** Returns the memory of the entries that wait for {@link Raft#takePersist}. */
    public long untakenBytes() {
        return node.durability.untakenBytes();
    }

    // Timing and cluster time.

    public Timing timing() {
        return node.timing();
    }

    public TimingInForce timingInForce() {
        return node.timingChoice.inForce();
    }

    /** Whether the timing in force is that of {@code geo}, be it chosen or named in the settings. */
    public boolean hasGeoTiming() {
        return timingInForce().isGeo();
    }

    /** Returns how long a leader may be silent before its followers can replace it. */
    public long leaderSilenceNanosMax() {
        return node.hasFastFailover() ? node.suspicionNanos() : node.timing().electionTimeoutMinNanos();
    }

    /** Returns the cluster time as of the last step, rounded down. On a follower it lags behind the leader's. */
    public long timeMillis() {
        return node.time.reading().millis();
    }

    /**
     * Returns the cluster time to resume from after a restart. If it is lower than the persisted one, persist it before
     * writing the next {@link Raft#takePersist}.
     */
    public TimeReading durableTime() {
        return node.time.durable();
    }

    private Leader leading() {
        return role.get() instanceof Leader leader ? leader : null;
    }
}
