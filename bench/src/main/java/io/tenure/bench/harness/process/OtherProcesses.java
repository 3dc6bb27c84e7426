package io.tenure.bench.harness.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalDouble;

/**
 * Reads the CPU time of all processes except the benchmark and its descendants. Kernel threads do not count, because
 * they do the disk and network work of the measured system.
 *
 * @param proc where Linux lists its processes
 */
public record OtherProcesses(Path proc, long benchmarkPid) {
    private static final double TICKS_PER_SECOND = 100;
    private static final long KERNEL_THREAD_FLAG = 0x200000;

    // These are positions in /proc/PID/stat, counted from the field after the name.
    private static final int PARENT = 1;
    private static final int FLAGS = 6;
    private static final int USER_TIME = 11;
    private static final int CHILDREN_SYSTEM_TIME = 14;

    private record Stat(long parent, long ticks) {}

    public static OtherProcesses onThisMachine() {
        return new OtherProcesses(Path.of("/proc"), ProcessHandle.current().pid());
    }

    /**
     * Returns their total so far, or empty if the system is not Linux. The time of an ended process passes to its
     * parent, so the difference of two totals includes processes that ran only in between.
     */
    public OptionalDouble cpuSeconds() {
        if (!Files.exists(proc.resolve(benchmarkPid + "/stat"))) {
            return OptionalDouble.empty();
        }
        Map<Long, Stat> processes = new HashMap<>();
        try (DirectoryStream<Path> directories = Files.newDirectoryStream(proc, "[0-9]*")) {
            directories.forEach(directory -> read(directory, processes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        long ticks = processes.entrySet().stream()
                .filter(process -> !belongsToBenchmark(process.getKey(), processes))
                .mapToLong(process -> process.getValue().ticks())
                .sum();
        return OptionalDouble.of(ticks / TICKS_PER_SECOND);
    }

    private boolean belongsToBenchmark(long pid, Map<Long, Stat> processes) {
        Stat stat = processes.get(pid);
        return pid == benchmarkPid || (stat != null && belongsToBenchmark(stat.parent(), processes));
    }

    private static void read(Path directory, Map<Long, Stat> processes) {
        String line;
        try {
            line = Files.readString(directory.resolve("stat"), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return; // The process has just ended, or is hidden from this user.
        }
        String[] fields = line.substring(line.lastIndexOf(')') + 2).split(" ", -1);
        if ((Long.parseLong(fields[FLAGS]) & KERNEL_THREAD_FLAG) == 0) {
            long ticks = 0;
            for (int field = USER_TIME; field <= CHILDREN_SYSTEM_TIME; field++) {
                ticks += Long.parseLong(fields[field]);
            }
            long pid = Long.parseLong(directory.getFileName().toString());
            processes.put(pid, new Stat(Long.parseLong(fields[PARENT]), ticks));
        }
    }
}
