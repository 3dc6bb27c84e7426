package io.tenure.server.cli;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import io.tenure.command.QueuedMessages;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/**
 * Puts queues in front of a node's log and standard error, so that a stalled one neither stops the node nor keeps it
 * from exiting. Each destination has its own queue, and works while another is stalled. Thread-safe.
 */
final class NodeOutput {
    private static final Duration WAIT = Duration.ofSeconds(1);

    private final List<QueuedAppender> appenders = new CopyOnWriteArrayList<>();
    private volatile QueuedMessages messages;

    /** Changes the log of the whole JVM, and returns the writer to use instead of {@code err}. */
    PrintWriter start(String program, PrintWriter err) {
        LoggerContext loggers = (LoggerContext) LoggerFactory.getILoggerFactory();
        // A Logback file with scan="true" gets new appenders whenever it changes.
        loggers.addConfigurationEventListener(event -> queueAppenders(loggers));
        queueAppenders(loggers);
        messages = new QueuedMessages(program, err);
        messages.keepThread();
        Runtime.getRuntime().addShutdownHook(new Thread(this::awaitWritten, "tenure-log-exit"));
        return new PrintWriter(messages, true);
    }

    private synchronized void queueAppenders(LoggerContext loggers) {
        appenders.removeIf(appender -> !appender.isStarted());
        IdentityHashMap<Appender<ILoggingEvent>, QueuedAppender> queued = new IdentityHashMap<>();
        for (Logger logger : loggers.getLoggerList()) {
            List<Appender<ILoggingEvent>> attached = new ArrayList<>();
            logger.iteratorForAppenders().forEachRemaining(attached::add);
            for (Appender<ILoggingEvent> direct : attached) {
                if (!(direct instanceof QueuedAppender)) {
                    logger.addAppender(queued.computeIfAbsent(direct, target -> new QueuedAppender(loggers, target)));
                    logger.detachAppender(direct);
                }
            }
        }
        appenders.addAll(queued.values());
    }

    /**
     * Waits for the last lines before an exit. A log that is too slow for all of them gets only the errors. There is no
     * wait for a destination that has been stalled for a while.
     */
    void awaitWritten() {
        for (QueuedAppender appender : appenders) {
            if (!appender.queue.awaitWritten(WAIT)) {
                appender.queue.keepOnlyErrors();
                appender.queue.awaitWritten(WAIT);
            }
        }
        if (messages != null) {
            messages.close();
        }
    }
}
