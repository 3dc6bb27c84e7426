package io.tenure.model.status;

import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The data about leader placement that the network thread and the Raft agent share.
 *
 * @param clients from the network thread: where this leader's SDK clients are
 * @param ports from the network thread
 * @param writtenBytes from the network thread: the clients' recent writes, by the member that is nearest to them
 * @param placement from the Raft agent; null while this node is not the leader
 * @param health from the Raft agent
 */
public record PlacementState(
        AtomicReference<List<ClientGroup>> clients,
        PortRequests ports,
        AtomicReference<Map<Integer, Long>> writtenBytes,
        AtomicReference<Placement> placement,
        AtomicReference<OwnHealth> health) {
    public PlacementState() {
        this(
                new AtomicReference<>(List.of()),
                new PortRequests(),
                new AtomicReference<>(Map.of()),
                new AtomicReference<>(),
                new AtomicReference<>(OwnHealth.UNKNOWN));
    }
}
