package io.tenure.stage;

import io.tenure.protocol.Limits;

/**
 * The rule for every queue or amount of memory that clients share: the larger a request is, the sooner it is refused.
 * Bulk work therefore leaves room for ordinary requests, and those leave room for the renewals of locks.
 */
public final class SharedBudget {
    private static final int TINY_BYTES_MAX = 2 << 10;
    private static final int LARGE_BYTES_MAX = 128 << 10;

    private SharedBudget() {}

    /** Whether a request may start. It may then exceed its share, so that no request is too large for an idle node. */
    public static boolean hasRoom(long usedBytes, long bytesMax, long requestBytes) {
        if (requestBytes <= TINY_BYTES_MAX) {
            return usedBytes < bytesMax;
        }
        int keptShare = requestBytes <= Limits.ORDINARY_BYTES_MAX ? 16 : requestBytes <= LARGE_BYTES_MAX ? 8 : 4;
        return usedBytes < bytesMax - bytesMax / keptShare;
    }
}
