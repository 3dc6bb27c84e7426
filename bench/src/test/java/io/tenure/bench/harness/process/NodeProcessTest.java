package io.tenure.bench.harness.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.testing.GrowingTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses a shell script in place of a node. */
final class NodeProcessTest {

    @TempDir
    Path folder;

    private NodeProcess process;

    @AfterEach
    void kill() throws Exception {
        process.kill();
    }

    private void start(String script) throws IOException {
        process = new NodeProcess(List.of("sh", "-c", script), folder.resolve("out"));
        process.start();
    }

    @Test
    void aProcessThatIgnoresSigtermEndsOnSigkill() throws Exception {
        start("trap '' TERM; echo ready; while true; do sleep 0.1; done");
        awaitOutput("ready");
        assertThatThrownBy(() -> process.terminate(Duration.ofMillis(300)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("did not end in 0 s after TERM; its last output was: ready");
        assertThat(process.isRunning()).isTrue();
        process.kill();
        assertThat(process.isRunning()).isFalse();
    }

    @Test
    void aProcessEndsOnSigtermAndReportsItsExitCode() throws Exception {
        start("trap 'exit 7' TERM; echo ready; while true; do sleep 0.05; done");
        awaitOutput("ready");
        assertThat(process.terminate(Await.TIMEOUT)).isEqualTo(7);
    }

    @Test
    void aPausedProcessPrintsNothingUntilResumed() throws Exception {
        start("while true; do echo tick; sleep 0.01; done");
        awaitOutput("tick");
        process.pause();
        assertThat(process.isPaused()).isTrue();
        // The signal may take a moment to stop the output.
        GrowingTime.fromMillis(200, time -> {
            Await.pause(time);
            long size = Files.size(folder.resolve("out"));
            Await.pause(time);
            GrowingTime.needsTime(
                    () -> assertThat(Files.size(folder.resolve("out"))).isEqualTo(size));
        });
        long size = sizeOfOutput();
        process.resume();
        Await.until(() -> sizeOfOutput() > size, () -> "output after CONT");
    }

    @Test
    void outputIsKeptAcrossRestarts() throws Exception {
        start("echo one run");
        Await.until(() -> !process.isRunning(), () -> "the end");
        process.start();
        Await.until(() -> !process.isRunning(), () -> "the end");
        assertThat(process.lastWords()).isEqualTo("one run" + System.lineSeparator() + "one run");
        assertThatThrownBy(() -> process.pause())
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("not running");
    }

    private void awaitOutput(String text) throws InterruptedException {
        Await.until(() -> process.lastWords().contains(text), () -> text + " in its output");
    }

    private long sizeOfOutput() {
        try {
            return Files.size(folder.resolve("out"));
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }
}
