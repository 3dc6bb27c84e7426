package io.tenure.transport.peer;

import io.tenure.protocol.Frames;
import io.tenure.protocol.proto.PeerFrame;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Collects the frames of one turn for one peer, and limits the bytes that wait for its socket. Confined to the Raft
 * agent's thread, except where noted.
 */
final class SendQueue {
    /** Writes frames on the event loop, and calls {@link #release} once they have left. It must not keep the list. */
    interface Writer {
        void write(List<PeerFrame> frames, int bytes);
    }

    private final PeerLinkLimits limits;
    private final Writer writer;
    private final AtomicInteger queuedBytes = new AtomicInteger();

    private List<PeerFrame> offered = new ArrayList<>();
    private int offeredBytes;

    /** An empty list that replaces {@link #offered} while those frames are written. */
    private List<PeerFrame> spare = new ArrayList<>();

    SendQueue(PeerLinkLimits limits, Writer writer) {
        this.limits = limits;
        this.writer = writer;
    }

    /** Returns the bytes that the kernel has not accepted yet. Any thread. */
    int queuedBytes() {
        return queuedBytes.get();
    }

    /** Takes a frame if it fits the queue. */
    boolean offer(PeerFrame frame) {
        int bytes = Frames.sizeBytes(frame);
        long queued = queuedBytes.get();
        long bound = bytes <= PeerLinkLimits.SMALL_BYTES_MAX
                ? (long) limits.queueBytesMax() + PeerLinkLimits.RESERVE_BYTES
                : limits.queueBytesMax();
        // An empty queue accepts any frame, or an oversized frame could never be sent.
        if (queued > 0 && queued + bytes > bound) {
            return false;
        }
        queuedBytes.addAndGet(bytes);
        offered.add(frame);
        offeredBytes += bytes;
        return true;
    }

    boolean hasOffered() {
        return !offered.isEmpty();
    }

    /** Writes the frames of this turn directly. Use it only if the Raft agent runs on the event loop. */
    void writeOffered() {
        if (hasOffered()) {
            List<PeerFrame> frames = offered;
            int bytes = offeredBytes;
            offered = spare;
            offeredBytes = 0;
            writer.write(frames, bytes);
            frames.clear();
            spare = frames;
        }
    }

    /** Returns a task for the event loop that writes the frames of this turn. */
    Runnable takeOffered() {
        List<PeerFrame> frames = offered;
        int bytes = offeredBytes;
        offered = new ArrayList<>();
        offeredBytes = 0;
        return () -> writer.write(frames, bytes);
    }

    /** Frees the space of frames that were sent or dropped. Any thread. */
    void release(int bytes) {
        queuedBytes.addAndGet(-bytes);
    }
}
