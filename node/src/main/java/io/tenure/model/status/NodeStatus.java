package io.tenure.model.status;

import io.tenure.model.request.Reply;
import io.tenure.raft.MemoryUse;
import io.tenure.raft.RaftView;
import io.tenure.raft.Role;
import io.tenure.raft.Timing;
import io.tenure.raft.lease.Lease;

/**
 * A node's status, as the Raft agent publishes it.
 *
 * @param leader a node ID, or {@link Reply#NO_LEADER}
 * @param leaseEndNanos the end of the lease on this node's clock; valid only if {@code leased}
 * @param memory the memory that keys and values use, and the member with the least capacity left
 * @param timing the current heartbeat, lease and election timeout; null until they are known
 */
public record NodeStatus(
        Role role,
        long term,
        int leader,
        boolean leased,
        long leaseEndNanos,
        long lastIndex,
        long commitIndex,
        DiskSpace disk,
        MemoryUse memory,
        Timing timing) {
    /** Builds the status from the Raft core. {@code lease} is null if there is none. */
    public static NodeStatus of(RaftView raft, Lease lease, DiskSpace disk) {
        return new NodeStatus(
                raft.role(),
                raft.currentTerm(),
                raft.leader(),
                lease != null,
                lease == null ? 0 : lease.endNanos(),
                raft.log().lastIndex(),
                raft.commitIndex(),
                disk,
                raft.memoryUse(),
                raft.timing());
    }
}
