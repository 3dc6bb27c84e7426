package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.process.ThreadState;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The CPU time of each thread of some processes at one moment, to the nanosecond. Without Linux, it has only the coarse
 * time of whole processes, and no thread counts as a compiler.
 */
record CpuReading(Map<Path, Long> workNanos, Map<Path, Long> compilerNanos) {
    /** CPU time, split into that of the JIT compilers and all other. */
    record Used(long workNanos, long compilerNanos) {
        static final Used NONE = new Used(0, 0);

        Used plus(Used other) {
            return new Used(workNanos + other.workNanos, compilerNanos + other.compilerNanos);
        }

        double compilerShare() {
            return compilerNanos / Math.max(1.0, (double) (workNanos + compilerNanos));
        }
    }

    static CpuReading of(List<Long> pids) throws IOException {
        CpuReading reading = new CpuReading(new HashMap<>(), new HashMap<>());
        for (long pid : pids) {
            Path threads = Path.of("/proc", pid + "/task");
            try (DirectoryStream<Path> all = Files.newDirectoryStream(threads)) {
                for (Path thread : all) {
                    ThreadState state = ThreadState.in(thread);
                    (state.isCompiler() ? reading.compilerNanos : reading.workNanos).put(thread, state.cpuNanos());
                }
            } catch (NoSuchFileException e) {
                ProcessHandle.of(pid)
                        .flatMap(process -> process.info().totalCpuDuration())
                        .ifPresent(time -> reading.workNanos.put(threads, time.toNanos()));
            }
        }
        return reading;
    }

    /** Returns the time used since an earlier reading. That of threads that have ended in between is missing. */
    Used since(CpuReading earlier) {
        return new Used(growth(earlier.workNanos, workNanos), growth(earlier.compilerNanos, compilerNanos));
    }

    private static long growth(Map<Path, Long> before, Map<Path, Long> after) {
        return after.entrySet().stream()
                .mapToLong(thread -> Math.max(0, thread.getValue() - before.getOrDefault(thread.getKey(), 0L)))
                .sum();
    }
}
