package io.tenure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

final class LogFileListenerTest {
    private static final LoggerContext LOGGERS = new LoggerContext();

    @Test
    void theFileHasAllLinesAndTheConsoleOnlyThoseOfTheFailedTest(@TempDir Path directory) throws Exception {
        LOGGERS.setMDCAdapter(new LogbackMDCAdapter());
        JoranConfigurator configurator = new JoranConfigurator();
        configurator.setContext(LOGGERS);
        configurator.doConfigure(getClass().getResource("/logback-test.xml"));
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        PrintStream console = new PrintStream(printed, true, StandardCharsets.UTF_8);

        LauncherFactory.create(LauncherConfig.builder()
                        .enableTestExecutionListenerAutoRegistration(false)
                        .addTestExecutionListeners(new LogFileListener(directory, () -> console, () -> LOGGERS))
                        .build())
                .execute(LauncherDiscoveryRequestBuilder.request()
                        .selectors(selectClass(Sample.class))
                        .build());
        LOGGERS.stop();

        Path file = directory.resolve(Sample.class.getName() + ".log");
        assertThat(file).content().contains("an expected error", "the cause");
        assertThat(printed.toString(StandardCharsets.UTF_8))
                .contains("secondFails() failed", file.toString(), "the cause")
                .doesNotContain("an expected error");
    }

    /** Only the test above runs this class, because Surefire ignores nested classes. */
    @TestMethodOrder(MethodOrderer.MethodName.class)
    static final class Sample {
        @Test
        void firstPasses() {
            LOGGERS.getLogger("node").error("an expected error");
        }

        @Test
        void secondFails() {
            LOGGERS.getLogger("node").error("the cause");
            throw new AssertionError("on purpose");
        }
    }
}
