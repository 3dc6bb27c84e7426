package io.tenure.api.redis.script.lua;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;

/** The worker's list of the calls that the node has predicted for one script, with their replies. */
final class PredictedCalls {
    @SuppressWarnings("ArrayRecordComponent") // Calls are never compared as records.
    private record Call(byte[][] words, byte[] reply) {}

    private final ArrayDeque<Call> calls = new ArrayDeque<>();
    private boolean hasDeviated;

    PredictedCalls(DataInputStream in) throws IOException {
        for (int left = in.readInt(); left > 0; left--) {
            calls.add(new Call(WorkerProtocol.readCall(in), WorkerProtocol.readBytes(in, Integer.MAX_VALUE)));
        }
    }

    /** Returns the encoded reply if this is the next predicted call, and otherwise null. */
    DataInputStream replyTo(byte[][] words) {
        Call next = calls.poll();
        hasDeviated |= next == null || !Arrays.deepEquals(next.words, words);
        return hasDeviated ? null : new DataInputStream(new ByteArrayInputStream(next.reply));
    }

    /** Whether the script has made all of these calls, and no other. */
    boolean wereExact() {
        return !hasDeviated && calls.isEmpty();
    }
}
