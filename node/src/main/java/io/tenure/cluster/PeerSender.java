package io.tenure.cluster;

import io.tenure.raft.MemberView;
import io.tenure.raft.PeerMessage;

/** Sends messages to peers. Confined to the Raft agent's thread, except where noted. */
public interface PeerSender {
    /**
     * Hands over a message; never waits. The message may be lost, as Raft allows.
     *
     * @return false if there is no connection, or its queue is full and the message was dropped
     */
    boolean send(int peer, PeerMessage message);

    /** Bans a peer that has lost acknowledged entries, until it rejoins. */
    void shutOut(int peer);

    /** Closes the connection to the peer, so that both sides validate a new handshake. */
    default void reconnect(int peer) {}

    /** Flushes the messages sent since the last call, once for each peer. */
    void flush();

    /**
     * Connects to the members that are new in this view, and disconnects from those that are gone. A sender without
     * connections ignores it.
     */
    default void follow(MemberView members) {}

    /** Returns why a peer refuses this node, for the operator, or the empty string. Any thread may call it. */
    default String refusal() {
        return "";
    }

    /** Returns how many peers have responded to the last handshake without a connection resulting. Any thread. */
    default long refusedLinks() {
        return 0;
    }

    /** Returns a running total of the bytes sent to the peer and received from it. */
    default long bytesCarried(int peer) {
        return 0;
    }

    /** Returns the bytes for the peer that the kernel has not accepted yet. */
    default long bytesQueued(int peer) {
        return 0;
    }
}
