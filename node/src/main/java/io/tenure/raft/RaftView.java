package io.tenure.raft;

import io.tenure.raft.lease.Lease;
import io.tenure.raft.lease.OfferedKeys;
import io.tenure.raft.lease.ReadGrants;
import java.util.List;

/**
 * Everything that callers may read of a {@link Raft}. It always shows the current state, and none of its methods is an
 * input. Only the thread that steps the core may use it.
 */
public final class RaftView {
    private final Raft raft;
    private final NodeState node;

    RaftView(Raft raft, NodeState node) {
        this.raft = raft;
        this.node = node;
    }

    // The state of the Raft paper.

    public Role role() {
        return raft.role.role();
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
        long wakeAt = Math.min(raft.role.wakeAtNanos(), raft.reads.wakeAtNanos());
        if (raft.rejoining != null) {
            wakeAt = Math.min(wakeAt, raft.rejoining.wakeAtNanos());
        }
        return Math.min(wakeAt, raft.leadershipTransfer.wakeAtNanos());
    }

    // Leases, and the transfer of leadership.

    /** The lease that readers may use from now on, or null. */
    public Lease lease() {
        return raft.role instanceof Leader leader ? leader.currentLease() : null;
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
        return raft.role instanceof Leader leader ? leader.holders.grants().awaited() : ReadGrants.NOBODY;
    }

    /** Returns an upper bound of the length of this node's lease promises that may still be valid. */
    public long leasePromisedMillisMax() {
        return node.hardState().leasePromisedMillisMax();
    }

    /** Returns the possible targets of a leadership transfer; empty if this node is not the leader. */
    public List<Successor> successors() {
        return raft.role instanceof Leader leader ? raft.leadershipTransfer.successors(leader) : List.of();
    }

    /**
     * Whether client requests should wait for a leadership transfer to end, which takes at most two election timeouts.
     */
    public boolean holdsRequests() {
        return raft.leadershipTransfer.isInProgress();
    }

    /** Whether the process may exit after {@link Input.Stop}, once it has carried out the output. */
    public boolean hasResigned() {
        return raft.leadershipTransfer.mayExit() && !(raft.role instanceof Leader);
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
        return node.members.view(raft.isSilent());
    }

    /**
     * Why this leader would not append the configuration now; null if it would.
     *
     * @throws IllegalArgumentException if {@code next} changes the voters without going through a joint configuration
     */
    public Obstacle obstacleTo(Configuration next) {
        return raft.leadershipTransfer.isInProgress()
                ? Obstacle.of(Obstacle.Kind.TRANSFER)
                : new Reconfiguration(node, raft.leading()).obstacleTo(next);
    }

    /** A member of {@link #configuration}, as this leader sees it. */
    public MemberHealth healthOf(int member) {
        return MemberHealth.of(node, raft.leading(), member);
    }

    /** Whether this node could found a cluster, but waits for {@link Input.Init}. */
    public boolean awaitsInit() {
        return raft.voter.bootstrap().awaitsInit()
                && raft.rejoining == null
                && node.configuration().isVoter(node.self());
    }

    /** Returns the members that must respond before this empty ({@link Bootstrap}) or rejoining node may campaign. */
    public List<Integer> awaitedMembers() {
        return raft.rejoining != null
                ? raft.rejoining.awaited()
                : raft.voter.bootstrap().awaited();
    }

    /** Whether this node has lost its state and may not vote yet. */
    public boolean isRejoining() {
        return raft.rejoining != null;
    }

    /** Whether this node would campaign if there were no leader, and has the disk space and memory for writes. */
    public boolean couldLead() {
        return raft.mayCampaign() && !node.diskFull && !node.memory.isExhausted();
    }

    // Early commit.

    /** Whether this node leads, and would allow early commit on an {@link Input.Offer} now. */
    public boolean mayOffer() {
        return raft.role instanceof Leader leader && leader.offers.areAllowed();
    }

    /**
     * Returns the keys of the entries that this leader has offered for early commit; none if this node does not lead.
     */
    public OfferedKeys offeredKeys() {
        return raft.role instanceof Leader leader ? leader.offers.keys() : OfferedKeys.NONE;
    }

    /** Returns the counters of early commit. Any thread may call this. */
    public EarlyCommitCounts earlyCommits() {
        return node.earlyCommits;
    }

    // Disks and memory.

    /** Whether this node leads, and refuses writes because it is full or reaches too few voters that are not. */
    public boolean refusesWrites() {
        return raft.role instanceof Leader leader && leader.disks.refuseWrites();
    }

    /** Whether this node leads, and disks have space for deletions only. */
    public boolean takesOnlyDeletions() {
        return raft.role instanceof Leader leader && leader.disks.areScarce();
    }

    /** Returns the voters with full disks that this leader's NO-OP or latest administrative entry waits for. */
    public List<Integer> awaitedFullVoters() {
        return raft.leading().disks.awaitedVoters();
    }

    /** Returns the memory use and its limit: the smallest of all voters on a leader, and this node's own otherwise. */
    public MemoryUse memoryUse() {
        return node.memory.use(raft.role instanceof Leader);
    }

    /**
     * Estimates the memory that will be free once the whole log is applied. The result is negative if the limit will be
     * exceeded.
     */
    public long memoryLeftBytes() {
        return node.memory.leftBytes(raft.role instanceof Leader, node.unappliedBytes());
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
}
