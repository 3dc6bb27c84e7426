package io.tenure.bench.fault.check;

/** Measures the longest gap between successful operations. Thread-safe. */
public final class Outage {
    private long last;
    private long longest;
    private long successes;

    /** Records a successful operation. */
    public synchronized void success() {
        long now = System.nanoTime();
        if (successes > 0) {
            longest = Math.max(longest, now - last);
        }
        last = now;
        successes++;
    }

    /** Forgets the gaps between successes so far. A gap that is in progress is still measured from its start. */
    public synchronized void reset() {
        longest = 0;
    }

    /** Returns the longest gap between two successes since the last reset. */
    public synchronized long longestNanos() {
        return longest;
    }

    public synchronized long successes() {
        return successes;
    }
}
