package io.tenure.generated;

import static java.util.Map.entry;

import io.tenure.protocol.Limits;
import io.tenure.testing.AsciiClassPath;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.regex.PatternSyntaxException;

/** The command behind {@code generate.sh}, which describes the options. */
public final class Generate {
    /** The most seeds that {@code --complete} adds. */
    private static final int AIMED_SEEDS_MAX = 20;

    private static final int PROGRESS_SEEDS = 50;

    /** In a shorter run, Java's optimizing compiler costs more than it saves. */
    private static final long SHORT_RUN_CALLS_MAX = 100_000;

    private static final Map<String, String> DEFAULTS = Map.ofEntries(
            entry("--seeds", "1"),
            entry("--from", "0"),
            entry("--seed", ""),
            entry("--steps", "400"),
            entry("--threads", "3"),
            entry("--only", ""),
            entry("--shrink-seconds", "60"),
            entry("--keep-going", "0"),
            entry("--complete", "0"));

    private Generate() {}

    public static void main(String[] words) throws Exception {
        Map<String, String> options = new HashMap<>(DEFAULTS);
        for (int i = 0; i < words.length; i += 2) {
            if (i + 1 == words.length || options.replace(words[i], words[i + 1]) == null) {
                System.err.println(
                        "Each option needs a value, and must be one of " + new TreeSet<>(DEFAULTS.keySet()) + ".");
                System.exit(2);
            }
        }
        options.forEach((name, value) -> problemOf(name, value).ifPresent(problem -> {
            System.err.println(name + " " + problem + ".");
            System.exit(2);
        }));
        if (Boolean.getBoolean(Limits.SHRUNK_PROPERTY)) {
            System.exit(run(options));
        }
        boolean isLong =
                Long.parseLong(options.get("--seeds")) * Long.parseLong(options.get("--steps")) > SHORT_RUN_CALLS_MAX;
        Process child = inShrunkJvm(isLong, words).inheritIO().start();
        // The child can ignore SIGTERM, because the commands of kv that it runs handle signals.
        Runtime.getRuntime().addShutdownHook(new Thread(child::destroyForcibly));
        System.exit(child.waitFor());
    }

    private static Optional<String> problemOf(String option, String value) {
        if (option.equals("--only")) {
            try {
                return Calls.matching(value).isEmpty()
                        ? Optional.of("matches none of "
                                + Calls.ALL.stream().map(Call::name).distinct().toList())
                        : Optional.empty();
            } catch (PatternSyntaxException e) {
                return Optional.of("is no regular expression: " + e.getDescription());
            }
        }
        int least = List.of("--seeds", "--steps", "--threads").contains(option) ? 1 : 0;
        boolean isValid =
                value.matches("\\d{1,9}") ? Integer.parseInt(value) >= least : value.equals(DEFAULTS.get(option));
        return isValid ? Optional.empty() : Optional.of("must be a number of at least " + least);
    }

