package io.tenure.client.logic;

import java.util.List;
import java.util.Map;

/**
 * The writes that wait for a leader, a request ID or their {@link SendWindow}. A write may overtake those of another
 * {@link Lane}, because concurrent calls have no order.
 */
final class WriteQueues {
    private static final class Queues {
        private final OperationQueue retries = new OperationQueue();
        private final OperationQueue unnumbered = new OperationQueue();

        Operation first(boolean hasFreeId) {
            return retries.isEmpty() && hasFreeId ? unnumbered.first() : retries.first();
        }
    }

    private final Map<Lane, Queues> byLane = Lane.each(Queues::new);
    /** The same in an array, because each write loops over them. */
    private final Queues[] lanes = byLane.values().toArray(Queues[]::new);

    void add(Operation write) {
        Queues lane = byLane.get(write.lane);
        (write.writeId == null ? lane.unnumbered : lane.retries).add(write);
    }

    boolean hasUnnumbered() {
        for (Queues lane : lanes) {
            if (!lane.unnumbered.isEmpty()) {
                return true;
            }
        }
        return false;
    }

    List<Operation> unnumbered() {
        return byLane.values().stream()
                .flatMap(lane -> lane.unnumbered.copy().stream())
                .toList();
    }

    /** Whether a large write, or else a small one, is first in its lane and lacks no request ID. */
    boolean hasFirst(boolean isLarge, boolean hasFreeId) {
        for (Queues lane : lanes) {
            Operation write = lane.first(hasFreeId);
            if (write != null && write.isLarge() == isLarge) {
                return true;
            }
        }
        return false;
    }

    /**
     * Removes and returns the next write that may start, or null: an urgent one, or else the oldest.
     *
     * @param target where small writes go, or null if they must wait
     * @param leader where large writes go, or null if they must wait
     */
    Operation take(long now, Node target, Node leader, boolean hasFreeId) {
        Operation next = null;
        for (Queues lane : lanes) {
            Operation write = lane.first(hasFreeId);
            if (write != null
                    && (next == null || (!next.lane.isUrgent() && write.id < next.id))
                    && mayStart(now, write, write.isLarge() ? leader : target)) {
                next = write;
            }
        }
        if (next != null) {
            OperationQueue.remove(next);
        }
        return next;
    }

    private static boolean mayStart(long now, Operation write, Node node) {
        return node != null && (node.writes.admits(now, write.lane) || write.attemptAt(node) != null);
    }
}
