package io.tenure.sim.world;

import java.util.ArrayDeque;

/** The frames of one main connection that wait for a link with limited bandwidth. They leave one after the other. */
public final class SendQueue {
    public static final long UNLIMITED = 0;

    private static final long NANOS_PER_SECOND = 1_000_000_000;

    private record Frame(int bytes, Runnable leave) {}

    private final Timeline timeline;
    private final ArrayDeque<Frame> frames = new ArrayDeque<>();
    private long bytesPerSecond = UNLIMITED;
    private long firstSinceNanos;
    private long queuedBytes;
    private long sentBytes;

    /** Identifies the current timer, so that timers set before a bandwidth change are ignored. */
    private long timer;

    SendQueue(Timeline timeline) {
        this.timeline = timeline;
    }

    /** Changes the bandwidth. The first frame starts again. */
    public void limit(long newBytesPerSecond) {
        bytesPerSecond = newBytesPerSecond;
        startFirst();
    }

    /** Runs {@code leave} once the frame's last byte has been sent. */
    void add(int bytes, Runnable leave) {
        frames.add(new Frame(bytes, leave));
        queuedBytes += bytes;
        if (frames.size() == 1) {
            startFirst();
        }
    }

    /** Returns how much of the first frame has been sent. */
    long partialBytes() {
        return frames.isEmpty() ? 0 : (timeline.now() - firstSinceNanos) * bytesPerSecond / NANOS_PER_SECOND;
    }

    public long sentBytes() {
        return sentBytes + partialBytes();
    }

    public long queuedBytes() {
        return queuedBytes - partialBytes();
    }

    private void startFirst() {
        long number = ++timer;
        while (bytesPerSecond == UNLIMITED && !frames.isEmpty()) {
            finishFirst();
        }
        if (!frames.isEmpty()) {
            firstSinceNanos = timeline.now();
            timeline.in(frames.peek().bytes * NANOS_PER_SECOND / bytesPerSecond, () -> {
                if (number == timer) {
                    finishFirst();
                    startFirst();
                }
            });
        }
    }

    private void finishFirst() {
        Frame frame = frames.remove();
        queuedBytes -= frame.bytes;
        sentBytes += frame.bytes;
        frame.leave.run();
    }
}
