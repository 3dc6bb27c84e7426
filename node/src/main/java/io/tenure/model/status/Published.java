package io.tenure.model.status;

import io.tenure.raft.Freshness;
import io.tenure.raft.MemberView;
import io.tenure.raft.lease.Lease;
import io.tenure.stage.Wakeup;
import java.util.Collections;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** What the Raft agent publishes for other threads. Any thread may read it. */
public final class Published {
    /** Null while this replica has no lease. */
    public final AtomicReference<Lease> lease = new AtomicReference<>();

    /** Null unless this replica follows and holds a read lease. */
    public final AtomicReference<Lease> readLease = new AtomicReference<>();

    /** Null until the replica has started. */
    public final AtomicReference<NodeStatus> status = new AtomicReference<>();

    /** How recent the local data is, or null if that is unknown. */
    public final AtomicReference<Freshness> freshness = new AtomicReference<>();

    /** Null until the replica has started. */
    public final AtomicReference<MemberView> members = new AtomicReference<>();

    /** The log has no {@code USER} line after this index. */
    public final AtomicLong lastUserIndex = new AtomicLong();

    /** The leaders and leases that this replica has seen, or null until it has started. */
    public final AtomicReference<LeadershipHistory> leadership = new AtomicReference<>();

    /** The shortest recent round trip to each peer. */
    public final AtomicReference<SortedMap<Integer, Long>> roundTripNanos =
            new AtomicReference<>(Collections.emptySortedMap());

    /** The latest measurement. The status has one only once the disk has begun to fill up. */
    public final AtomicReference<DiskSpace> disk = new AtomicReference<>(DiskSpace.UNKNOWN);

    /** It is set before any response of that term is queued. */
    public final AtomicReference<LedTerm> ledTerm = new AtomicReference<>(LedTerm.NONE);

    /** Is woken after each change of {@link #ledTerm}. */
    public final Wakeup ledTermChanges = new Wakeup();

    /** Whether this node has the setting {@code earlyCommit}. It is set before any client connects. */
    public final AtomicBoolean earlyCommit = new AtomicBoolean();

    /** The members whose nearby clients would gain from provisional responses of this node. Empty without {@link #earlyCommit}. */
    public final AtomicReference<Set<Integer>> confirmingNodes = new AtomicReference<>(Set.of());

    public final PlacementState placement = new PlacementState();
}
