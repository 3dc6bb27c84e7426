package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.load.ReportPage;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Renders the results of a comparison as Markdown. */
final class MarkdownReport {
    private final ComparisonResults results;
    private final ReportPage page = new ReportPage();

    private MarkdownReport(ComparisonResults results) {
        this.results = results;
    }

    static String of(ComparisonResults results, ComparisonPlan plan, Map<String, String> machine, String chart) {
        MarkdownReport report = new MarkdownReport(results);
        report.header(plan, machine, chart);
        new PublishedTables(results, report.compared(), plan.rounds(), report.page).write();
        report.rounds();
        if (plan.measuresBaselines()) {
            report.baselines();
        }
        results.repeats().describe(report.page);
        report.failures();
        report.systems();
        return report.page.markdown();
    }

    private void header(ComparisonPlan plan, Map<String, String> machine, String chart) {
        page.heading(1, "Side by side");
        page.paragraph(String.format(
                Locale.ROOT,
                "Each system runs three nodes and one client process on one machine. The results are"
                        + " medians of %s. In each round, every system starts empty on the same disk and warms up for"
                        + " %s s. Loads are measured in windows of %s s after %s s of warm-up. Small reads, and loads with"
                        + " many clients, warm up for %s s. W (SET), R"
                        + " (linearizable GET) and C (successful compare-and-set) are followed by the number of"
                        + " requests in flight, and M (SET) and MR (GET) by the number of clients. COLD is W1 in a new cluster's"
                        + " first "
                        + ComparisonPlan.COLD_SECONDS
                        + " s, and COLD1024 is W1024 around the end of that time. O sends a fixed number of SET/s"
                        + " for %s s, and measures latency from the scheduled time. Keys have %d bytes, there are"
                        + " %,d of them, and values have %d bytes. W_ and R_ use larger values."
                        + " All value sizes are means: the lengths vary evenly from 50%% to 150%% of them.",
                plan.rounds() == 1 ? "1 round" : plan.rounds() + " rounds",
                plain(plan.settleSeconds()),
                plain(plan.seconds()),
                plain(plan.warmupSeconds()),
                plain(plan.warmupSeconds(LoadSpec.R64)),
                plain(plan.steadySeconds()),
                Driver.KEY_BYTES,
                Driver.KEYS,
                Driver.VALUE_BYTES));
        List<String> facts = new ArrayList<>();
        facts.add("order of the systems, reversed in every second round: " + String.join(", ", plan.systems()));
        machine.forEach((name, fact) -> facts.add(name + ": " + fact));
        facts.add("fsyncs per second of the disk, 192 bytes appended each: "
                + whole(results.fsyncsPerSecond(1)) + " by one writer, " + whole(results.fsyncsPerSecond(3))
                + " by three at once");
        page.items(facts);
        page.picture(chart, "chart");
    }

    private static String plain(double seconds) {
        return seconds == Math.rint(seconds) ? Long.toString((long) seconds) : Double.toString(seconds);
    }

    private static String whole(OptionalDouble value) {
        return value.isEmpty() ? "-" : String.format(Locale.ROOT, "%,.0f", value.getAsDouble());
    }

    private List<SystemInfo> compared() {
        return results.systems().stream()
                .filter(system -> !Systems.isBaseline(system.name()))
                .toList();
    }

    private void table(List<String> head, Predicate<Row> isShown, Function<Row, List<String>> cells) {
        page.table(
                head,
                Row.ALL.stream()
                        .filter(row -> results.has(row.spec()))
                        .filter(isShown)
                        .map(cells)
                        .toList());
    }

    /** Returns the leading cells, followed by one for each system. */
    private static List<String> cells(List<SystemInfo> systems, Function<SystemInfo, String> cell, String... leading) {
        List<String> cells = new ArrayList<>(List.of(leading));
        systems.stream().map(cell).forEach(cells::add);
        return cells;
    }

    private void rounds() {
        page.heading(2, "Round by round");
        table(
                cells(compared(), SystemInfo::title, ""),
                row -> compared().stream()
                        .anyMatch(system -> row.of(results, system.name()).isPresent()),
                row -> cells(compared(), system -> row.byRound(results, system.name()), row.label()));
    }

    private static String times(OptionalDouble value) {
        return value.isEmpty() ? "-" : String.format(Locale.ROOT, "%.2fx", value.getAsDouble());
    }

    private void baselines() {
        page.heading(2, "Baselines");
        page.paragraph("The baselines come from the same run. They use plain fsyncs, and an echo server with"
                + " Tenure's protocol and SDK. The baseline of W1 is two round trips (client to leader,"
                + " leader to follower) plus one of three concurrent fsyncs. For the p99 of writes and the"
                + " CPU time of W1, the echo server responds only after two of three threads have synced the"
                + " write. The echo servers are warmed up for "
                + Comparison.BASELINE_SETTLE_SECONDS_MAX
                + " s at most. The table shows each result as a multiple of its baseline.");
        table(
                cells(compared(), SystemInfo::title, "", "baseline"),
                row -> row.baselineValue(results).isPresent(),
                row -> cells(
                        compared(),
                        system -> times(row.byBaseline(results, system.name())),
                        row.label(),
                        row.text(row.baselineValue(results))));
        page.paragraph("One append and fsync: " + whole(results.fsyncMicros(1)) + " us alone, "
                + whole(results.fsyncMicros(3)) + " us for one of three at once (p50).");
    }

    private void failures() {
        if (results.failures().isEmpty()) {
            return;
        }
        page.heading(2, "Errors");
        page.items(results.failures().stream()
                .map(failure -> failure.system() + ", round " + failure.round()
                        + (failure.spec() == null ? "" : ", " + failure.spec()) + ": " + failure.reason())
                .toList());
    }

    private void systems() {
        page.heading(2, "Versions, settings, caveats");
        page.items(results.systems().stream()
                .map(system -> "**" + system.title() + "** " + system.version() + ": "
                        + String.join("; ", system.settings()) + "."
                        + system.caveats().stream()
                                .map(caveat -> " *" + caveat + "*")
                                .collect(Collectors.joining()))
                .toList());
    }
}
