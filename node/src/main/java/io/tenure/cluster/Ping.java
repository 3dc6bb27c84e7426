package io.tenure.cluster;

import io.tenure.raft.PeerMessage;

/** Measures the round trip to a peer, which responds at once and echoes {@code number}. */
public record Ping(long number) implements PeerMessage {}
