package io.tenure;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.OutputStreamAppender;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.slf4j.LoggerFactory;

/**
 * Sends the log of the code under test to {@code target/test-logs/CLASS.log}, and prints the lines of a test that
 * fails. JUnit loads it as a service. With {@code -Dtest.log=LEVEL}, the log stays on the console.
 *
 * <p>The programs that share {@code logback-test.xml}, such as the simulator and {@code bench.jar}, still log to the
 * console.
 */
public final class LogFileListener implements TestExecutionListener {
    private static final int PRINTED_LINES_MAX = 200;

    private final Path directory;
    private final Supplier<PrintStream> console;
    private final Supplier<Object> loggers;
    private final Map<UniqueId, Long> startOffsets = new ConcurrentHashMap<>();
    private Path file;
    private Level rootLevel;

    /** Creates the listener. JUnit's service loader calls this constructor. */
    public LogFileListener() {
        this(
                Path.of("target", "test-logs"),
                () -> System.out,
                () -> System.getProperty("test.log") == null ? LoggerFactory.getILoggerFactory() : null);
    }

    /** Does nothing unless {@code loggers} returns the context of Logback. */
    LogFileListener(Path directory, Supplier<PrintStream> console, Supplier<Object> loggers) {
        this.directory = directory;
        this.console = console;
        this.loggers = loggers;
    }

    @Override
    public synchronized void executionStarted(TestIdentifier test) {
        if (test.getSource().orElse(null) instanceof ClassSource source
                && test.getUniqueIdObject().getSegments().size() == 2 // the engine and a top-level class
                && loggers.get() instanceof LoggerContext context) {
            switchFile(context.getLogger(Logger.ROOT_LOGGER_NAME), directory.resolve(source.getClassName() + ".log"));
        }
        if (file != null) {
            startOffsets.put(test.getUniqueIdObject(), file.toFile().length());
        }
    }

    private void switchFile(Logger root, Path next) {
        if (!(root.getAppender("OUT") instanceof OutputStreamAppender<ILoggingEvent> appender)) {
            return;
        }
        // Restore the root log level, which a command-line test may have changed through a node's settings.
        rootLevel = rootLevel == null ? root.getLevel() : rootLevel;
        root.setLevel(rootLevel);
        try {
            Files.createDirectories(directory);
            appender.setOutputStream(new FileOutputStream(next.toFile())); // This closes the previous file.
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        file = next;
    }

    @Override
    public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
        Long offset = startOffsets.remove(test.getUniqueIdObject());
        if (offset == null || result.getStatus() != TestExecutionResult.Status.FAILED) {
            return;
        }
        List<String> lines = linesFrom(offset);
        if (!lines.isEmpty()) {
            List<String> last = lines.subList(Math.max(0, lines.size() - PRINTED_LINES_MAX), lines.size());
            console.get()
                    .printf(
                            "%s failed. These are the last %d of the %d lines that it logged to %s:%n%s%n",
                            test.getDisplayName(),
                            last.size(),
                            lines.size(),
                            file.toAbsolutePath(),
                            String.join(System.lineSeparator(), last));
        }
    }

    private List<String> linesFrom(long offset) {
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(offset);
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
