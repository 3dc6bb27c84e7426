package io.tenure.cluster;

import io.tenure.raft.PeerMessage;

/**
 * Asks for an answer at once, so that the sender knows how far the peer is.
 *
 * @param number comes back in the answer
 */
public record Ping(long number) implements PeerMessage {
    /** Smaller numbers are those of reads, which is what nodes take a ping for that don't know any. */
    public static final long NUMBER_MIN = 3L << 61;
}
