package io.tenure.mutants;

import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** The program behind {@code node/mutants.sh}, which documents its arguments and exit codes. */
final class MutantRunner implements AutoCloseable {
    private static final Duration TEST_LIMIT = Duration.ofSeconds(60);
    private static final Duration EXPLORER_LIMIT = Duration.ofMinutes(15);

    /** The outcome of testing one mutant. */
    record Result(boolean isKilled, String detail) {}

    private final Checkout checkout;
    private final Path work;
    private final Duration testLimit;
    private final MutantCompiler compiler = new MutantCompiler();
    private final MutantLoader unmutated;

    /** The runner writes its files to the directory {@code work}, and leaves them there. */
    MutantRunner(Checkout checkout, Path work, Duration testLimit) throws IOException {
        this.checkout = checkout;
        this.work = work;
        this.testLimit = testLimit;
        this.unmutated = new MutantLoader(work.resolve("unmutated"));
    }

    /** Takes a temporary directory, followed by the arguments of the script. */
    public static void main(String[] args) throws IOException, InterruptedException {
        Checkout checkout = Checkout.current();
        List<String> names = new ArrayList<>(List.of(args).subList(1, args.length));
        boolean explores = names.remove("--explored");
        if (names.isEmpty()) {
            names = checkout.mutantNames();
        }
        int exitCode;
        try (MutantRunner runner = new MutantRunner(checkout, Path.of(args[0]), TEST_LIMIT)) {
            exitCode = runner.runAll(names, checkout::mutant, explores, System.out);
        }
        // A failed test may have left threads running.
        System.exit(exitCode);
    }

    /** Prints a line for each mutant and a summary, and returns the exit code. */
    int runAll(List<String> names, Function<String, Mutant> mutants, boolean explores, PrintStream out)
            throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        int killed = 0;
        int survived = 0;
        for (String name : names) {
            long mutantStartNanos = System.nanoTime();
            Result result;
            try {
                Mutant mutant = mutants.apply(name);
                if (explores && mutant.explored().isEmpty()) {
                    continue;
                }
                Path classes = Files.createTempDirectory(work, name);
                compiler.compile(mutant.applyTo(checkout.mainFiles()), classes);
                result = explores ? explore(mutant.explored(), classes) : test(mutant.killer(), classes);
            } catch (IllegalArgumentException e) {
                result = new Result(false, e.getMessage());
            }
            killed += result.isKilled() ? 1 : 0;
            survived += result.isKilled() ? 0 : 1;
            out.printf(
                    "%s: %s %s (%.1f s)%n",
                    name,
                    result.isKilled() ? "killed by" : "SURVIVED:",
                    result.detail(),
                    secondsSince(mutantStartNanos));
        }
        out.printf("%d killed, %d survived, in %.0f s%n", killed, survived, secondsSince(startNanos));
        return survived == 0 ? 0 : 1;
    }

    private Result test(Killer killer, Path classes) throws IOException, InterruptedException {
        List<Throwable> without = TestRun.failures(killer.select(checkout, unmutated), unmutated, testLimit);
        if (!without.isEmpty()) {
            return new Result(false, killer + " fails even without the mutant: " + describe(without.get(0)));
        }
        try (MutantLoader loader = new MutantLoader(classes)) {
            List<Throwable> failures = TestRun.failures(killer.select(checkout, loader), loader, testLimit);
            if (failures.isEmpty()) {
                return new Result(false, killer + " passes");
            }
            return failures.stream().anyMatch(killer::accepts)
                    ? new Result(true, killer.toString())
                    : new Result(false, killer + " fails for another reason: " + describe(failures.get(0)));
        }
    }

    /** The explorer gets its own JVM, because it needs most of the machine's memory and the optimizing compiler. */
    private static Result explore(List<String> explored, Path classes) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:MaxRAMPercentage=65",
                "-cp",
                classes + File.pathSeparator + System.getProperty("java.class.path"),
                "io.tenure.explore.Explore",
                "--broad",
                "1"));
        command.addAll(explored.subList(1, explored.size()));
        Path output = classes.resolve("explorer.out");
        Process explorer = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            if (!explorer.waitFor(EXPLORER_LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                return new Result(false, "the explorer did not end within " + EXPLORER_LIMIT.toMinutes() + " minutes");
            }
        } finally {
            explorer.destroyForcibly();
        }
        List<String> lines = Files.readAllLines(output);
        return lines.stream().anyMatch(line -> line.startsWith("VIOLATED " + explored.get(0) + ":"))
                ? new Result(true, "the explorer, " + explored.get(0))
                : new Result(false, "the explorer printed: " + (lines.isEmpty() ? "" : lines.get(lines.size() - 1)));
    }

    /** Leaves out the hundreds of events that precede the failure of a script. */
    private static String describe(Throwable failure) {
        String text = failure.toString();
        return text.substring(Math.max(0, text.lastIndexOf("Expecting"))).replaceAll("\\s+", " ");
    }

    private static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    @Override
    public void close() throws IOException {
        compiler.close();
        unmutated.close();
    }
}
