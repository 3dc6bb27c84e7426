package io.tenure.bench.fault.clients;

import io.tenure.bench.harness.process.Await;
import io.tenure.bench.harness.process.ThreadState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What the nodes of an idle fleet cost, as Linux counts it. The figures for the disk are those of the leader. */
record IdleCosts(double entriesPerSecond, double fsyncsPerSecond, double bytesPerSecond, double cpuSecondsPerMinute) {
    private static final Pattern FSYNC = Pattern.compile("\\bf(data)?sync\\(");
    private static final Duration TRACING = Duration.ofSeconds(10);

    /** Counts the fsyncs after the window, because strace slows the leader down. It writes a file in the directory. */
    static IdleCosts measure(List<Long> pids, long leaderPid, LongSupplier lastIndex, Duration window, Path directory)
            throws IOException, InterruptedException {
        long entries = -lastIndex.getAsLong();
        long bytes = -writtenBytes(leaderPid);
        long cpuNanos = -cpuNanos(pids);
        long startNanos = System.nanoTime();
        Await.pause(window);
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        cpuNanos += cpuNanos(pids);
        bytes += writtenBytes(leaderPid);
        entries += lastIndex.getAsLong();
        double fsyncs = (double) countFsyncs(leaderPid, directory) / TRACING.toSeconds();
        return new IdleCosts(entries / seconds, fsyncs, bytes / seconds, cpuNanos / 1e9 * 60 / seconds);
    }

    private static long writtenBytes(long pid) throws IOException {
        String label = "write_bytes: ";
        return Files.readAllLines(Path.of("/proc/" + pid + "/io")).stream()
                .filter(line -> line.startsWith(label))
                .mapToLong(line -> Long.parseLong(line.substring(label.length())))
                .sum();
    }

    /** Leaves out the JIT compilers, whose work ends in a process that runs for hours. */
    private static long cpuNanos(List<Long> pids) throws IOException {
        long nanos = -ThreadState.compilerNanos(pids);
        for (long pid : pids) {
            nanos += ProcessHandle.of(pid)
                    .flatMap(process -> process.info().totalCpuDuration())
                    .orElseThrow(() -> new IOException("the node with the process ID " + pid + " has ended"))
                    .toNanos();
        }
        return nanos;
    }

    private static long countFsyncs(long pid, Path directory) throws IOException, InterruptedException {
        Path calls = directory.resolve("fsyncs.txt");
        Process strace = new ProcessBuilder("strace", "-f", "-e", "trace=fsync,fdatasync", "-p", Long.toString(pid))
                .redirectError(calls.toFile())
                .start();
        try {
            if (strace.waitFor(TRACING.toSeconds(), TimeUnit.SECONDS)) {
                throw new IOException("strace cannot count the fsyncs: " + Files.readString(calls));
            }
        } finally {
            strace.destroy();
        }
        strace.waitFor();
        try (Stream<String> lines = Files.lines(calls)) {
            return lines.filter(FSYNC.asPredicate()).count();
        }
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "%.1f log entries/s, %.1f fsyncs/s and %.1f kB/s to disk at the leader; %.1f CPU s/min on all nodes",
                entriesPerSecond,
                fsyncsPerSecond,
                bytesPerSecond / 1e3,
                cpuSecondsPerMinute);
    }
}
