package io.tenure.bench.harness.relay;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.random.RandomGenerator;

/** One direction between two sites, which all connections between them share. Event loop only. */
final class RelayLink {
    private static final long NANOS_PER_SECOND = 1_000_000_000L;
    /** The most bytes in flight per connection. It allows 100 MiB/s with a one-way delay of 160 ms. */
    private static final long QUEUE_BYTES_MAX = 16 << 20;

    private static final long QUEUE_BYTES_MIN = 64 << 10;
    /** A link queues a quarter of a second of its bandwidth. A longer queue would delay a narrow link by seconds. */
    private static final long QUEUE_PARTS_OF_SECOND = 4;

    private final RandomGenerator random;
    private final Set<Pipe> pipes = new LinkedHashSet<>();
    private final Set<RelayConnection> dialled = new LinkedHashSet<>();
    private LinkConditions conditions = LinkConditions.FREE;
    /** When the last queued byte will have been sent, given the bandwidth limit. */
    private long busyUntilNanos;

    RelayLink(RandomGenerator random) {
        this.random = random;
    }

    /** Changes the conditions. A cut also affects the bytes in flight. */
    void set(LinkConditions changed) {
        conditions = changed;
        busyUntilNanos = System.nanoTime();
        if (isClosed()) {
            List.copyOf(dialled).forEach(RelayConnection::close);
        }
        new ArrayList<>(pipes).forEach(Pipe::conditionsChanged);
    }

    boolean isHeld() {
        return conditions.cut() == Cut.HOLD;
    }

    boolean isClosed() {
        return conditions.cut() == Cut.CLOSE;
    }

    /** Returns the one-way delay, without jitter and queueing. */
    long delayNanos() {
        return conditions.delay().toNanos();
    }

    /** Draws the time after which a new connection breaks. Returns nothing if connections do not break. */
    OptionalLong lifeNanos() {
        long mean = conditions.meanLife().toNanos();
        return mean == 0 ? OptionalLong.empty() : OptionalLong.of((long) (-mean * Math.log(1 - random.nextDouble())));
    }

    /**
     * Reserves bandwidth for bytes that leave no earlier than {@code earliestNanos}, and returns their arrival time.
     */
    long arrivalNanos(int bytes, long nowNanos, long earliestNanos) {
        long left = nowNanos;
        if (conditions.bytesPerSecond() > 0) {
            left = Math.max(left, busyUntilNanos) + bytes * NANOS_PER_SECOND / conditions.bytesPerSecond();
            busyUntilNanos = left;
        }
        long jitter = conditions.jitter().isZero()
                ? 0
                : random.nextLong(conditions.jitter().toNanos() + 1);
        return (earliestNanos - left > 0 ? earliestNanos : left) + delayNanos() + jitter;
    }

    /** Returns how many bytes of a connection may be in flight before its sender has to wait. */
    long queueBytesMax() {
        long bytesPerSecond = conditions.bytesPerSecond();
        return bytesPerSecond == 0
                ? QUEUE_BYTES_MAX
                : Math.min(QUEUE_BYTES_MAX, Math.max(QUEUE_BYTES_MIN, bytesPerSecond / QUEUE_PARTS_OF_SECOND));
    }

    void add(Pipe pipe) {
        pipes.add(pipe);
    }

    void remove(Pipe pipe) {
        pipes.remove(pipe);
    }

    /** Registers a connection that was opened in this direction. */
    void add(RelayConnection connection) {
        dialled.add(connection);
    }

    void remove(RelayConnection connection) {
        dialled.remove(connection);
    }
}
