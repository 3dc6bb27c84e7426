package io.tenure.server.cli;

import ch.qos.logback.classic.ClassicConstants;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/**
 * Sends a node's log to standard output, unless the user has a Logback file. This is code, because reading an XML file
 * and parsing a pattern would load hundreds of classes at each start.
 */
public final class DefaultLogging extends ContextAwareBase implements Configurator {
    @Override
    public ExecutionStatus configure(LoggerContext loggers) {
        if (hasLogbackFile()) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(loggers);
        encoder.setCharset(StandardCharsets.UTF_8);
        encoder.setLayout(new Line());
        encoder.start();
        ConsoleAppender<ILoggingEvent> out = new ConsoleAppender<>();
        out.setContext(loggers);
        out.setEncoder(encoder);
        out.start();

        Logger root = loggers.getLogger(Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.INFO);
        root.addAppender(out);
        // The setting logLevel does not apply to the libraries.
        loggers.getLogger("io.netty").setLevel(Level.WARN);
        loggers.getLogger("net.openhft").setLevel(Level.WARN);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    private static boolean hasLogbackFile() {
        return System.getProperty(ClassicConstants.CONFIG_FILE_PROPERTY) != null
                || DefaultLogging.class.getResource("/" + ClassicConstants.TEST_AUTOCONFIG_FILE) != null
                || DefaultLogging.class.getResource("/" + ClassicConstants.AUTOCONFIG_FILE) != null;
    }

    /** Formats an event as one line, followed by the stack trace if it has one. */
    static final class Line extends LayoutBase<ILoggingEvent> {
        private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                        "yyyy-MM-dd'T'HH:mm:ss.SSSX", Locale.ROOT)
                .withZone(ZoneOffset.UTC);
        private static final int LEVEL_COLUMNS = 5;

        @Override
        public String doLayout(ILoggingEvent event) {
            String level = (event.getLevel() + " ").substring(0, LEVEL_COLUMNS);
            String logger = event.getLoggerName();
            return TIME.format(event.getInstant()) + " " + level + " [" + event.getThreadName() + "] "
                    + logger.substring(logger.lastIndexOf('.') + 1) + ": " + event.getFormattedMessage()
                    + System.lineSeparator() + ThrowableProxyUtil.asString(event.getThrowableProxy());
        }
    }
}
