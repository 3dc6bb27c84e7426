package io.tenure.bench.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** How long the garbage collectors of a cluster's nodes stood them still, as their JVMs tell in a file each. */
public final class GcPauses {
    private static final String FILE = "gc-";
    private static final Pattern PAUSE = Pattern.compile("Pause .* ([0-9.]+)ms$");

    private final Path folder;

    /** Reads files in the folder of a cluster. */
    public GcPauses(Path folder) {
        this.folder = folder;
    }

    /** The cluster with JVMs that write such files. */
    public static ClusterPlan withGcLog(ClusterPlan plan) {
        // Else a pause would last until a busy disk has taken its line.
        return plan.withJvmOption("-Xlog:async")
                .withJvmOption(
                        "-Xlog:gc,gc+cpu:file=" + plan.folder().toAbsolutePath().resolve(FILE + "%p.log"));
    }

    /** The longest so far, in milliseconds; 0 if there was none. */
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
