package io.tenure.bench.harness.process;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Describes the machine on which a benchmark runs. */
public final class Machine {
    private static final Path CPU = Path.of("/proc/cpuinfo");
    private static final Path EXT4 = Path.of("/sys/fs/ext4");

    private Machine() {}

    /**
     * Returns labelled facts about the machine.
     *
     * @param directory a directory on the measured disk
     * @param source the checkout whose commit is reported
     */
    public static Map<String, String> describe(Path directory, Path source) throws IOException, InterruptedException {
        OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        Map<String, String> facts = new LinkedHashMap<>();
        facts.put("commit", commit(source));
        facts.put(
                "file system",
                Directories.fileSystem(directory)
                        + journal(EXT4, Files.getFileStore(directory).name()));
        facts.put("kernel", System.getProperty("os.name") + " " + System.getProperty("os.version"));
        facts.put("CPU", cpuModel() + ", " + Runtime.getRuntime().availableProcessors() + " cores");
        facts.put("memory", (system.getTotalMemorySize() >> 30) + " GiB");
        facts.put("JVM", System.getProperty("java.vm.name") + " " + Runtime.version());
        return facts;
    }

    /** Says whether an ext4 device has a journal, which slows the fsync of a growing file. Empty if that is unknown. */
    static String journal(Path ext4, String device) throws IOException {
        if (!Files.isDirectory(ext4) || !device.startsWith("/") || !Files.exists(Path.of(device))) {
            return "";
        }
        Path task = ext4.resolve(Path.of(device).toRealPath().getFileName() + "/journal_task");
        if (!Files.isReadable(task)) {
            return "";
        }
        return Files.readAllLines(task).contains("<none>") ? " without a journal" : " with a journal";
    }

    private static String cpuModel() throws IOException {
        if (Files.isReadable(CPU)) {
            try (Stream<String> lines = Files.lines(CPU)) {
                return lines.filter(line -> line.startsWith("model name"))
                        .map(line -> line.substring(line.indexOf(':') + 1).strip())
                        .findFirst()
                        .orElse(System.getProperty("os.arch"));
            }
        }
        return System.getProperty("os.arch");
    }

    private static String commit(Path source) throws IOException, InterruptedException {
        String commit = git(source, "rev-parse", "--short=12", "HEAD");
        if (commit.isEmpty()) {
            return "unknown";
        }
        return git(source, "status", "--porcelain", "--untracked-files=no").isEmpty()
                ? commit
                : commit + ", with changes that are not committed";
    }

    private static String git(Path source, String... arguments) throws InterruptedException {
        List<String> command = new ArrayList<>(List.of("git", "-C", source.toString()));
        command.addAll(List.of(arguments));
        try {
            Process git = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            String response = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return git.waitFor() == 0 ? response.strip() : "";
        } catch (IOException e) {
            return ""; // Git is not installed.
        }
    }
}
