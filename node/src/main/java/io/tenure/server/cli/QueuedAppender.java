package io.tenure.server.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import io.tenure.protocol.OutputQueue;
import java.time.Duration;

/**
 * Calls another appender on a thread of its own. Logback's {@code AsyncAppender} would neither count what it drops, nor
 * limit its memory, nor keep space for errors.
 */
final class QueuedAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
    /** The assumed size of an exception with its stack trace. */
    private static final long EXCEPTION_CHARS = 4096;

    private static final Duration STOP_WAIT = Duration.ofSeconds(1);

    final OutputQueue queue = new OutputQueue("tenure-log", this::reportDropped);

    private final LoggerContext loggers;
    private final Appender<ILoggingEvent> target;

    QueuedAppender(LoggerContext loggers, Appender<ILoggingEvent> target) {
        this.loggers = loggers;
        this.target = target;
        setContext(loggers);
        setName(target.getName());
        queue.keepThread();
        start();
    }

    @Override
    protected void append(ILoggingEvent event) {
        // Only the calling thread knows these, and a user's pattern may ask for them.
        event.prepareForDeferredProcessing();
        event.getCallerData();
        long chars = String.valueOf(event.getFormattedMessage()).length()
                + (event.getThrowableProxy() == null ? 0 : EXCEPTION_CHARS);
        queue.add(chars, event.getLevel().isGreaterOrEqual(Level.ERROR), () -> target.doAppend(event));
    }

    private void reportDropped(long count) {
        target.doAppend(new LoggingEvent(
                QueuedAppender.class.getName(),
                loggers.getLogger(NodeOutput.class),
                Level.WARN,
                "{} log lines were dropped, because the log was blocked or too slow",
                null,
                new Object[] {count}));
    }

    /** Logback calls this before it reloads its file, and in its shutdown hook. A stalled target would never stop. */
    @Override
    public void stop() {
        if (isStarted()) {
            super.stop();
            queue.add(0, true, target::stop);
            queue.releaseThread();
            queue.awaitWritten(STOP_WAIT);
        }
    }
}
