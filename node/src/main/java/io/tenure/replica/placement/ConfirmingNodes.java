package io.tenure.replica.placement;

import io.tenure.config.ByTiming;
import io.tenure.config.Settings;
import io.tenure.model.status.Published;
import io.tenure.raft.Configuration;
import java.util.Set;

/**
 * Predicts which members could confirm a write to their nearby clients clearly sooner than this node as leader, and
 * publishes them for the gateway. Followers predict too, so that a new leader is ready at once. Confined to the Raft
 * agent's thread.
 */
public final class ConfirmingNodes {
    private final int self;
    private final ByTiming<Boolean> earlyCommit;
    private final boolean ignoresDistances;
    private final Published published;

    /** With {@code ignoresDistances}, every other member counts as far away. */
    public ConfirmingNodes(Settings settings, boolean ignoresDistances, Published published) {
        this.self = settings.nodeId();
        this.earlyCommit = settings.earlyCommit();
        this.ignoresDistances = ignoresDistances;
        this.published = published;
    }

    /** Call it when the timing, the members or the measured round trips have changed. */
    public void predict(Configuration members, LeaderPlacement placement) {
        boolean isOn = earlyCommit.get(published.hasGeoTiming());
        published.setEarlyCommit(isOn);
        if (!isOn) {
            published.setConfirmingNodes(Set.of());
            return;
        }
        // Ignore read leases that are limited to prefixes, because most writes do not wait for them.
        Layout layout = new Layout(
                placement.monitor().distances(),
                members.voters(),
                self,
                Layout.holdersOfAllKeys(members),
                true,
                published.quorumReads());
        published.setConfirmingNodes(Set.copyOf(members.idsOf(
                member -> member.id() != self && (ignoresDistances || layout.earlyGainNanos(member.id()) > 0))));
    }
}
