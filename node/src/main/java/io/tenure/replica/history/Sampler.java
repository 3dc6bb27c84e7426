package io.tenure.replica.history;

import io.tenure.protocol.Limits;
import io.tenure.raft.Freshness;
import io.tenure.stage.Clock;
import io.tenure.storage.history.Mark;
import io.tenure.storage.history.MarkFiles;
import java.time.InstantSource;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** Relates the applied index to the wall clock once a second, while the node's data is known to be current. */
final class Sampler {
    private static final long EVERY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long AGE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
    /**
     * The shortest time between two samples: it applies after a discarded sample, or while a reader waits for a sample.
     */
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(Limits.orShrunk(100, 1));
    /**
     * If the wall clock and the monotonic clock move apart by more than this between two samples, the wall clock was
     * set, or the machine was suspended.
     */
    private static final long JUMP_MILLIS = 1_000;

    private final HistoryStage.Present present;
    private final Clock clock;
    private final InstantSource wallClock;
    private final MarkFiles marks;
    private long dueNanos = Long.MIN_VALUE;
    private long lastNanos;
    private Mark last = new Mark(0, 0, 0);
    private boolean isCurrent;

    /** The wall clock minus the monotonic clock, at the last sample, even if that was discarded. */
    private long offsetMillis;

    /** Whether the clock has jumped since the last sample that counted. */
    private boolean hasJumped;

    /** Only a confirmation after this time shows that the data is current. */
    private long doubtedUntilNanos = Long.MIN_VALUE;

    Sampler(HistoryStage.Present present, Clock clock, InstantSource wallClock, MarkFiles marks) {
        this.present = present;
        this.clock = clock;
        this.wallClock = wallClock;
        this.marks = marks;
        offsetMillis = wallClock.millis() - TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }

    long dueNanos() {
        return dueNanos;
    }

    /**
     * Returns whether the time of this applied entry will be known after the next sample, and if so takes that sample
     * early.
     */
    boolean willDate(long index) {
        boolean isMissing = isCurrent && index > last.index();
        if (isMissing) {
            dueNanos = lastNanos + PAUSE_NANOS;
        }
        return isMissing;
    }

    /**
     * Records the applied index with the current time. The index is read first, so that it includes no write after that
     * time. The data's age is measured last, so that a pause makes it look older.
     */
    void sample() {
        long index = present.appliedIndex().getAsLong();
        long clusterMillis = present.clusterMillis().getAsLong();
        long timeMillis = wallClock.millis();
        Freshness freshness = present.freshness().get();
        OptionalLong since = freshness == null ? OptionalLong.empty() : freshness.sinceNanos(index);
        long now = clock.nanoTime();
        detectJump(timeMillis, now);
        isCurrent =
                since.isPresent() && since.getAsLong() > doubtedUntilNanos && now - since.getAsLong() <= AGE_NANOS_MAX;
        dueNanos = now + (isCurrent ? EVERY_NANOS : PAUSE_NANOS);
        if (isCurrent) {
            last = new Mark(timeMillis, index, clusterMillis);
            lastNanos = now;
            marks.add(last, hasJumped);
            hasJumped = false;
        }
    }

    /**
     * A suspended machine stops its monotonic clock, so older confirmations still look recent. A leader that wakes up
     * even confirms its own data until its lease ends.
     */
    private void detectJump(long timeMillis, long now) {
        long jumpMillis = timeMillis - TimeUnit.NANOSECONDS.toMillis(now) - offsetMillis;
        offsetMillis += jumpMillis;
        hasJumped |= Math.abs(jumpMillis) > JUMP_MILLIS;
        if (jumpMillis > JUMP_MILLIS) {
            doubtedUntilNanos =
                    now + TimeUnit.MILLISECONDS.toNanos(present.leaseMillis().getAsLong());
        }
    }
}
