package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.load.Median;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A row of the report, which shows one figure of one load for each system.
 *
 * @param digits the number of decimal places
 * @param larger whether a larger value is better
 */
record Row(String label, LoadSpec spec, String figure, int digits, boolean larger, Baseline baseline) {
    private static final List<Row> OF_SMALL_VALUES = List.of(
            new Row("W1024 SET/s", LoadSpec.W1024, "ops_s", 0, true, Baseline.ECHO),
            new Row("COLD1024 SET/s", LoadSpec.COLD1024, "ops_s", 0, true, Baseline.NONE),
            new Row("W64 SET/s", LoadSpec.W64, "ops_s", 0, true, Baseline.ECHO),
            new Row("W1 SET/s", LoadSpec.W1, "ops_s", 0, true, Baseline.NONE),
            new Row("W1 p50, us", LoadSpec.W1, "p50_us", 0, false, Baseline.ECHO_AND_FSYNC),
            new Row("W1 p99, us", LoadSpec.W1, "p99_us", 0, false, Baseline.SYNCING_ECHO),
            new Row("COLD p50, us", LoadSpec.COLD, "p50_us", 0, false, Baseline.NONE),
            new Row("COLD p99, us", LoadSpec.COLD, "p99_us", 0, false, Baseline.NONE),
            new Row("M64 SET/s", LoadSpec.M64, "ops_s", 0, true, Baseline.ECHO),
            new Row("M64 SET/s relative to W64", LoadSpec.M64, Comparison.BY_ONE_CLIENT, 2, true, Baseline.NONE),
            new Row("M64 p99, us", LoadSpec.M64, "p99_us", 0, false, Baseline.SYNCING_ECHO),
            new Row("M256 SET/s", LoadSpec.M256, "ops_s", 0, true, Baseline.ECHO),
            new Row("MR64 GET/s", LoadSpec.MR64, "ops_s", 0, true, Baseline.ECHO),
            new Row("O2000 p50, us", LoadSpec.O2000, "p50_us", 0, false, Baseline.ECHO_AND_FSYNC),
            new Row("O2000 p99, us", LoadSpec.O2000, "p99_us", 0, false, Baseline.SYNCING_ECHO),
            new Row("O12000 p99, us", LoadSpec.O12000, "p99_us", 0, false, Baseline.SYNCING_ECHO),
            new Row("O50000 p99, us", LoadSpec.O50000, "p99_us", 0, false, Baseline.SYNCING_ECHO),
            new Row("W64 p50, us", LoadSpec.W64, "p50_us", 0, false, Baseline.NONE),
            new Row("W64 p99, us", LoadSpec.W64, "p99_us", 0, false, Baseline.NONE),
            new Row("W64 p99.9, us", LoadSpec.W64, "p999_us", 0, false, Baseline.NONE),
            new Row("W64 p99 / p50", LoadSpec.W64, "p99_by_p50", 1, false, Baseline.NONE),
            new Row("W64 p99.9 / p99", LoadSpec.W64, "p999_by_p99", 1, false, Baseline.NONE),
            new Row("C1024 compare-and-set/s", LoadSpec.C1024, "ops_s", 0, true, Baseline.NONE),
            new Row("C64 compare-and-set/s", LoadSpec.C64, "ops_s", 0, true, Baseline.NONE),
            new Row("R64 GET/s", LoadSpec.R64, "ops_s", 0, true, Baseline.ECHO),
            new Row("Q64 GET/s", LoadSpec.Q64, "ops_s", 0, true, Baseline.NONE),
            new Row("R1 p50, us", LoadSpec.R1, "p50_us", 0, false, Baseline.ECHO),
            new Row("R64 p99, us", LoadSpec.R64, "p99_us", 0, false, Baseline.NONE),
            new Row("R64 p99.9, us", LoadSpec.R64, "p999_us", 0, false, Baseline.NONE),
            new Row("R64 p99.9 / p99", LoadSpec.R64, "p999_by_p99", 1, false, Baseline.NONE),
            new Row(
                    "CPU s of the nodes per 100k SET (W1)",
                    LoadSpec.W1,
                    "cpu_s_per_100k",
                    1,
                    false,
                    Baseline.SYNCING_ECHO),
            new Row(
                    "CPU s of the nodes per 100k SET (W1024)",
                    LoadSpec.W1024,
                    "cpu_s_per_100k",
                    2,
                    false,
                    Baseline.NONE),
            new Row("CPU s of the nodes per 100k GET (R64)", LoadSpec.R64, "cpu_s_per_100k", 2, false, Baseline.NONE),
            new Row("resident MiB per node (after W1024)", LoadSpec.W1024, "resident_mib", 0, false, Baseline.NONE),
            new Row(
                    "bytes allocated per SET, node with most (W1024)",
                    LoadSpec.W1024,
                    "allocated_most_b",
                    0,
                    false,
                    Baseline.NONE),
            new Row(
                    "bytes allocated per SET, node with least (W1024)",
                    LoadSpec.W1024,
                    "allocated_least_b",
                    0,
                    false,
                    Baseline.NONE),
            new Row(
                    "longest gap after kill -9 of the leader, ms",
                    LoadSpec.FAILOVER,
                    "gap_ms",
                    0,
                    false,
                    Baseline.NONE));

