package io.tenure.stage;

/** A node's clocks. Any thread may read them. */
@FunctionalInterface
public interface Clock {
    /** The clocks of this machine. */
    record OfMachine(long machineId) implements Clock {
        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public long wallMillis() {
            return System.currentTimeMillis();
        }
    }

    /**
     * Returns the monotonic time in nanoseconds, of which only differences are meaningful. It is never cached, because
     * a cached time would be wrong after a pause.
     */
    long nanoTime();

    /** Returns the wall clock's time. Unless it is overridden, that clock is never set, and stops with the other. */
    default long wallMillis() {
        return Math.floorDiv(nanoTime(), 1_000_000);
    }

    /** Returns the ID of the machine that has these clocks, or 0 if it is unknown. */
    default long machineId() {
        return 0;
    }
}
