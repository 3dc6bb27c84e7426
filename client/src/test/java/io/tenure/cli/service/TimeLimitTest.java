package io.tenure.cli.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TimeLimitTest {
    @Test
    void aSlowCommandIsNamedWhileItStillRuns() throws IOException {
        List<String> warnings = new ArrayList<>();
        Duration timeout = Duration.ofSeconds(20);
        assertThat(new TimeLimit("it", timeout, warnings::add).warnAfter()).hasSeconds(30);
        Process process = new ProcessBuilder("sleep", "600").start();
        TimeLimit limit = new TimeLimit("it", timeout, Duration.ofMillis(10), warning -> {
            warnings.add(warning);
            process.destroyForcibly();
        });
        assertThat(limit.await(process)).isEqualTo("it failed with exit code 137");
        assertThat(warnings).singleElement().asString().contains("still running", "process " + process.pid());
    }
}
