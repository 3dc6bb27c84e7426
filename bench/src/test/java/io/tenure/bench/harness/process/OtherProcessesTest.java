package io.tenure.bench.harness.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("measuring")
final class OtherProcessesTest {
    private static final int PROGRAM = 0x400100;
    private static final int KERNEL_THREAD = 0x208040;

    @TempDir
    Path proc;

    @Test
    void onlyOtherProgramsAndTheirEndedChildrenCount() throws Exception {
        process(1, "init", 0, PROGRAM, "10 20 30 40");
        process(2, "kthreadd", 0, KERNEL_THREAD, "0 700 0 0");
        process(10, "benchmark", 1, PROGRAM, "700 0 0 0");
        process(11, "node", 10, PROGRAM, "700 0 0 0");
        process(12, "child of a node", 11, PROGRAM, "700 0 0 0");
        process(20, "odd) name (", 1, PROGRAM, "50 0 0 0");
        Files.createDirectory(proc.resolve("21")); // This process ends while the list is read.

        assertThat(new OtherProcesses(proc, 10).cpuSeconds()).hasValue(1.5);
    }

    @Test
    void theTimeIsUnknownWithoutProc() {
        assertThat(new OtherProcesses(proc.resolve("missing"), 10).cpuSeconds()).isEmpty();
    }

    private void process(int pid, String name, int parent, int flags, String ticks) throws IOException {
        Files.writeString(
                Files.createDirectory(proc.resolve(Integer.toString(pid))).resolve("stat"),
                pid + " (" + name + ") S " + parent + " 1 1 0 -1 " + flags + " 9 9 9 9 " + ticks + " 20 0 1\n");
    }
}
