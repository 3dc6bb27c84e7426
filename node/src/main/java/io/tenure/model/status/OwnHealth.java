package io.tenure.model.status;

import java.util.List;

/**
 * This node's links and disk, for operators. Immutable.
 *
 * @param fsyncNanos the median of the recent fsyncs; negative if it is unknown
 */
public record OwnHealth(List<Link> links, long fsyncNanos, boolean isDiskSlow) {
    static final OwnHealth UNKNOWN = new OwnHealth(List.of(), -1, false);

    /**
     * The link to one peer.
     *
     * @param state the number of its {@code LinkState}
     * @param bytesPerSecond of both directions together
     * @param queuedBytes what this node has yet to send
     */
    public record Link(int peer, long state, long bytesPerSecond, long queuedBytes) {}
}