    /** Rows in the order of the table. */
    static final List<Row> ALL = Stream.concat(
                    OF_SMALL_VALUES.stream(),
                    Stream.of(LoadSpec.values())
                            .filter(LoadSpec::hasLargeValues)
                            .flatMap(spec -> Stream.of(
                                    new Row(
                                            spec + " " + spec.operation() + "/s",
                                            spec,
                                            "ops_s",
                                            0,
                                            true,
                                            Baseline.NONE),
                                    new Row(spec + " p99, us", spec, "p99_us", 0, false, Baseline.NONE))))
            .toList();

    /** The best result that the hardware and the protocol allow, without any store. */
    enum Baseline {
        /** The row has no baseline. */
        NONE,
        /** The result of the echo server. */
        ECHO,
        /** The result of the echo server that syncs writes to disk. */
        SYNCING_ECHO,
        /**
         * Two round trips to the echo server (client to leader, leader to follower), plus one of three concurrent
         * fsyncs.
         */
        ECHO_AND_FSYNC
    }

    /** Returns a system's median over all rounds. */
    OptionalDouble of(ComparisonResults results, String system) {
        return Median.of(rounds(results, system));
    }

    /** Returns the figures of a system in the order of the rounds. */
    double[] rounds(ComparisonResults results, String system) {
        return results.byRound(system, Systems.isPeer(system) ? spec.ofOtherSystems() : spec, figure);
    }

    /** Formats a system's value in each round. */
    String byRound(ComparisonResults results, String system) {
        return Arrays.stream(rounds(results, system))
                .mapToObj(value -> text(OptionalDouble.of(value)))
                .collect(Collectors.joining(" / "));
    }

    /** Returns the best system other than Tenure, or null if none was measured. */
    Best best(ComparisonResults results) {
        Best best = null;
        for (SystemInfo system : results.systems()) {
            OptionalDouble value = of(results, system.name());
            if (Systems.isPeer(system.name())
                    && value.isPresent()
                    && (best == null || isBetter(value.getAsDouble(), best.value()))) {
                best = new Best(system, value.getAsDouble());
            }
        }
        return best;
    }

    private boolean isBetter(double value, double than) {
        return larger ? value > than : value < than;
    }

    record Best(SystemInfo system, double value) {}

    /** Divides Tenure's value by the best other system's. The result is empty if either is missing. */
    OptionalDouble ratio(ComparisonResults results) {
        Best best = best(results);
        return best == null
                ? OptionalDouble.empty()
                : ratio(results, best.system().name());
    }

    /** Like {@link #ratio(ComparisonResults)}, but inverted for times and costs, so that above 1 is always a win. */
    OptionalDouble advantage(ComparisonResults results) {
        return larger ? ratio(results) : quotient(OptionalDouble.of(1), ratio(results));
    }

    /** Divides Tenure's value by this system's. The result is empty if either is missing. */
    OptionalDouble ratio(ComparisonResults results, String system) {
        return quotient(of(results, Systems.TENURE), of(results, system));
    }

    private static OptionalDouble quotient(OptionalDouble figure, OptionalDouble by) {
        return figure.isEmpty() || by.isEmpty() || by.getAsDouble() == 0
                ? OptionalDouble.empty()
                : OptionalDouble.of(figure.getAsDouble() / by.getAsDouble());
    }

    /** Returns the value of the baseline, or empty if the row has none. */
    OptionalDouble baselineValue(ComparisonResults results) {
        OptionalDouble echo = of(results, Systems.ECHO);
        OptionalDouble fsync = results.fsyncMicros(3);
        return switch (baseline) {
            case NONE -> OptionalDouble.empty();
            case ECHO -> echo;
            case SYNCING_ECHO -> of(results, Systems.SYNCING_ECHO);
            case ECHO_AND_FSYNC ->
                echo.isEmpty() || fsync.isEmpty()
                        ? OptionalDouble.empty()
                        : OptionalDouble.of(2 * echo.getAsDouble() + fsync.getAsDouble());
        };
    }

    /** Divides a system's value by the baseline. The result is empty if either is missing. */
    OptionalDouble byBaseline(ComparisonResults results, String system) {
        return quotient(of(results, system), baselineValue(results));
    }

    /** Formats a value of this row, or returns a dash if it is missing. */
    String text(OptionalDouble value) {
        return value.isEmpty() ? "-" : String.format(Locale.ROOT, "%,." + digits + "f", value.getAsDouble());
    }
}
