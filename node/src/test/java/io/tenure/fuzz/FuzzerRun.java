package io.tenure.fuzz;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Runs Jazzer in a separate process, starting from the saved corpus. */
final class FuzzerRun {
    private static final String FUZZER = "com.code_intelligence.jazzer.Jazzer";
    private static final String INSTRUMENTED = "io.tenure.**:org.snakeyaml.engine.**";
    private static final String NOT_INSTRUMENTED = "io.tenure.fuzz.Corpus:io.tenure.fuzz.Fuzzer**";

    /** This sanitizer is disabled because it reports Netty's normal use of Unsafe as a bug. */
    private static final String DISABLED_HOOKS = "com.code_intelligence.jazzer.sanitizers.UnsafeSanitizer";

    /** The heap is small, so that a leak causes an OutOfMemoryError. */
    private static final String HEAP = "-Xmx256m";

    private static final int INPUT_SECONDS_MAX = 30;
    private static final int LAST_LINES = 60;

    private final FuzzTarget target;
    private final Path directory;
    private boolean isShort;
    private final List<String> lines = new ArrayList<>();

    /**
     * Prepares a run.
     *
     * @param target the target, or null for all targets
     * @param directory the directory for the fuzzer's output
     */
    FuzzerRun(FuzzTarget target, Path directory) {
        this.target = target;
        this.directory = directory;
    }

    /** Disables the C2 compiler, which a short run does not benefit from. */
    FuzzerRun briefly() {
        isShort = true;
        return this;
    }

    /**
     * Fuzzes until a limit is reached or a bug is found.
     *
     * @param limits libFuzzer options, such as {@code -max_total_time}
     * @param progress receives each line of the fuzzer's output
     * @return the stack trace and the corpus line of a failure, or an empty string
     */
    String run(List<String> limits, Consumer<String> progress) throws IOException, InterruptedException {
        Path found = Files.createDirectories(directory.resolve("found"));
        Path grown = Files.createDirectories(directory.resolve("grown"));
        Path kept = Files.createDirectories(directory.resolve("kept"));
        writeKept(kept);
        List<String> command = new ArrayList<>(command());
        command.addAll(limits);
        command.addAll(List.of("-artifact_prefix=" + found + "/", grown.toString(), kept.toString()));
        int exitCode = fuzz(command, progress);
        return exitCode == 0 ? "" : finding(exitCode, found);
    }

    /**
     * Returns a minimal set of inputs that add coverage to the saved corpus, as lines for the corpus file.
     *
     * @param bytesMax the size limit of an input
     */
    List<String> worthKeeping(int bytesMax, Consumer<String> progress) throws IOException, InterruptedException {
        Path merged = Files.createDirectories(directory.resolve("merged"));
        List<String> command = new ArrayList<>(command());
        command.add("-merge=1");
        command.add("-max_len=" + bytesMax);
        // The merge copies inputs with new coverage into the first directory, which starts with the saved corpus.
        writeKept(merged);
        command.addAll(List.of(merged.toString(), directory.resolve("grown").toString()));
        fuzz(command, progress);
        List<String> worth = new ArrayList<>();
        for (Path input : filesOf(merged)) {
            String name = input.getFileName().toString();
            if (!name.startsWith("kept-")) {
                worth.add("covers-" + name.substring(0, 8) + " " + Corpus.escape(Files.readAllBytes(input)));
            }
        }
        return worth;
    }

    private List<String> command() {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        for (String argument : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
            if (argument.startsWith("--add-")
                    || argument.startsWith("--enable-native-access")
                    || argument.startsWith("--sun-misc-unsafe-memory-access")) {
                command.add(argument);
            }
        }
        command.addAll(List.of(HEAP, "-XX:+UseSerialGC", "-Dtest.log=OFF"));
        if (isShort) {
            command.add("-XX:TieredStopAtLevel=1");
        }
        if (target != null) {
            command.add("-D" + FuzzerEntry.TARGET + "=" + target.label());
        }
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), FUZZER));
        command.add("--target_class=" + FuzzerEntry.class.getName());
        command.add("--instrumentation_includes=" + INSTRUMENTED);
        command.add("--instrumentation_excludes=" + NOT_INSTRUMENTED);
        command.add("--custom_hook_includes=" + INSTRUMENTED);
        command.add("--disabled_hooks=" + DISABLED_HOOKS);
        command.add("--reproducer_path=" + directory);
        command.add("-timeout=" + INPUT_SECONDS_MAX);
        // On Linux, the fuzzer's peak RSS includes that of its parent process, so only the heap is limited.
        command.add("-rss_limit_mb=0");
        return command;
    }

    private void writeKept(Path kept) throws IOException {
        for (FuzzTarget each : target == null ? FuzzTarget.values() : new FuzzTarget[] {target}) {
            for (Corpus.Case one : Corpus.of(each)) {
                byte[] input = target == null ? FuzzerEntry.withSelector(each, one.input()) : one.input();
                Files.write(kept.resolve("kept-" + each.label() + "-" + one.name()), input);
            }
        }
    }

    private int fuzz(List<String> command, Consumer<String> progress) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        Thread hook = new Thread(process::destroyForcibly, "end-fuzzer");
        Runtime.getRuntime().addShutdownHook(hook);
        try (BufferedReader output =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
            for (String line = output.readLine(); line != null; line = output.readLine()) {
                lines.add(line);
                progress.accept(line);
                if (lines.size() > LAST_LINES) {
                    lines.remove(0);
                }
            }
            return process.waitFor();
        } finally {
            process.destroyForcibly();
            Runtime.getRuntime().removeShutdownHook(hook);
        }
    }

    private String finding(int exitCode, Path found) throws IOException {
        StringBuilder text = new StringBuilder("the fuzzer ended with exit code " + exitCode + "\n");
        for (Path input : filesOf(found)) {
            byte[] bytes = Files.readAllBytes(input);
            FuzzTarget hit = target;
            if (target == null && bytes.length > 0) {
                hit = FuzzerEntry.selectedTarget(bytes);
                bytes = FuzzerEntry.withoutSelector(bytes);
            }
            text.append("a line for the corpus of ")
                    .append(hit == null ? "any target" : hit.label())
                    .append(":\n")
                    .append(input.getFileName().toString(), 0, 14)
                    .append(' ')
                    .append(Corpus.escape(bytes))
                    .append('\n');
        }
        lines.forEach(line -> text.append(line).append('\n'));
        return text.toString();
    }

    private static List<Path> filesOf(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }
}
