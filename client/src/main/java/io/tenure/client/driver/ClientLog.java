package io.tenure.client.driver;

import io.tenure.protocol.OutputQueue;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The SDK's only way to log. The application's logger may block, which must not delay a renewal, so it is called on the
 * thread of an {@link OutputQueue}. A process that never logs does not initialize SLF4J. Formats and arguments are
 * those of SLF4J, and the arguments must not change afterwards. Thread-safe.
 */
public final class ClientLog {
    /** The assumed size of an exception with its stack trace. */
    private static final int EXCEPTION_CHARS = 2048;

    private static final OutputQueue QUEUE = new OutputQueue(
            "tenure-log",
            count -> LoggerFactory.getLogger("io.tenure.client.TenureClient")
                    .warn("{} log lines were dropped, because the logger was blocked or too slow", count));

    private final Class<?> source;

    /** Creates a log whose logger has the name of this class. */
    public ClientLog(Class<?> source) {
        this.source = source;
    }

    public void debug(String format, Object... arguments) {
        add(false, arguments, () -> logger().debug(format, arguments));
    }

    public void info(String format, Object... arguments) {
        add(false, arguments, () -> logger().info(format, arguments));
    }

    public void warn(String format, Object... arguments) {
        add(false, arguments, () -> logger().warn(format, arguments));
    }

    public void error(String format, Object... arguments) {
        add(true, arguments, () -> logger().error(format, arguments));
    }

    private Logger logger() {
        return LoggerFactory.getLogger(source);
    }

    static void add(boolean isError, Object[] arguments, Runnable write) {
        long chars = 0;
        for (Object argument : arguments) {
            if (argument instanceof String text) {
                chars += text.length();
            } else if (argument instanceof Throwable) {
                chars += EXCEPTION_CHARS;
            }
        }
        QUEUE.add(chars, isError, write);
    }

    /** Waits until the logger has taken all lines of this process, and returns whether it has. */
    public static boolean awaitWritten(Duration longest) {
        return QUEUE.awaitWritten(longest);
    }
}
