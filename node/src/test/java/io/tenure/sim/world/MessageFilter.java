package io.tenure.sim.world;

import io.tenure.raft.PeerMessage;

/** Which messages a script lets through. */
@FunctionalInterface
public interface MessageFilter {
    /** Whether the message may travel. */
    boolean passes(int from, int to, PeerMessage message);
}
