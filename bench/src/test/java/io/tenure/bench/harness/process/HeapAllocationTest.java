package io.tenure.bench.harness.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class HeapAllocationTest {
    private static final int BLOCK_BYTES = 1 << 20;
    private static final int BLOCKS = 64;

    private Process process;

    @AfterEach
    void end() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    @Test
    void countsWhatAnotherJvmAllocates() throws Exception {
        start(Allocating.class);
        try (BufferedReader answers = process.inputReader();
                HeapAllocation heap = awaitJvm(answers)) {
            long before = heap.bytes();
            sendInput();
            assertThat(answers.readLine()).isEqualTo("done");
            assertThat(heap.bytes() - before)
                    .isBetween((long) BLOCKS * BLOCK_BYTES, (long) (BLOCKS + 10) * BLOCK_BYTES);
        }
    }

    @Test
    void theCountDoesNotDropWhenAThreadEnds() throws Exception {
        start(Ending.class);
        try (BufferedReader answers = process.inputReader();
                HeapAllocation heap = awaitJvm(answers)) {
            long before = heap.bytes();
            sendInput();
            assertThat(answers.readLine()).isEqualTo("ended");
            assertThat(heap.bytes()).isGreaterThanOrEqualTo(before);
        }
    }

    private void start(Class<?> main) throws IOException {
        process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx256m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        main.getName())
                .start();
    }

    private void sendInput() throws IOException {
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
    }

    private HeapAllocation awaitJvm(BufferedReader answers) throws IOException {
        assertThat(answers.readLine()).isEqualTo("ready");
        return HeapAllocation.of(process.pid()).orElseThrow();
    }

    @Test
    void aProcessThatIsNotAJvmIsNotSignalled() throws Exception {
        process = new ProcessBuilder("sleep", "60").start();
        assertThat(HeapAllocation.of(process.pid())).isEmpty();
        assertThat(process.isAlive()).isTrue();
    }

    /** A program with a thread that allocates 64 MiB, and terminates when input arrives. */
    static final class Ending {
        private Ending() {}

        public static void main(String[] arguments) throws IOException, InterruptedException {
            Semaphore input = new Semaphore(0);
            Thread thread = new Thread(() -> {
                byte[] blocks = new byte[BLOCKS * BLOCK_BYTES];
                System.out.println(blocks.length > 0 ? "ready" : "not ready");
                input.acquireUninterruptibly();
            });
            thread.start();
            while (System.in.read() >= 0) {
                input.release();
                thread.join();
                System.out.println("ended");
            }
        }
    }

    /** A program that allocates 64 MiB for each byte of input. */
    static final class Allocating {
        private Allocating() {}

        public static void main(String[] arguments) throws IOException {
            System.out.println("ready");
            while (System.in.read() >= 0) {
                List<byte[]> blocks = new ArrayList<>();
                for (int i = 0; i < BLOCKS; i++) {
                    blocks.add(new byte[BLOCK_BYTES]);
                }
                System.out.println(blocks.size() == BLOCKS ? "done" : "not done");
            }
        }
    }
}
