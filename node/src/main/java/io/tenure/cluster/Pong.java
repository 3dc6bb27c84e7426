package io.tenure.cluster;

import io.tenure.raft.PeerMessage;
import java.util.List;

/**
 * Answers {@link Ping}.
 *
 * @param roundTrips from the sender to its peers, as it has measured them
 */
public record Pong(long number, List<RoundTrip> roundTrips) implements PeerMessage {
    /** How long the answer of a peer takes. */
    public record RoundTrip(int peer, long nanos) {}
}
