package io.tenure.sim.invariants;

import io.tenure.raft.Message;
import io.tenure.raft.PeerMessage;
import io.tenure.raft.lease.Lease;
import io.tenure.raft.lease.Release;
import java.util.ArrayList;
import java.util.List;

/** Tracks which leases their holders have released, from the moment the release is sent and across restarts. */
public final class KnownReleases {
    private final List<Release> latest = new ArrayList<>();

    KnownReleases(int nodes) {
        for (int holder = 0; holder < nodes; holder++) {
            latest.add(new Release(holder, -1, Release.ALL_EPOCHS));
        }
    }

    /** Returns the lease release that a message carries, or null. */
    public static Release in(PeerMessage message) {
        if (message instanceof Message.TimeoutNow timeout) {
            return timeout.release();
        }
        if (message instanceof Message.LeaseRelease released) {
            return released.release();
        }
        return message instanceof Message.RequestVote request ? request.release() : null;
    }

    void add(Release release) {
        if (!covers(release.holder(), release.term(), release.epochUpTo())) {
            latest.set(release.holder(), release);
        }
    }

    /**
     * Drops the lease releases of terms that no other node has reached, because a holder that has lost its state may
     * lead them again.
     */
    void forget(int holder, long termReached) {
        if (latest.get(holder).term() > termReached) {
            latest.set(holder, new Release(holder, termReached, Release.ALL_EPOCHS));
        }
    }

    boolean covers(int holder, long term, long epoch) {
        return isCovered(latest.get(holder), term, epoch);
    }

    /** Reimplements {@link Release#covers}, so that a bug in the product is not repeated here. */
    static boolean isCovered(Release release, long term, long epoch) {
        return term != release.term() ? term < release.term() : epoch <= release.epochUpTo();
    }

    boolean covers(int holder, Lease lease) {
        return lease != null && covers(holder, lease.term(), lease.epoch());
    }
}
