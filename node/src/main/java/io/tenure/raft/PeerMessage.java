package io.tenure.raft;

/** Any message between nodes. The core handles only those that are a {@link Message}. */
public interface PeerMessage {}
