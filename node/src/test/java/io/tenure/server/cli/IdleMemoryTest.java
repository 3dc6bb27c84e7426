package io.tenure.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.HotSpotDiagnosticMXBean;
import io.tenure.transport.Await;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each test runs {@link Probe} in a JVM with the options under test. */
@Tag("full")
final class IdleMemoryTest {
    @TempDir
    Path directory;

    @Test
    void anIdleProcessReturnsItsHeapWithoutAFullGc() throws Exception {
        // On standard output, a GC thread could write into the middle of one of the probe's lines.
        Path gcLog = directory.resolve("gc.txt");
        assertThat(probe("shrink", "-XX:+UseG1GC", "-Xlog:gc:file=" + gcLog))
                .contains(
                        "busy: 0 70",
                        "idle: 1000 20",
                        "busy again: 0 70",
                        "trimmed",
                        "settled: 0 70",
                        "without growth: 0 70",
                        "after jcmd: 0 80",
                        "with growth: 1000 20");
        assertThat(gcLog).content().contains("G1 Periodic Collection").doesNotContain("Pause Full");
    }

    @Test
    void theUsersFreeRatioStays() throws Exception {
        assertThat(probe("switch", "-XX:+UseG1GC", "-XX:MinHeapFreeRatio=60")).contains("idle: 1000 70");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-XX:+UseSerialGC",
                "-XX:-G1PeriodicGCInvokesConcurrent",
                "-XX:G1PeriodicGCInterval=0",
                "-XX:+AlwaysPreTouch",
                "-Xms256m"
            })
    void otherCollectorsAndTheUsersChoicesAreLeftAlone(String option) throws Exception {
        assertThat(probe("switch", option.endsWith("GC") ? option : "-XX:+UseG1GC", option))
                .contains("not allowed");
    }

    private String probe(String mode, String... options) throws Exception {
        List<String> command = new ArrayList<>(
                List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-Xms16m", "-Xmx256m"));
        command.addAll(List.of(options));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Probe.class.getName(), mode));
        Path output = directory.resolve("output.txt");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(60, TimeUnit.SECONDS))
                    .as("the probe has ended")
                    .isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isZero();
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }

    /** Reports loads to an {@link IdleMemory}, and prints the interval and the free ratio after each. */
    static final class Probe {
        private static final HotSpotDiagnosticMXBean JVM =
                ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
        private static final IdleMemory MEMORY = new IdleMemory(JVM, () -> System.out.println("trimmed"));

        private static long heapBytes = 100 << 20;

        private Probe() {}

        public static void main(String[] args) {
            if (!MEMORY.isAllowed()) {
                System.out.println("not allowed");
                return;
            }
            System.out.println("arrays: "
                    + Stream.generate(() -> new byte[1 << 16])
                            .limit(1500)
                            .toList()
                            .size());
            check("busy", IdleMemory.DUE_BYTES);
            check("idle", 0);
            check("busy again", IdleMemory.IDLE_BYTES_MAX);
            check("resumed", 0);
            if (args[0].equals("shrink")) {
                Await.until("the heap shrinks", Runtime.getRuntime()::totalMemory, bytes -> bytes < 48 << 20);
            }
            check("settled", 0);
            check("burst", IdleMemory.DUE_BYTES);
            check("without growth", 0);
            heapBytes *= 2;
            JVM.setVMOption(IdleMemory.FREE_MAX, "80");
            check("after jcmd", 0);
            JVM.setVMOption(IdleMemory.FREE_MAX, "70");
            check("with growth", 0);
        }

        private static void check(String name, long allocatedBytes) {
            MEMORY.check(allocatedBytes, heapBytes, 0);
            System.out.printf(
                    "%s: %s %s%n",
                    name,
                    JVM.getVMOption(IdleMemory.INTERVAL).getValue(),
                    JVM.getVMOption(IdleMemory.FREE_MAX).getValue());
        }
    }
}