    /** The limits are constants, so only a new JVM can have other ones. */
    static ProcessBuilder inShrunkJvm(boolean isLong, String... words) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-D" + Limits.SHRUNK_PROPERTY + "=true",
                "-Dtest.log=" + System.getProperty("test.log", "ERROR"),
                "-ea",
                "-Xmx1g",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=" + (isLong ? 4 : 1),
                // Key stores in memory need no slow hash of their password.
                "-Dkeystore.pkcs12.keyPbeIterationCount=1",
                "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
                "--add-opens=java.base/jdk.internal.ref=ALL-UNNAMED",
                "--add-opens=java.base/java.lang.reflect=ALL-UNNAMED",
                "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-XX:ReservedCodeCacheSize=240m"));
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option -> option.startsWith("-javaagent:"))
                .forEach(command::add);
        command.addAll(List.of("-cp", AsciiClassPath.get(), Generate.class.getName()));
        command.addAll(List.of(words));
        return new ProcessBuilder(command);
    }

    private static int run(Map<String, String> options) throws Exception {
        List<Call> calls = Calls.matching(options.get("--only"));
        long seed = Long.parseLong(options.get(options.get("--seed").isEmpty() ? "--from" : "--seed"));
        long seeds = Long.parseLong(options.get("--seeds"));
        Set<String> succeeded = ConcurrentHashMap.newKeySet();
        AtomicLong next = new AtomicLong(seed);
        AtomicInteger failed = new AtomicInteger();
        Callable<Void> worker = () -> {
            for (long own = next.getAndIncrement();
                    own < seed + seeds
                            && (failed.get() == 0 || options.get("--keep-going").equals("1"));
                    own = next.getAndIncrement()) {
                failed.addAndGet(passes(own, calls, options, succeeded, () -> false) ? 0 : 1);
                if ((own - seed + 1) % PROGRESS_SEEDS == 0) {
                    System.out.println("About " + (own - seed + 1) + " seeds have run.");
                }
            }
            return null;
        };
        // A seed often waits, for the disk or for an election.
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (Future<Void> done :
                    threads.invokeAll(Collections.nCopies(Integer.parseInt(options.get("--threads")), worker))) {
                done.get();
            }
        }
        int failures = failed.get();
        System.out.println(failures == 0 ? seeds + " seed(s) have passed." : failures + " seed(s) have failed.");
        return failures == 0 && (options.get("--complete").equals("0") || completes(seed + seeds, options, succeeded))
                ? 0
                : 1;
    }

    /** Runs further seeds with the calls that have had no successful result, until there is none. */
    private static boolean completes(long firstSeed, Map<String, String> options, Set<String> succeeded)
            throws IOException, ReflectiveOperationException {
        List<String> missing = ProductCalls.missingFrom(succeeded);
        long seed = firstSeed - 1;
        for (int left = AIMED_SEEDS_MAX; left > 0 && !missing.isEmpty(); left--) {
            seed = missing.contains("sdk transfer") ? Setup.nextOfThreeNodes(seed + 1) : seed + 1;
            String only = Calls.aimingAt(missing);
            System.out.println("Adding --seed " + seed + " --only '" + only + "'.");
            List<String> aim = missing;
            if (!passes(seed, Calls.matching(only), options, succeeded, () -> succeeded.containsAll(aim))) {
                return false;
            }
            missing = ProductCalls.missingFrom(succeeded);
        }
        System.out.println(
                missing.isEmpty()
                        ? "Each call has had a successful result."
                        : "These calls have had no successful result, and are not in exceptions.properties: "
                                + missing);
        return missing.isEmpty();
    }

    /** Runs one seed, and prints the commands of a failure. */
    private static boolean passes(
            long seed, List<Call> calls, Map<String, String> options, Set<String> succeeded, BooleanSupplier endsEarly)
            throws IOException {
        Optional<Sequence.Failure> failure = Sequence.of(seed, Integer.parseInt(options.get("--steps")), calls)
                .run(succeeded, endsEarly);
        if (failure.isPresent()) {
            System.out.println("Seed " + seed + " has failed in step "
                    + failure.get().sequence().steps().size() + ".");
            Sequence.Failure shrunk =
                    Sequence.shrink(failure.get(), Duration.ofSeconds(Long.parseLong(options.get("--shrink-seconds"))));
            synchronized (Generate.class) {
                System.out.println("These commands of seed " + seed + " fail on "
                        + shrunk.sequence().setup().nodes() + " node(s) with " + Cluster.SIZES
                        + ", the Java option -D" + Limits.SHRUNK_PROPERTY + "=true and these settings:");
                System.out.println(shrunk.sequence().setup().settings().replaceAll("(?m)^", "    "));
                shrunk.commands().forEach(System.out::println);
                shrunk.cause().printStackTrace(System.out);
                System.out.println("To run the whole seed again, pass the same options with --seed " + seed + ".");
            }
        }
        return failure.isEmpty();
    }
}
