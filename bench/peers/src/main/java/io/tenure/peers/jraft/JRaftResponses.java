package io.tenure.peers.jraft;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Encodes a node's responses as a status byte and a payload. */
final class JRaftResponses {
    static final byte DONE = 0;
    /** The payload is the leader's port in four bytes, or 0 if the leader is unknown. */
    static final byte NOT_LEADER = 1;
    /** The payload is an error message. The request's outcome is unknown. */
    static final byte FAILED = 2;

    private JRaftResponses() {}

    static KvMessage done(byte[] result) {
        return new KvMessage(
                ByteBuffer.allocate(1 + result.length).put(DONE).put(result).array());
    }

    static KvMessage notLeader(int leaderPort) {
        return new KvMessage(
                ByteBuffer.allocate(5).put(NOT_LEADER).putInt(leaderPort).array());
    }

    static KvMessage failed(String reason) {
        byte[] text = reason.getBytes(StandardCharsets.UTF_8);
        return new KvMessage(
                ByteBuffer.allocate(1 + text.length).put(FAILED).put(text).array());
    }
}
