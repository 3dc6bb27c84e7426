package io.tenure.transport;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/** An appender that blocks like a full pipe until it is closed. */
public final class StalledLog extends AppenderBase<ILoggingEvent> implements AutoCloseable {
    private final CompletableFuture<Void> resumed = new CompletableFuture<>();
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private Runnable detach = () -> {};

    public StalledLog() {
        start();
    }

    /** Returns an appender that gets the SDK's lines from level INFO up. */
    public static StalledLog ofSdk() {
        StalledLog log = new StalledLog();
        Logger logger = (Logger) LoggerFactory.getLogger("io.tenure.client");
        Level before = logger.getLevel();
        logger.setLevel(Level.INFO);
        logger.addAppender(log);
        log.detach = () -> {
            logger.detachAppender(log);
            logger.setLevel(before);
        };
        return log;
    }

    @Override
    protected void append(ILoggingEvent event) {
        lines.add(event.getLevel() + " " + event.getFormattedMessage());
        resumed.join();
    }

    public void awaitStalled() {
        Await.until("a line is being written", () -> !lines.isEmpty());
    }

    public List<String> lines() {
        return List.copyOf(lines);
    }

    @Override
    public void close() {
        resumed.complete(null);
        detach.run();
    }
}
