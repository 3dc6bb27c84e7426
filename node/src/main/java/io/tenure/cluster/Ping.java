package io.tenure.cluster;

import io.tenure.raft.PeerMessage;

/** Measures the round trip to a peer, which responds at once and echoes {@code number}. */
public record Ping(long number) implements PeerMessage {
    /** The lowest ping number. Older nodes take a ping for a ReadIndex request, whose numbers are all lower. */
    public static final long NUMBER_MIN = 3L << 61;
}
