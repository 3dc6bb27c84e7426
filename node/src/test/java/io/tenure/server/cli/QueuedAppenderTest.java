package io.tenure.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import io.tenure.protocol.OutputQueue;
import io.tenure.transport.Await;
import io.tenure.transport.StalledLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class QueuedAppenderTest {
    @Test
    void aLogThatResumesGetsTheErrorsAndTheNumberOfDroppedLines() {
        LoggerContext loggers = new LoggerContext();
        loggers.setMDCAdapter(new LogbackMDCAdapter());
        Logger logger = loggers.getLogger("node");
        StalledLog log = new StalledLog();
        QueuedAppender appender = new QueuedAppender(loggers, log);
        logger.addAppender(appender);
        try (log) {
            logger.info("first");
            log.awaitStalled();
            String large = "x".repeat((int) OutputQueue.BYTES_MAX / 5);
            for (int i = 0; i < 10; i++) {
                logger.warn(large);
            }
            logger.error(large);
        } finally {
            appender.stop();
        }

        Await.until("the log has stopped", () -> !log.isStarted());
        assertThat(log.lines())
                .map(line -> line.replaceAll("x+", "x"))
                .containsExactly(
                        "INFO first",
                        "WARN x",
                        "WARN x",
                        "WARN 8 log lines were dropped, because the log was blocked or too slow",
                        "ERROR x");
    }
}
