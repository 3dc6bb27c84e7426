package io.tenure.sim.invariants;

import io.tenure.raft.Message;
import io.tenure.raft.lease.Lease;
import io.tenure.raft.lease.Release;
import io.tenure.sim.world.SimNode;

/**
 * A leader withdraws a lease from its readers for good before it sends the release. Other nodes forward only releases
 * that the holder has sent.
 */
final class ReleaseOnlyAfterStop extends Invariant {
    private final KnownReleases releases;

    ReleaseOnlyAfterStop(KnownReleases releases) {
        this.releases = releases;
    }

    @Override
    void onLeaving(SimNode from, Message message) {
        Release release = KnownReleases.in(message);
        if (release == null) {
            return;
        }
        if (release.holder() == from.id) {
            Lease published = from.lease.get();
            require(
                    published == null || !KnownReleases.isCovered(release, published.term(), published.epoch()),
                    "{} emits {} while readers see its lease of term {}, epoch {}",
                    from,
                    message,
                    published == null ? -1 : published.term(),
                    published == null ? -1 : published.epoch());
            releases.add(release);
        }
        require(
                releases.covers(release.holder(), release.term(), release.epochUpTo()),
                "{} passes on {}, which node {} has not sent",
                from,
                release,
                release.holder());
    }

    @Override
    void onTurn(SimNode node, long firstChanged) {
        requireNotReleased(node, "is published");
    }

    /** Checks a read that a node has served under its lease. */
    void onLeaseRead(SimNode node) {
        require(node.lease.get() != null, "{} answers a read by a lease that it has given up", node);
        requireNotReleased(node, "answers a read");
    }

    private void requireNotReleased(SimNode node, String what) {
        Lease published = node.lease.get();
        require(
                !releases.covers(node.id, published),
                "the lease of {} {} in term {}, epoch {}, though it was released",
                node,
                what,
                published == null ? -1 : published.term(),
                published == null ? -1 : published.epoch());
    }
}
