package io.tenure.cluster;

import io.tenure.raft.PeerMessage;
import java.util.List;

/**
 * The response to a {@link Ping}. It includes the round trips that the sender has measured to its peers.
 *
 * @param load null from version 0.11.0
 * @param allowsGeoHeartbeats whether the sender's election timeout suits a leader with the timing of {@code geo}
 */
public record Pong(
        long number, List<RoundTrip> roundTrips, HealthReport health, PortLoad load, boolean allowsGeoHeartbeats)
        implements PeerMessage {
    public record RoundTrip(int peer, long nanos) {}
}
