package io.tenure.cluster;

import io.tenure.protocol.proto.CheckFrame;
import io.tenure.raft.PeerMessage;

/** A message of the consistency check. It bypasses the Raft core; {@code peer.proto} describes it. */
public record CheckMessage(CheckFrame frame) implements PeerMessage {}
