package io.tenure.processes.fuzz;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The resource usage of a process. Except on Linux, all values but the heap usage are -1.
 *
 * @param heapBytes the heap usage after a full GC
 * @param files the number of open file descriptors
 */
public record ResourceUsage(long heapBytes, long residentBytes, long threads, long files) {
    private static final Pattern TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");

    /** Runs a full GC in a Java process, and measures the process. */
    public static ResourceUsage of(long pid) throws IOException, InterruptedException {
        // The histogram counts only live objects, so new garbage of a busy node does not distort it.
        Matcher total = TOTAL.matcher(jcmd(pid, "GC.class_histogram"));
        if (!total.find()) {
            throw new IOException("jcmd " + pid + " GC.class_histogram printed no total");
        }
        long heapBytes = Long.parseLong(total.group(1));
        Path process = Path.of("/proc", Long.toString(pid));
        if (!Files.isDirectory(process)) {
            return new ResourceUsage(heapBytes, -1, -1, -1);
        }
        String status = Files.readString(process.resolve("status"));
        try (Stream<Path> files = Files.list(process.resolve("fd"))) {
            return new ResourceUsage(heapBytes, field(status, "VmRSS") << 10, field(status, "Threads"), files.count());
        }
    }

    private static long field(String status, String name) {
        Matcher matcher = Pattern.compile("(?m)^" + name + ":\\s+(\\d+)").matcher(status);
        return matcher.find() ? Long.parseLong(matcher.group(1)) : -1;
    }

    private static String jcmd(long pid, String what) throws IOException, InterruptedException {
        String program = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Process process = new ProcessBuilder(program, Long.toString(pid), what)
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException("jcmd " + pid + " " + what + ": " + output.strip());
        }
        return output;
    }
}
