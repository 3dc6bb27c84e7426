package io.tenure.transport;

import io.tenure.stage.Clock;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/** Rate-limits log lines that others can trigger at will, and counts the rest. Confined to one thread. */
public final class RateLimitedLog {
    private static final int LINES_MAX = 20;
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(60);

    private final Logger logger;
    private final Clock clock;
    private long periodStartNanos;
    private int lines;
    private long leftOut;

    public RateLimitedLog(Logger logger, Clock clock) {
        this.logger = logger;
        this.clock = clock;
        this.periodStartNanos = clock.nanoTime();
    }

    /** Logs a warning, unless there were too many lines lately. */
    public void warn(String format, Object... arguments) {
        if (isRoom()) {
            logger.warn(format, arguments);
        }
    }

    /** Logs at INFO level, unless the rate limit is reached. */
    public void info(String format, Object... arguments) {
        if (isRoom()) {
            logger.info(format, arguments);
        }
    }

    private boolean isRoom() {
        long nowNanos = clock.nanoTime();
        if (nowNanos - periodStartNanos >= PERIOD_NANOS) {
            if (leftOut > 0) {
                logger.warn("{} similar log lines were suppressed", leftOut);
            }
            periodStartNanos = nowNanos;
            lines = 0;
            leftOut = 0;
        }
        if (lines < LINES_MAX) {
            lines++;
            return true;
        }
        leftOut++;
        return false;
    }
}
