package io.tenure.api.redis;

import io.tenure.api.redis.resp.Reply;
import java.util.ArrayDeque;
import java.util.List;

/**
 * The replies of a connection that are not encoded yet. A long reply is taken apart, so that each step encodes little.
 */
final class ReplyQueue {
    private static final int PARTS_A_STEP = 16;

    /** A deque that has grown beyond this size is replaced, because it never shrinks. */
    private static final int USUAL_PARTS_MAX = 64;

    private ArrayDeque<Reply> parts = new ArrayDeque<>(1);
    private boolean isEnlarged;
    private long heldBytes;

    void add(Reply reply) {
        parts.add(reply);
        heldBytes += reply.heldBytes();
    }

    boolean isEmpty() {
        return parts.isEmpty();
    }

    long heldBytes() {
        return heldBytes;
    }

    void writeSome(SocketOutput output, boolean resp3) {
        for (int i = 0; i < PARTS_A_STEP && !parts.isEmpty(); i++) {
            isEnlarged |= parts.size() > USUAL_PARTS_MAX;
            Reply reply = parts.poll();
            reply.writeStart(output.buffer(), resp3);
            List<Reply> inner = reply.parts();
            for (int place = inner.size() - 1; place >= 0; place--) {
                parts.addFirst(inner.get(place));
            }
            heldBytes -= reply.ownBytes();
        }
        if (parts.isEmpty() && isEnlarged) {
            clear();
        }
    }

    void clear() {
        parts = new ArrayDeque<>(1);
        isEnlarged = false;
        heldBytes = 0;
    }
}
