package io.tenure.cluster;

import io.tenure.protocol.proto.PeerRefusal;

/**
 * Why a peer's handshake is refused. The peer acts on {@code kind}, and {@code reason} is for the logs of both sides.
 */
public record Objection(PeerRefusal kind, String reason) {
    /** Returns an objection that the peer only logs. */
    public static Objection of(String reason) {
        return new Objection(PeerRefusal.PEER_REFUSAL_UNSPECIFIED, reason);
    }
}
