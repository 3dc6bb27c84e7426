package io.tenure.api.etcd.state;

import io.tenure.api.etcd.call.EtcdException;
import io.tenure.model.request.Reply;
import java.util.concurrent.TimeUnit;

/** Decides whether this node should send its clients to other nodes. It looks at the node ten times a second. */
public final class SyncState {
    private static final long BEHIND_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Kubernetes lists everything again after "no leader", so an ordinary failover must not cause it. */
    private static final long LEADERLESS_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** An election takes less, and the holder of a 10 s lease still has time to renew it at another node. */
    private static final long CUT_OFF_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Clients such as Python's do not resume a watch, so it must outlast a short loss of the majority. */
    private static final long STRANDED_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final LocalNode node;
    private long contactNanos;

    /** When the node was last in sync, or could not be because it knew no leader. */
    private long excusedNanos;

    private boolean lags;
    private boolean isLeaderless;
    private boolean isCutOff;
    private boolean isStranded;

    public SyncState(LocalNode node) {
        this.node = node;
        contactNanos = node.nanoTime();
        excusedNanos = contactNanos;
    }

    public void onTick() {
        long now = node.nanoTime();
        boolean knowsLeader = node.status().leader() != Reply.NO_LEADER;
        boolean isInSync = node.isInSync();
        if (knowsLeader) {
            contactNanos = now;
        }
        if (isInSync || !knowsLeader) {
            excusedNanos = now;
        }
        lags = !isInSync && (lags || now - excusedNanos >= BEHIND_NANOS);
        isLeaderless = !isInSync && now - contactNanos >= LEADERLESS_NANOS;
        isCutOff = now - contactNanos >= CUT_OFF_NANOS;
        isStranded = now - contactNanos >= STRANDED_NANOS;
    }

    public boolean isBehind() {
        return lags || node.store().appliedIndex() < 0;
    }

    /** Refuses a read that would not ask the leader. */
    public void requireCurrent() {
        if (isBehind()) {
            throw EtcdException.behind();
        }
    }

    public boolean isLeaderless() {
        return isLeaderless;
    }

    /** Whether other nodes may have a leader that this one cannot reach. It cannot tell that from a lost majority. */
    public boolean isCutOff() {
        return isCutOff;
    }

    /** Whether this node has been cut off for so long that even those who only wait should try another. */
    public boolean isStranded() {
        return isStranded;
    }
}
