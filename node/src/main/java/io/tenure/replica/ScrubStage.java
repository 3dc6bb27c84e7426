package io.tenure.replica;

import io.tenure.config.SettingsScrub;
import io.tenure.stage.Clock;
import io.tenure.stage.Stage;
import io.tenure.storage.wal.Scrub;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the node's files periodically, in small rate-limited steps so that log fsyncs are not delayed. On
 * corruption, {@link #doWork} throws {@link io.tenure.storage.format.CorruptionException}, and the node must stop using
 * the files.
 */
final class ScrubStage implements Stage {
    private static final Logger LOGGER = LoggerFactory.getLogger(ScrubStage.class);
    private static final int STEP_BYTES = 64 << 10;

    /**
     * The interval between the starts of two passes is at least this many times the time that a pass needs at the rate
     * limit.
     */
    private static final long PERIOD_FACTOR = 4;

    /**
     * The stage sleeps this much longer than the rate limit requires and then catches up, so that it wakes less often.
     */
    private static final long EXTRA_SLEEP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long LOG_INTERVAL_NANOS = TimeUnit.HOURS.toNanos(1);

    private final Scrub scrub;
    private final Runnable verifyStateFiles;
    private final Clock clock;
    private final SettingsScrub settings;
    private final AtomicLong passes = new AtomicLong();

    private boolean isInProgress;
    private long beginNanos;
    private long dueNanos;
    private long loggedAtNanos;

    /**
     * The first pass waits a full interval, because startup has just read everything. Each pass begins with
     * {@code verifyStateFiles}, for the small files that {@code scrub} does not read.
     */
    ScrubStage(Scrub scrub, Runnable verifyStateFiles, Clock clock, SettingsScrub settings) {
        this.verifyStateFiles = verifyStateFiles;
        this.scrub = scrub;
        this.clock = clock;
        this.settings = settings;
        this.dueNanos = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(settings.everyMillis());
    }

    /** The number of complete passes that found no corruption. Any thread may call it. */
    long passes() {
        return passes.get();
    }

    @Override
    public String roleName() {
        return "scrub";
    }

    @Override
    public long wakeAtNanos() {
        return dueNanos;
    }

    @Override
    public int doWork() {
        long now = clock.nanoTime();
        if (now - dueNanos < 0) {
            return 0;
        }
        if (!isInProgress) {
            isInProgress = true;
            beginNanos = now;
            verifyStateFiles.run();
        }
        if (scrub.step(STEP_BYTES)) {
            endPass(clock.nanoTime());
        } else {
            long allowedNanos = beginNanos + readNanos();
            dueNanos = now - allowedNanos < 0 ? allowedNanos + EXTRA_SLEEP_NANOS : allowedNanos;
        }
        return clock.nanoTime() - dueNanos < 0 ? 0 : 1;
    }

    @Override
    public void onClose() {
        scrub.close();
    }

    /** How long the bytes read so far in this pass should take at the rate limit. */
    private long readNanos() {
        return (long) (scrub.bytes() * (double) TimeUnit.SECONDS.toNanos(1) / settings.bytesPerSecondMax());
    }

    private void endPass(long now) {
        isInProgress = false;
        long tookNanos = now - beginNanos;
        dueNanos = beginNanos
                + Math.max(TimeUnit.MILLISECONDS.toNanos(settings.everyMillis()), PERIOD_FACTOR * readNanos());
        if (!scrub.hasVerifiedAll()) {
            return; // Only a pass that covered all files counts as completed.
        }
        boolean first = passes.getAndIncrement() == 0;
        if (first || now - loggedAtNanos >= LOG_INTERVAL_NANOS) {
            loggedAtNanos = now;
            LOGGER.info(
                    "scrub: all files are intact (pass {} since the start; {} KiB in {} ms)",
                    passes.get(),
                    scrub.bytes() >> 10,
                    TimeUnit.NANOSECONDS.toMillis(tookNanos));
        }
    }
}
