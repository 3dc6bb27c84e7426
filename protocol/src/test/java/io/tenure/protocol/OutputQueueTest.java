package io.tenure.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.testing.GrowingTime;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class OutputQueueTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    /** Two such lines fit, and a third only if it is an error. */
    private static final long LARGE_CHARS = OutputQueue.BYTES_MAX / 5;

    private final List<String> written = new CopyOnWriteArrayList<>();
    private final OutputQueue queue = new OutputQueue("test-output", count -> written.add(count + " dropped"));
    private final CompletableFuture<Void> resume = new CompletableFuture<>();

    @BeforeEach
    void stall() {
        CompletableFuture<Void> stalled = new CompletableFuture<>();
        queue.add(0, false, () -> {
            stalled.complete(null);
            resume.join();
        });
        stalled.join();
    }

    @AfterEach
    void resume() {
        resume.complete(null);
        assertThat(queue.awaitWritten(LONG)).isTrue();
    }

    private void add(String... lines) {
        for (String line : lines) {
            queue.add(LARGE_CHARS, line.equals("error"), () -> written.add(line));
        }
    }

    @Test
    void droppedLinesAreCountedWhereTheyAreMissingAndDisplaceNoError() {
        add("a", "b", "c", "d", "error", "e");
        assertThat(queue.awaitWritten(Duration.ofMillis(1))).isFalse();
        resume();
        add("f");
        resume();

        assertThat(written).containsExactly("a", "b", "2 dropped", "error", "1 dropped", "f");
    }

    @Test
    void errorsCanOvertakeTheOtherLines() {
        add("a", "b", "c", "error", "d");
        queue.keepOnlyErrors();
        resume();

        assertThat(written).containsExactly("3 dropped", "error", "1 dropped");
    }

    @ParameterizedTest
    @ValueSource(strings = {"before", "during"})
    void anExitWaitsForALineThatIsQueued(String when) throws Exception {
        ProcessBuilder exit = new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-cp",
                System.getProperty("java.class.path"),
                Exit.class.getName(),
                when);

        // The wait is limited, so a busy machine may need several attempts.
        GrowingTime.fromMillis(
                1,
                time -> GrowingTime.needsTime(
                        () -> assertThat(exit.start().getInputStream()).hasContent(when)));
    }

    static final class Exit {
        private Exit() {}

        public static void main(String[] args) {
            OutputQueue queue = new OutputQueue("output", count -> {});
            Runnable add = () -> queue.add(0, false, () -> {
                LockSupport.parkNanos(Duration.ofMillis(10).toNanos()); // An exit that does not wait is faster.
                System.out.print(args[0]);
            });
            if (args[0].equals("before")) {
                add.run();
            } else {
                Runtime.getRuntime().addShutdownHook(new Thread(add));
            }
        }
    }

    @Test
    void aWriteThatThrowsStopsNoLaterLine() {
        queue.add(0, false, () -> {
            Thread.currentThread().setUncaughtExceptionHandler((thread, e) -> written.add(e.getMessage()));
            throw new IllegalStateException("broken");
        });
        add("a");
        resume();

        assertThat(written).containsExactly("broken", "a");
    }
}
