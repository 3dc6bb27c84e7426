package io.tenure.api.etcd.service;

/** Limits the work of one task to about 1 MiB, because all clients of the port share its thread. */
final class TaskBudget {
    static final int BYTES = 1 << 20;

    /** Handling a key or an event takes about as long as copying so many bytes. */
    private static final int ITEM_BYTES = 128;

    private long leftBytes = BYTES;

    /** Charges one key, event or step with its size. */
    void spend(long bytes) {
        leftBytes -= ITEM_BYTES + bytes;
    }

    boolean isSpent() {
        return leftBytes <= 0;
    }
}
