package io.tenure.client;

import io.tenure.protocol.proto.PastScanReply;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** One page of a scan of a {@link PastView}. It is immutable. */
public final class PastPage {
    private final Scan scan;
    private final PastScanReply wire;
    private final long clusterTimeMillis;

    PastPage(Scan scan, PastScanReply wire, long clusterTimeMillis) {
        this.scan = scan;
        this.wire = wire;
        this.clusterTimeMillis = clusterTimeMillis;
    }

    /** Returns the keys of this page, in the order of the scan. A page can be empty although more follow. */
    public List<KeyEntry> entries() {
        return wire.getKeysList().stream().map(KeyEntry::new).toList();
    }

    /** Returns the scan for the next page of the same view, or empty if this is the last page. */
    public Optional<Scan> next() {
        return wire.hasRest() ? Optional.of(scan.over(wire.getRest())) : Optional.empty();
    }

    /**
     * Returns the TTL that a key of this page had left then, or empty if it had none. It is zero for a key that was due
     * to expire.
     */
    public Optional<Duration> timeToLive(KeyEntry entry) {
        long leftMillis = entry.wire.getVersion().getDeadlineMillis() - clusterTimeMillis;
        return entry.hasTimeToLive() ? Optional.of(Duration.ofMillis(Math.max(0, leftMillis))) : Optional.empty();
    }

    /**
     * Returns the revision that all existing keys got when the cluster began to record revisions, or 0 if the node does
     * not know it yet. Keys in earlier states have {@link Versioned#NO_REVISION}.
     */
    public long upgradeRevision() {
        return wire.getUpgradeRevision();
    }

    @Override
    public String toString() {
        return wire.getKeysCount() + " keys of a past state";
    }
}
