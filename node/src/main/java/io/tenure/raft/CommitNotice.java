package io.tenure.raft;

import java.util.function.Consumer;

/**
 * Sends followers a new commit index promptly when there are no new entries to send it with. That matters after a
 * failover, when reads wait for the keys of entries that the new leader does not know to be committed
 * (docs/internals/lease.md, 5.2).
 */
final class CommitNotice {
    /** How long a new commit index waits for entries to carry it, before it is sent in an empty AppendEntry. */
    private static final long DELAY_NANOS = 2 * Timing.NANOS_PER_MILLI;

    private static final long NEVER = Long.MAX_VALUE;

    private long index;
    /** When to send {@link #index}, or {@link #NEVER} if it has been sent. */
    private long dueNanos = NEVER;

    CommitNotice(long commitIndex) {
        this.index = commitIndex;
    }

    long dueNanos() {
        return dueNanos;
    }

    /**
     * Sends the commit index if that is due, and schedules the next notice.
     *
     * @param sendableIndex the highest commit index that followers may be sent; it is polled, because its rise does not
     *     wake the core
     */
    void turn(long now, long commitIndex, long sendableIndex, Progress[] followers, Consumer<Progress> send) {
        if (dueNanos != NEVER && now - dueNanos >= 0 && sendableIndex < index) {
            dueNanos = now + DELAY_NANOS;
        } else if (dueNanos != NEVER && now - dueNanos >= 0) {
            for (Progress follower : followers) {
                if (follower.lacksCommit(index)) {
                    send.accept(follower);
                }
            }
            dueNanos = NEVER;
        }
        if (dueNanos == NEVER && index < commitIndex && followers.length > 0) {
            index = commitIndex;
            dueNanos = now + DELAY_NANOS;
        }
    }
}
