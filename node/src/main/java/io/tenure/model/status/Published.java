package io.tenure.model.status;

import io.tenure.raft.Freshness;
import io.tenure.raft.MemberView;
import io.tenure.raft.TimingInForce;
import io.tenure.raft.lease.Lease;
import io.tenure.stage.Wakeup;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;

/**
 * The state of a replica that any thread may read. Each value has one writer, and all writers but the log stage run on
 * the Raft agent's thread.
 */
public final class Published {
    private final Shortage shortage = new Shortage();

    // RaftAgent writes these.
    private volatile Lease lease;
    private volatile Lease readLease;
    private volatile NodeStatus status;
    private volatile TimingInForce timing;
    private volatile Freshness freshness;
    private volatile long clusterMillis;
    private volatile LedTerm ledTerm = LedTerm.NONE;
    private volatile SortedMap<Integer, Long> roundTripNanos = Collections.emptySortedMap();

    // MemberPublisher writes this.
    private volatile MemberView members;

    // UserLines writes this.
    private volatile long lastUserIndex;

    // LeadershipRecorder writes this.
    private volatile LeadershipHistory leadership;

    // Replica writes this.
    private volatile boolean quorumReads;

    private volatile boolean areDisksFull;

    // ConfirmingNodes writes these.
    private volatile boolean earlyCommit;

    private volatile Set<Integer> confirmingNodes = Set.of();

    // The log stage writes this.
    private volatile DiskSpace disk = DiskSpace.UNKNOWN;

    private final Wakeup ledTermChanges = new Wakeup();
    private final PlacementState placement = new PlacementState();
    private final RenewalCounts renewals = new RenewalCounts();

    /** Returns the leader's lease, or null while this replica has none. */
    public Lease lease() {
        return lease;
    }

    public void setLease(Lease lease) {
        this.lease = lease;
    }

    /** Returns null unless this replica is a follower that holds a read lease. */
    public Lease readLease() {
        return readLease;
    }

    public void setReadLease(Lease readLease) {
        this.readLease = readLease;
    }

    /** Returns null until the replica has started. */
    public NodeStatus status() {
        return status;
    }

    /** Whether this node leads, and refuses even deletions because its disk or too many others are full. */
    public boolean areDisksFull() {
        return areDisksFull;
    }

    public void setDisksFull(boolean areFull) {
        if (areFull != areDisksFull) {
            areDisksFull = areFull;
        }
    }

    public Shortage shortage() {
        return shortage;
    }

    public void setStatus(NodeStatus status) {
        this.status = status;
    }

    /** Returns null until the replica has started. */
    public TimingInForce timing() {
        return timing;
    }

    public void setTiming(TimingInForce timing) {
        this.timing = timing;
    }

    /** Whether the timing in force is that of {@code geo}, be it chosen or named in the settings. */
    public boolean hasGeoTiming() {
        TimingInForce inForce = timing;
        return inForce != null && inForce.isGeo();
    }

    /** Returns how recent the local data is, or null if that is unknown. */
    public Freshness freshness() {
        return freshness;
    }

    public void setFreshness(Freshness freshness) {
        this.freshness = freshness;
    }

    /** Returns the last term that this replica has led. It is set before any response of that term is queued. */
    public LedTerm ledTerm() {
        return ledTerm;
    }

    public void setLedTerm(LedTerm ledTerm) {
        this.ledTerm = ledTerm;
        ledTermChanges.wake();
    }

    /** Returns the shortest recent round trip to each peer. */
    public SortedMap<Integer, Long> roundTripNanos() {
        return roundTripNanos;
    }

    public void setRoundTripNanos(SortedMap<Integer, Long> roundTripNanos) {
        this.roundTripNanos = roundTripNanos;
    }

    /** Returns null until the replica has started. */
    public MemberView members() {
        return members;
    }

    public void setMembers(MemberView members) {
        this.members = members;
    }

    /** Returns an index after which the log has no {@code USER} entry. */
    public long lastUserIndex() {
        return lastUserIndex;
    }

    public void setLastUserIndex(long lastUserIndex) {
        this.lastUserIndex = lastUserIndex;
    }

    /** Returns the leaders and leases that this replica has seen, or null until it has started. */
    public LeadershipHistory leadership() {
        return leadership;
    }

    public void setLeadership(LeadershipHistory leadership) {
        this.leadership = leadership;
    }

    /** Whether early commit is on, which may change with the timing. */
    public boolean earlyCommit() {
        return earlyCommit;
    }

    public void setEarlyCommit(boolean earlyCommit) {
        this.earlyCommit = earlyCommit;
    }

    /** Returns the setting {@code quorumReads}. It is set before any client connects. */
    public boolean quorumReads() {
        return quorumReads;
    }

    public void setQuorumReads(boolean quorumReads) {
        this.quorumReads = quorumReads;
    }

    /**
     * Returns the members whose nearby clients would gain from provisional responses. It is empty without early commit.
     */
    public Set<Integer> confirmingNodes() {
        return confirmingNodes;
    }

    public void setConfirmingNodes(Set<Integer> confirmingNodes) {
        this.confirmingNodes = confirmingNodes;
    }

    /**
     * Returns the latest measurement of free disk space. The node status includes it only once the disk has begun to
     * fill up.
     */
    public DiskSpace disk() {
        return disk;
    }

    public void setDisk(DiskSpace disk) {
        this.disk = disk;
    }

    /** Returns the signal that fires after each change of {@link #ledTerm()}. */
    public Wakeup ledTermChanges() {
        return ledTermChanges;
    }

    /** Returns the data for leader placement, part of which the gateway writes. */
    public PlacementState placement() {
        return placement;
    }

    /** The cluster time as far as this node knows it. */
    public long clusterMillis() {
        return clusterMillis;
    }

    public void setClusterMillis(long clusterMillis) {
        this.clusterMillis = clusterMillis;
    }

    public RenewalCounts renewals() {
        return renewals;
    }
}
