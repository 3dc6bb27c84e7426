package io.tenure.transport;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.tenure.client.driver.ClientLog;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/** Collects what the node and its libraries log from level INFO up, until it is closed. */
public final class LoggedLines extends AppenderBase<ILoggingEvent> implements AutoCloseable {
    /** Marks a line that was logged with an exception. */
    public static final String STACK_TRACE = " with a stack trace of ";

    private final Logger logger = (Logger) LoggerFactory.getLogger("io");
    private final Level levelBefore = logger.getLevel();
    private final List<String> lines = new CopyOnWriteArrayList<>();

    public LoggedLines() {
        ClientLog.awaitWritten(Await.TIMEOUT); // The SDK may still have lines of earlier tests.
        start();
        logger.setLevel(Level.INFO);
        logger.setAdditive(false);
        logger.addAppender(this);
    }

    @Override
    protected void append(ILoggingEvent event) {
        lines.add(event.getLevel() + " " + event.getFormattedMessage()
                + (event.getThrowableProxy() == null
                        ? ""
                        : STACK_TRACE + event.getThrowableProxy().getClassName()));
    }

    public List<String> lines() {
        ClientLog.awaitWritten(Await.TIMEOUT);
        return List.copyOf(lines);
    }

    /** Waits for a line that has this text. */
    public void await(String text) {
        try {
            Await.until(text, () -> lines.stream().anyMatch(line -> line.contains(text)));
        } catch (AssertionError e) {
            throw new AssertionError("no line has \"" + text + "\" in " + lines, e);
        }
    }

    @Override
    public void close() {
        logger.detachAppender(this);
        logger.setAdditive(true);
        logger.setLevel(levelBefore);
    }
}
