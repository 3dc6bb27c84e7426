package io.tenure.bench.harness.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the GC pause times of a cluster's nodes from their GC logs. */
public final class GcPauses {
    private static final String FILE = "gc-";
    private static final Pattern PAUSE = Pattern.compile("Pause .* ([0-9.]+)ms$");

    private final Path folder;

    public GcPauses(Path folder) {
        this.folder = folder;
    }

    /** Returns the plan with the JVM options that write the GC logs. */
    public static ClusterPlan withGcLog(ClusterPlan plan) {
        // With synchronous logging, a busy disk would prolong the pauses.
        return plan.withJvmOption("-Xlog:async")
                .withJvmOption(
                        "-Xlog:gc,gc+cpu:file=" + plan.folder().toAbsolutePath().resolve(FILE + "%p.log"));
    }

    /** Returns the longest pause so far, or 0 if there was none. */
    public double longestMillis() throws IOException {
        List<Path> files;
        try (Stream<Path> all = Files.list(folder)) {
            files = all.filter(path -> path.getFileName().toString().startsWith(FILE))
                    .toList();
        }
        double longest = 0;
        for (Path file : files) {
            for (String line : Files.readAllLines(file)) {
                Matcher pause = PAUSE.matcher(line);
                longest = pause.find() ? Math.max(longest, Double.parseDouble(pause.group(1))) : longest;
            }
        }
        return longest;
    }
}
