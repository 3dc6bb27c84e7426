package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.load.ReportPage;
import io.tenure.bench.harness.load.Rounded;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.stream.Stream;

/** The report's first tables: the median and range of all rounds, rounded to two digits. */
final class PublishedTables {
    private static final List<Row> HEADLINE = List.of(
            rate(LoadSpec.W1024),
            rate(LoadSpec.W64),
            rate(LoadSpec.M256),
            rate(LoadSpec.W_JSON4K),
            rate(LoadSpec.W_JSON100K),
            latency(LoadSpec.W1, "p50"),
            latency(LoadSpec.W1, "p99"),
            rate(LoadSpec.R64),
            rate(LoadSpec.Q64),
            new Row(
                    "Longest outage after `kill -9` of the leader, in ms",
                    LoadSpec.FAILOVER,
                    "gap_ms",
                    0,
                    false,
                    Row.Baseline.NONE));

    /** The loads that measure the peak throughput of warm nodes. */
    private static final List<LoadSpec> FULL_LOADS = Stream.of(LoadSpec.values())
            .filter(spec -> spec.isLoad() && spec.opsPerSecond() == 0 && !spec.isCold())
            .toList();

    private final ComparisonResults results;
    private final List<SystemInfo> systems;
    private final int rounds;
    private final ReportPage page;
    private final Set<Row> shown = new HashSet<>();

    PublishedTables(ComparisonResults results, List<SystemInfo> systems, int rounds, ReportPage page) {
        this.results = results;
        this.systems = systems;
        this.rounds = rounds;
        this.page = page;
    }

    void write() {
        page.paragraph("Each cell has the median and the range of all rounds, rounded to two digits."
                + (hasPeers()
                        ? " The last column says how many times better Tenure's median is than that of the"
                                + " system it names, which is the best other one in that row. Below 1, it is worse."
                        : ""));
        section("Headline", HEADLINE);
        if (results.has(LoadSpec.Q64)) {
            page.paragraph("For its quorum reads (Q64), Tenure runs a second cluster with `quorumReads: true`."
                    + " The other systems show the same measurement in both rows of reads.");
        }
        if (FULL_LOADS.stream().anyMatch(spec -> spec.hasLargeValues() && results.has(spec))) {
            page.paragraph(String.format(
                    Locale.ROOT,
                    "Values of 4 KiB use %,d keys, and those of 100 KiB use %,d. Their writes warm up for as"
                            + " long as a new cluster does. The other systems do not look at a value, so their figures for indented"
                            + " JSON stand for all values of that size.",
                    Payload.JSON_4K.keys,
                    Payload.JSON_100K.keys));
        }
        section("Throughput", FULL_LOADS.stream().map(PublishedTables::rate).toList());
        section("Latency", FULL_LOADS.stream().map(spec -> latency(spec, "p99")).toList());
        section(
                "CPU time",
                FULL_LOADS.stream().map(PublishedTables::cpuTime).toList(),
                "This is the CPU time of all three nodes and the client for one request, including the kernel and GC.");
        networkThread();
    }

    private boolean hasPeers() {
        return systems.stream().anyMatch(system -> Systems.isPeer(system.name()));
    }

    static Row rate(LoadSpec spec) {
        return new Row(spec.operation() + "/s, " + spec.conditions(), spec, "ops_s", 0, true, Row.Baseline.NONE);
    }

    private static Row cpuTime(LoadSpec spec) {
        String label = spec.operation() + ", " + spec.conditions() + ", CPU µs";
        return new Row(label, spec, NodeMeter.TOTAL_MICROS, 0, false, Row.Baseline.NONE);
    }

    static Row latency(LoadSpec spec, String percentile) {
        String label = spec.operation() + ", " + spec.conditions() + ", " + percentile + " in ms";
        return new Row(label, spec, percentile + "_us", 0, false, Row.Baseline.NONE);
    }

    /** Latencies are measured in microseconds, and published in milliseconds. */
    static double divisor(Row row) {
        return row.figure().matches("p\\d+_us") ? 1000 : 1;
    }

    private void section(String heading, List<Row> rows, String... paragraphs) {
        List<Row> measured = rows.stream()
                .filter(row -> results.has(row.spec()) && !shown.contains(row))
                .toList();
        shown.addAll(measured);
        if (measured.isEmpty()) {
            return;
        }
        page.heading(2, heading);
        Stream.of(paragraphs).forEach(page::paragraph);
        List<String> head = new ArrayList<>(List.of(""));
        systems.forEach(system -> head.add(system.title()));
        if (hasPeers()) {
            head.add("Tenure's advantage");
        }
        page.table(head, measured.stream().map(this::cells).toList());
    }

    private List<String> cells(Row row) {
        List<String> cells = new ArrayList<>(List.of(row.label()));
        for (SystemInfo system : systems) {
            double[] values = Arrays.stream(row.rounds(results, system.name()))
                    .map(value -> value / divisor(row))
                    .toArray();
            boolean lacksRounds = values.length > 0 && values.length < rounds;
            cells.add(Rounded.withRange(values)
                    + (lacksRounds ? ", " + values.length + " of " + rounds + " rounds" : ""));
        }
        if (hasPeers()) {
            OptionalDouble advantage = row.advantage(results);
            cells.add(
                    advantage.isEmpty()
                            ? "-"
                            : Rounded.of(advantage.getAsDouble()) + " vs. "
                                    + row.best(results).system().title());
        }
        return cells;
    }

    private void networkThread() {
        List<SystemInfo> measured = systems.stream()
                .filter(system -> FULL_LOADS.stream().anyMatch(spec -> micros(system, spec).length > 0))
                .toList();
        if (measured.isEmpty()) {
            return;
        }
        page.heading(2, "The leader's network thread");
        page.paragraph("This thread runs Raft, and serves the client sockets unless there are I/O threads."
                + " The table shows its CPU time for one request, in the kernel too. At the ceiling, the"
                + " thread would use a whole core,"
                + " so further cores would not help. Requests that arrive together share work, so a light"
                + " load understates the ceiling.");
        List<String> head = new ArrayList<>(List.of("Request"));
        measured.forEach(system -> head.addAll(List.of(system.title() + ": CPU µs", "Ceiling per second")));
        List<List<String>> rows = new ArrayList<>();
        for (LoadSpec spec : FULL_LOADS.stream().filter(results::has).toList()) {
            List<String> row = new ArrayList<>(List.of(spec.operation() + ", " + spec.conditions()));
            measured.stream()
                    .map(system -> micros(system, spec))
                    .forEach(micros -> row.addAll(List.of(Rounded.withRange(micros), Rounded.ceiling(micros))));
            rows.add(row);
        }
        page.table(head, rows);
    }

    private double[] micros(SystemInfo system, LoadSpec spec) {
        return results.byRound(system.name(), spec, NodeMeter.NETWORK_MICROS);
    }
}
