package io.tenure.raft;

import io.tenure.raft.lease.LeaderLease;

/**
 * Chooses which of a follower's {@link Stamps} the leader may echo. An echo, and a read lease with it, tells the
 * follower that no later leader had committed anything when it sent the stamp. The lease alone does not prove that,
 * because this machine may have paused (docs/internals/lease.md, 17). So a stamp without other proof waits until a
 * majority has answered a heartbeat that left after it had arrived.
 */
final class ReceivedStamps {
    private long echoable;
    private long echoableReceivedNanos;
    private long waiting;
    private long waitingReceivedNanos;

    /** Records a stamp, or nothing if it is 0. {@code isProven} says that it need not wait for a majority. */
    void onReceived(long stamp, long now, boolean isProven) {
        if (stamp != 0 && isProven) {
            // Keep the latest stamp, not the highest: a restarted follower numbers its replies from a random value.
            echoable = stamp;
            echoableReceivedNanos = now;
            waiting = 0;
        } else if (waiting == 0) {
            // Keep the oldest, because the newest would never have waited long enough.
            waiting = stamp;
            waitingReceivedNanos = now;
        }
    }

    void confirmBy(LeaderLease lease, long now) {
        if (waiting != 0 && lease.quorumSendNanos(now, Long.MIN_VALUE) > waitingReceivedNanos) {
            onReceived(waiting, waitingReceivedNanos, true);
        }
    }

    /** Returns the stamp to echo, or 0. */
    long echoable() {
        return echoable;
    }

    /** When that stamp arrived, or slightly later, but never earlier. The leader counts a read lease from this time. */
    long receivedNanos() {
        return echoableReceivedNanos;
    }
}
