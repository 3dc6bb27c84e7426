package io.tenure.generated;

import io.tenure.reference.random.Arguments;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** The steps of one seed. Each has its own seed for its arguments, so any of them can be left out. */
record Sequence(Setup setup, List<Drawn> steps) {
    /** A seed leaves out some calls and favors others, so that seeds reach states that an even mix would not. */
    private static final List<Integer> FACTORS = List.of(0, 0, 1, 3);

    record Drawn(Call call, long seed) {}

    /** A sequence up to the step that has failed, with its commands. */
    record Failure(Sequence sequence, List<String> commands, Throwable cause) {}

    static Sequence of(long seed, int length, List<Call> calls) {
        RandomGenerator random = new SplittableRandom(seed);
        List<Call> weighted = new ArrayList<>();
        while (weighted.isEmpty()) {
            Map<String, Integer> factors = new HashMap<>();
            for (Call call : calls) {
                int factor = factors.computeIfAbsent(call.family(), _ -> FACTORS.get(random.nextInt(FACTORS.size())));
                weighted.addAll(Collections.nCopies(factor * call.weight(), call));
            }
        }
        return new Sequence(
                Setup.of(seed, random),
                Stream.generate(() -> new Drawn(weighted.get(random.nextInt(weighted.size())), random.nextLong()))
                        .limit(length)
                        .toList());
    }

    /** Runs the steps on a new cluster, and adds the names of the calls that have had a successful result. */
    Optional<Failure> run(Set<String> succeeded, BooleanSupplier endsEarly) throws IOException {
        Path directory = Files.createTempDirectory("tenure-generated-");
        List<String> commands = new ArrayList<>();
        int begun = 0;
        try (Cluster cluster = new Cluster(directory, setup)) {
            commands.add("# The Redis databases are " + new TreeMap<>(cluster.databases()) + ", and the users "
                    + Arguments.USERS + ".");
            Run run = new Run(cluster, setup.keys(), commands, succeeded);
            for (Drawn step : steps) {
                begun++;
                run.step(step.call(), step.seed());
                if (endsEarly.getAsBoolean()) {
                    break;
                }
            }
            run.finish();
            return Optional.empty();
        } catch (Exception | AssertionError e) {
            return Optional.of(new Failure(new Sequence(setup, steps.subList(0, begun)), commands, e));
        } finally {
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.toList().reversed()) {
                    Files.delete(file);
                }
            }
        }
    }

    /** Tries one node, and then leaves out ever smaller blocks of steps, as long as the same call still fails. */
    static Failure shrink(Failure failure, Duration timeMax) throws IOException {
        long startNanos = System.nanoTime();
        Failure best = failure;
        if (failure.sequence().setup().nodes() > 1 && timeMax.isPositive()) {
            best = new Sequence(
                            failure.sequence().setup().onOneNode(),
                            failure.sequence().steps())
                    .failsLike(failure)
                    .orElse(failure);
        }
        for (int block = best.sequence().steps().size() / 2; block > 0; block /= 2) {
            for (int at = 0;
                    at + block < best.sequence().steps().size()
                            && System.nanoTime() - startNanos < timeMax.toNanos(); ) {
                List<Drawn> fewer = new ArrayList<>(best.sequence().steps());
                fewer.subList(at, at + block).clear();
                Optional<Failure> smaller = new Sequence(best.sequence().setup(), fewer).failsLike(best);
                best = smaller.orElse(best);
                at += smaller.isPresent() ? 0 : block;
            }
        }
        return best;
    }

    private Optional<Failure> failsLike(Failure other) throws IOException {
        return run(new HashSet<>(), () -> false)
                .filter(failure -> !failure.sequence().steps().isEmpty()
                        && failure.sequence()
                                .steps()
                                .getLast()
                                .call()
                                .equals(other.sequence().steps().getLast().call()));
    }
}
