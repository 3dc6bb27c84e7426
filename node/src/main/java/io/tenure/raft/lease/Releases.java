package io.tenure.raft.lease;

import java.util.Map;
import java.util.TreeMap;

/**
 * The latest lease release of each leader. It is kept until this node restarts, to cancel promises that another voter
 * still reports or that a delayed message has renewed.
 */
public final class Releases {
    private final Map<Integer, Release> byHolder = new TreeMap<>();

    /**
     * Records a lease release, unless a later release is known. It is capped at {@code ownTerm}, beyond which this node
     * has promised nothing. The releasing node may have campaigned alone in a later term, and could still lead that
     * term after it loses its data directory and rejoins.
     */
    public void add(Release release, long ownTerm) {
        boolean isAhead = release.term() > ownTerm;
        byHolder.merge(
                release.holder(),
                isAhead ? new Release(release.holder(), ownTerm, Release.ALL_EPOCHS) : release,
                (known, added) -> known.covers(added.term(), added.epochUpTo()) ? known : added);
    }

    /** Whether the leader {@code holder} is known to have given up its lease number {@code epoch} of {@code term}. */
    public boolean cover(int holder, long term, long epoch) {
        Release release = byHolder.get(holder);
        return release != null && release.covers(term, epoch);
    }
}
