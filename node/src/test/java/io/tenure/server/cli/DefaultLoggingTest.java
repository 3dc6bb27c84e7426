package io.tenure.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DefaultLoggingTest {
    @ParameterizedTest
    @CsvSource({"INFO, io.tenure.Node, false", "ERROR, plain, true"})
    void aLineKeepsTheFormatThatLogCollectorsParse(String level, String logger, boolean hasFailure) {
        LoggerContext loggers = new LoggerContext();
        PatternLayout pattern = new PatternLayout();
        pattern.setContext(loggers);
        pattern.setPattern("%d{yyyy-MM-dd'T'HH:mm:ss.SSSX, UTC} %-5level [%thread] %logger{0}: %msg%n");
        pattern.start();
        Exception failure = new IOException("outer", new IllegalStateException("inner"));
        failure.addSuppressed(new IOException("suppressed"));
        LoggingEvent event = new LoggingEvent(
                "", loggers.getLogger(logger), Level.valueOf(level), "a {}", hasFailure ? failure : null, new Object[] {
                    1
                });

        assertThat(new DefaultLogging.Line().doLayout(event)).isEqualTo(pattern.doLayout(event));
    }
}
