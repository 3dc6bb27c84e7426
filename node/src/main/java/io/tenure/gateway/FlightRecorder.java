package io.tenure.gateway;

import io.tenure.model.status.CommitTimes;
import io.tenure.model.status.CountsByNode;
import io.tenure.protocol.proto.SlowWrite;
import io.tenure.stage.LatencyHistogram;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Records where slow writes spend their time, from request to response. It samples the oldest write of each commit,
 * keeps the slowest of each second, and sums up the slowest 1%. Only the gateway's thread records and calls
 * {@link #slowest}; any thread may read the sums, which may lag slightly.
 */
public final class FlightRecorder {
    /** The slowest write is kept for each of this many seconds. Seconds without writes do not count. */
    static final int SECONDS_MAX = 600;

    static final int REPORTED_MAX = 20;

    private static final long NANOS_PER_SECOND = 1_000_000_000;

    /**
     * Each write slower than the p99 estimate multiplies the estimate by this factor. It takes 99 faster writes to undo
     * one rise.
     */
    private static final double RISE = 1.1;

    private static final double FALL = Math.pow(RISE, -1.0 / 99);

    private record TimedWrite(long arrivedAtNanos, CommitTimes times, long respondedAtNanos) {
        long nanos() {
            return respondedAtNanos - arrivedAtNanos;
        }

        long queueNanos() {
            return times.appendedAtNanos() - arrivedAtNanos;
        }

        long commitNanos() {
            return times.committedAtNanos() - times.appendedAtNanos();
        }

        long applyNanos() {
            return respondedAtNanos - times.committedAtNanos();
        }
    }

    private final LatencyHistogram writes = new LatencyHistogram();
    private final ArrayDeque<TimedWrite> slowestBySecond = new ArrayDeque<>();
    private double p99Nanos = 1_000_000;

    // The following counters cover only the slowest 1% of the sampled writes.
    private final CountsByNode closedBy = new CountsByNode();
    private long queueNanos;
    private long commitNanos;
    private long applyNanos;
    private long ownFsyncNanos;

    FlightRecorder() {}

    /** Records a successful write. {@code times} is null unless the Raft agent has sampled this write. */
    void onResponse(long arrivedAtNanos, CommitTimes times, long now) {
        writes.add(now - arrivedAtNanos);
        // Skip a request that arrived after its entry was appended, as a retry or a failed condition can.
        if (times != null && times.appendedAtNanos() - arrivedAtNanos >= 0) {
            TimedWrite write = new TimedWrite(arrivedAtNanos, times, now);
            keep(write);
            sumUp(write);
        }
    }

    private void keep(TimedWrite write) {
        TimedWrite last = slowestBySecond.peekLast();
        if (last != null && second(last) == second(write)) {
            if (write.nanos() <= last.nanos()) {
                return;
            }
            slowestBySecond.removeLast();
        } else if (slowestBySecond.size() == SECONDS_MAX) {
            slowestBySecond.removeFirst();
        }
        slowestBySecond.add(write);
    }

    private static long second(TimedWrite write) {
        return Math.floorDiv(write.respondedAtNanos, NANOS_PER_SECOND);
    }

    private void sumUp(TimedWrite write) {
        boolean isSlow = write.nanos() > p99Nanos;
        p99Nanos = Math.max(1, p99Nanos * (isSlow ? RISE : FALL));
        if (isSlow) {
            long fsyncNanos = write.times.ownFsyncNanos();
            closedBy.increment(write.times.closedBy());
            queueNanos += write.queueNanos();
            commitNanos += write.commitNanos();
            applyNanos += write.applyNanos();
            ownFsyncNanos += fsyncNanos == CommitTimes.NOT_SYNCED ? write.commitNanos() : fsyncNanos;
        }
    }

    /** Returns the slowest recorded writes, the slowest first. */
    List<SlowWrite> slowest(long now) {
        return slowestBySecond.stream()
                .sorted(Comparator.comparingLong(TimedWrite::nanos).reversed())
                .limit(REPORTED_MAX)
                .map(write -> encode(write, now))
                .toList();
    }

    private static SlowWrite encode(TimedWrite write, long now) {
        SlowWrite.Builder encoded = SlowWrite.newBuilder()
                .setAgeMillis(TimeUnit.NANOSECONDS.toMillis(now - write.respondedAtNanos))
                .setIndex(write.times.index())
                .setQueueMicros(TimeUnit.NANOSECONDS.toMicros(write.queueNanos()))
                .setCommitMicros(TimeUnit.NANOSECONDS.toMicros(write.commitNanos()))
                .setApplyMicros(TimeUnit.NANOSECONDS.toMicros(write.applyNanos()))
                .setClosedBy(write.times.closedBy());
        if (write.times.ownFsyncNanos() != CommitTimes.NOT_SYNCED) {
            encoded.setOwnForceMicros(TimeUnit.NANOSECONDS.toMicros(write.times.ownFsyncNanos()));
        }
        return encoded.build();
    }

    /** The latencies of all successful writes. */
    public LatencyHistogram writes() {
        return writes;
    }

    /** The number of slow writes for which this member's acknowledgment completed the majority. */
    public long closedBy(int member) {
        return closedBy.of(member);
    }

    /** The total time of the slow writes from arrival to append. */
    public long queueNanos() {
        return queueNanos;
    }

    /** The total time of the slow writes from append to commit. */
    public long commitNanos() {
        return commitNanos;
    }

    /** The total time of the slow writes from commit to response. */
    public long applyNanos() {
        return applyNanos;
    }

    /** The part of {@link #commitNanos} during which this node's own fsync had not finished. */
    public long ownFsyncNanos() {
        return ownFsyncNanos;
    }
}
