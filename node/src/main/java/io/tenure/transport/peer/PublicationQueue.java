package io.tenure.transport.peer;

import io.tenure.protocol.proto.Publication;
import io.tenure.protocol.proto.Publications;
import io.tenure.transport.ClientMemory;
import java.util.ArrayDeque;

/**
 * The publications that wait for one peer. They share a connection with Raft's messages, so only a small window of them
 * may be unacknowledged: a heartbeat never waits behind more, not even in the kernel. When the queue overflows, it is
 * emptied and the peer is told of the loss. Confined to the event loop.
 */
final class PublicationQueue {
    static final int WINDOW_BYTES = 256 << 10;
    private static final int FRAME_BYTES = 32 << 10;
    private static final int PART_OVERHEAD_BYTES = 64;

    private final ClientMemory memory;
    private final long bytesMax;
    private ArrayDeque<Publication> waiting = new ArrayDeque<>(1);
    private long waitingBytes;

    /** How much of the first waiting message has been sent. */
    private int sentBytes;

    private long unacknowledgedBytes;
    private long bytesToAcknowledge;
    private boolean hasLost;

    PublicationQueue(ClientMemory memory, long bytesMax) {
        this.memory = memory;
        this.bytesMax = bytesMax;
    }

    static int bytesOf(Publication part) {
        return PART_OVERHEAD_BYTES + part.getMessage().size();
    }

    void add(Publication publication) {
        // A single message may exceed the queue limit. Exempt it here, so that adding a heartbeat does not drop it.
        long exemptBytes = waiting.isEmpty() ? 0 : bytesOf(waiting.element());
        if (!waiting.isEmpty() && waitingBytes - exemptBytes + bytesOf(publication) > bytesMax) {
            dropAll();
        }
        waiting.add(publication);
        count(bytesOf(publication));
    }

    /** Drops all queued Pub/Sub messages. The next frame tells the peer of the loss. */
    void dropAll() {
        waiting = new ArrayDeque<>(1);
        count(-waitingBytes);
        sentBytes = 0;
        hasLost = true;
    }

    private void count(long bytes) {
        waitingBytes += bytes;
        memory.addShared(bytes);
    }

    /**
     * Resets flow control after a reconnection in either direction, because data in flight on the old connection is
     * never acknowledged.
     */
    void resetWindow() {
        unacknowledgedBytes = 0;
    }

    boolean isDrained() {
        return waiting.isEmpty() && unacknowledgedBytes == 0;
    }

    /** Takes a frame from the peer. */
    void onReceived(Publications frame) {
        unacknowledgedBytes = Math.max(0, unacknowledgedBytes - Integer.toUnsignedLong(frame.getAcknowledgedBytes()));
        bytesToAcknowledge += frame.getPartsList().stream()
                .mapToLong(PublicationQueue::bytesOf)
                .sum();
    }

    /** Returns the next frame, or null if there is nothing to send now. */
    Publications poll() {
        Publications.Builder frame = Publications.newBuilder().setLost(hasLost).setAcknowledgedBytes((int)
                Math.min(Integer.MAX_VALUE, bytesToAcknowledge));
        long endBytes = Math.min(WINDOW_BYTES, unacknowledgedBytes + FRAME_BYTES);
        while (!waiting.isEmpty() && unacknowledgedBytes < endBytes) {
            Publication part = nextPart();
            unacknowledgedBytes += bytesOf(part);
            frame.addParts(part);
        }
        boolean isEmpty = !hasLost && bytesToAcknowledge == 0 && frame.getPartsCount() == 0;
        hasLost = false;
        bytesToAcknowledge = 0;
        return isEmpty ? null : frame.build();
    }

    private Publication nextPart() {
        Publication whole = waiting.element();
        int from = sentBytes;
        int to = Math.min(whole.getMessage().size(), from + FRAME_BYTES);
        boolean isLast = to == whole.getMessage().size();
        sentBytes = isLast ? 0 : to;
        if (isLast) {
            count(-bytesOf(waiting.remove()));
        }
        if (from == 0 && isLast) {
            return whole;
        }
        return (from == 0 ? whole.toBuilder() : Publication.newBuilder())
                .setMessage(whole.getMessage().substring(from, to))
                .setContinued(!isLast)
                .build();
    }
}
