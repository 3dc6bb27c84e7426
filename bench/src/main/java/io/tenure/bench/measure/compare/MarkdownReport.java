package io.tenure.bench.measure.compare;

import io.tenure.bench.load.Page;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Renders the results of a comparison as Markdown. */
final class MarkdownReport {
    private final Results results;
    private final Page page = new Page();

    private MarkdownReport(Results results) {
        this.results = results;
    }

    static String of(Results results, ComparisonPlan plan, Map<String, String> machine, String chart) {
        MarkdownReport report = new MarkdownReport(results);
        report.header(plan, machine, chart);
        new PublishedTables(results, report.compared(), plan.rounds(), report.page).write();
        report.overview();
        report.ratios();
        report.rounds(plan);
        if (plan.measuresFloors()) {
            report.floors();
        }
        report.troubles();
        report.systems();
        return report.page.markdown();
    }

    private void header(ComparisonPlan plan, Map<String, String> machine, String chart) {
        page.heading(1, "Side by side");
        page.paragraph(String.format(
                Locale.ROOT,
                "Three node processes of each system on one machine, one client process, loopback; %s, in each of"
                        + " which every system starts on empty directories of the same disk, is warmed up for %s s, and runs all"
                        + " lines; windows of %s"
                        + " s after %s s of warm-up; medians over rounds. W1, W64, W1024: SET with 1, 64, 1,024 in"
                        + " flight; COLD: W1 in the first " + ComparisonPlan.COLD_SECONDS
                        + " s; COLD1024: W1024 on new nodes, in a window around the end of that time; M64: 64 clients with one SET each; O2000, O12000, O50000: so many SET/s"
                        + " for %s s, whatever the answers do, each timed from when it was due; R1, R64: linearizable GET; C64, C1024: compare-and-set by revision, those that held,"
                        + " of the systems that have one; %d-byte keys, %,d of them, %d-byte values; W_ and R_: SET and GET of larger values.",
                plan.rounds() == 1 ? "1 round" : plan.rounds() + " rounds",
                plain(plan.settleSeconds()),
                plain(plan.seconds()),
                plain(plan.warmupSeconds()),
                plain(plan.steadySeconds()),
                Driver.KEY_BYTES,
                Driver.KEYS,
                Driver.VALUE_BYTES));
        List<String> facts = new ArrayList<>();
        facts.add("order of a round, backwards in every second one: " + String.join(", ", plan.systems()));
        machine.forEach((name, fact) -> facts.add(name + ": " + fact));
        facts.add("fsyncs per second of the disk, 192 bytes appended each: "
                + whole(results.forcesPerSecond(1)) + " by one writer, " + whole(results.forcesPerSecond(3))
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
                .filter(system -> !Systems.isFloor(system.name()))
                .toList();
    }

    private void overview() {
        page.heading(2, "Figures");
        page.paragraph(
                "*Tenure / best* is ours by that of the best other system of the row; *better* says which way is good."
                        + " *Tenure x floor* is ours as a multiple of the floor. After a kill, most of the gap is the time after which a"
                        + " system takes its leader for dead; the settings below name it where it is not the default.");
        List<String> head = cells(compared(), SystemInfo::title, "");
        head.addAll(List.of("better", "best other", "Tenure / best", "floor", "Tenure x floor"));
        table(
                head,
                row -> compared().stream()
                        .anyMatch(system -> row.of(results, system.name()).isPresent()),
                this::figures);
    }

    private List<String> figures(Row row) {
        Row.Best best = row.best(results);
        List<String> cells = cells(compared(), system -> row.text(row.of(results, system.name())), row.label());
        cells.addAll(List.of(
                better(row),
                best == null ? "-" : best.system().title(),
                times(row.ratio(results)),
                row.text(row.floorValue(results)),
                times(row.byFloor(results, Systems.TENURE))));
        return cells;
    }

    private void table(List<String> head, Predicate<Row> isShown, Function<Row, List<String>> cells) {
        page.table(
                head,
                Row.ALL.stream()
                        .filter(row -> results.has(row.line()))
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

    private static String better(Row row) {
        return row.larger() ? "more" : "less";
    }

    private void ratios() {
        List<SystemInfo> others = compared().stream()
                .filter(system -> !system.name().equals(Systems.TENURE))
                .toList();
        if (others.isEmpty() || others.size() == compared().size()) {
            return;
        }
        page.heading(2, "Tenure's figure by that of each other system");
        table(
                cells(others, SystemInfo::title, "", "better"),
                row -> others.stream()
                        .anyMatch(other -> row.ratio(results, other.name()).isPresent()),
                row -> cells(others, other -> times(row.ratio(results, other.name())), row.label(), better(row)));
    }

    private void rounds(ComparisonPlan plan) {
        boolean repeatsASystem =
                Set.copyOf(plan.systems()).size() < plan.systems().size();
        if (plan.rounds() == 1 && !repeatsASystem) {
            return;
        }
        page.heading(2, "Round by round");
        table(
                cells(compared(), SystemInfo::title, ""),
                row -> row.of(results, Systems.TENURE).isPresent(),
                row -> cells(compared(), system -> row.byRound(results, system.name()), row.label()));
    }

    private static String times(OptionalDouble value) {
        return value.isEmpty() ? "-" : String.format(Locale.ROOT, "%.2fx", value.getAsDouble());
    }

    private void floors() {
        page.heading(2, "Floors");
        page.paragraph(
                "Measured in the same run: an echo server with Tenure's frames and SDK, and bare appends and fsyncs. The floor"
                        + " of W1 is two round trips to the echo (client to leader, leader to follower) and one of three"
                        + " concurrent fsyncs. That of a p99 of writes, and of the CPU for W1, is the same echo when it answers"
                        + " a write only after two of three threads have appended and synced it, in groups; it has no way between nodes."
                        + " The echoes are warmed up for " + Comparison.FLOOR_SETTLE_SECONDS_MAX
                        + " s at most. Each figure as a multiple of its floor:");
        table(
                cells(compared(), SystemInfo::title, "", "floor"),
                row -> row.floorValue(results).isPresent(),
                row -> cells(
                        compared(),
                        system -> times(row.byFloor(results, system.name())),
                        row.label(),
                        row.text(row.floorValue(results))));
        page.paragraph("One append and fsync: " + whole(results.forceMicros(1)) + " us alone, "
                + whole(results.forceMicros(3)) + " us for one of three at once (p50).");
    }

    private void troubles() {
        if (results.troubles().isEmpty()) {
            return;
        }
        page.heading(2, "What went wrong");
        page.items(results.troubles().stream()
                .map(trouble -> trouble.system() + ", round " + trouble.round()
                        + (trouble.line() == null ? "" : ", " + trouble.line()) + ": " + trouble.reason())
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
