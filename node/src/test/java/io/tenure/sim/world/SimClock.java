package io.tenure.sim.world;

import io.tenure.stage.Clock;

/**
 * A node's monotonic clock, with an arbitrary offset and a drift that may change during a run (docs/internals/lease.md,
 * 1.1).
 */
public final class SimClock implements Clock {
    public static final long CLIENTS_MACHINE = 1;

    private final Timeline timeline;
    private double rate;
    private long sinceReal;
    private long sinceLocal;
    private long jumpedNanos;

    /** What the wall clock shows more than the monotonic one. */
    private long wallLeadNanos;

    /** The part of the current stop that the wall clock still has to gain, from {@link #sinceReal} backward. */
    private long suspendedNanos;

    /** A clock that shows {@code offsetNanos} now. */
    SimClock(Timeline timeline, double rate, long offsetNanos) {
        this.timeline = timeline;
        this.rate = rate;
        this.sinceReal = timeline.now();
        this.sinceLocal = offsetNanos;
        wallLeadNanos = trueWallNanos(timeline) - offsetNanos;
    }

    public static long machineOf(int node) {
        return CLIENTS_MACHINE + 1 + node;
    }

    /** Returns what a correct wall clock shows. */
    public static long trueWallMillis(Timeline timeline) {
        return trueWallNanos(timeline) / 1_000_000;
    }

    private static long trueWallNanos(Timeline timeline) {
        return 1_800_000_000_000_000_000L + timeline.now();
    }

    /** The wall clock has the rate of the monotonic one, as on Linux. */
    @Override
    public long wallMillis() {
        long aheadNanos = Math.min(suspendedNanos, Math.max(0, sinceReal - timeline.now()));
        return (nanoTime() + wallLeadNanos - aheadNanos) / 1_000_000;
    }

    /** Stops only the monotonic clock for this much real time. It must be running. */
    public void suspendFor(long nanos) {
        stopFor(nanos);
        suspendedNanos = nanos;
        wallLeadNanos += nanos;
    }

    public void moveWallClock(long nanos) {
        wallLeadNanos += nanos;
    }

    /** Corrects the wall clock, as NTP does some time after a migration. */
    public void correctWallClock() {
        wallLeadNanos += trueWallNanos(timeline) - 1_000_000 * wallMillis();
    }

    @Override
    public long nanoTime() {
        return sinceLocal + (long) (Math.max(0, timeline.now() - sinceReal) * rate);
    }

    /** Seconds on this clock per real second. */
    double rate() {
        return rate;
    }

    /** Changes the rate without a jump in time. A rate of 0 stops the clock. */
    public void changeRate(double newRate) {
        sinceLocal = nanoTime();
        sinceReal = Math.max(sinceReal, timeline.now());
        rate = newRate;
    }

    /** Stops the clock for this much real time, which it never makes up. With 0, a stopped clock runs again. */
    public void stopFor(long nanos) {
        sinceLocal = nanoTime();
        sinceReal = timeline.now() + nanos;
        suspendedNanos = 0;
    }

    public void jumpAhead(long nanos) {
        sinceLocal += nanos;
        jumpedNanos += nanos;
    }

    /** Returns the time without the jumps, during which a node can do nothing. */
    public long nanoTimeWithoutJumps() {
        return nanoTime() - jumpedNanos;
    }

    /** First real time at which this clock shows at least {@code localNanos}, if its rate stays as it is. */
    long realTimeOf(long localNanos) {
        if (localNanos <= nanoTime()) {
            return timeline.now();
        }
        if (rate <= 0 || localNanos == Long.MAX_VALUE) {
            return Timeline.NEVER;
        }
        double after = (localNanos - sinceLocal) / rate;
        if (after >= Long.MAX_VALUE / 4.0) {
            return Timeline.NEVER;
        }
        long real = sinceReal + (long) Math.ceil(after);
        while (sinceLocal + (long) ((real - sinceReal) * rate) < localNanos) {
            real++;
        }
        return real;
    }
}
