package io.tenure.cluster;

import io.tenure.raft.PeerMessage;

/** Measures the round trip to a peer, which responds at once and echoes {@code number}. */
public record Ping(long number) implements PeerMessage {
    /** Smaller numbers are those of reads, which is what nodes take a ping for that don't know any. */
    public static final long NUMBER_MIN = 3L << 61;
}
