package io.tenure.bench.measure.compare;

import io.tenure.bench.harness.load.Median;
import io.tenure.bench.harness.load.ReportPage;
import io.tenure.bench.harness.load.Rounded;
import io.tenure.bench.harness.process.Progress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The figures of all turns. A ratio is the first system's figure divided by another's in the same turn, because a
 * machine's speed drifts far less between two neighboring measurements than during a run.
 */
final class Report {
    private static final List<Quantity> OTHER = List.of(Quantity.OTHER_COST, Quantity.OTHER_RATE);

    /** One line of a table. A procedure can have several. */
    private record Line(String row, String title) {}

    private record Series(Line line, Quantity quantity, String system) {}

    private record Failed(String row, String system) {}

    private final List<String> systems;
    private final Map<Series, List<Double>> turns = new LinkedHashMap<>();
    private final Map<Failed, String> failures = new LinkedHashMap<>();
    private final List<String> remarks = new ArrayList<>();

    Report(List<String> systems) {
        this.systems = systems;
    }

    /** Returns where a system's next turn of a row goes. */
    Row.Figures figures(String row, String system) {
        return (title, quantity, value) -> turns.computeIfAbsent(
                        new Series(new Line(row, title), quantity, system), _ -> new ArrayList<>())
                .add(value);
    }

    void remark(String remark) {
        Progress.print(remark);
        remarks.add(remark + ".");
    }

    /** Records a failure, and drops the figures of the system's earlier turns. */
    void fail(String row, String system, String reason) {
        String failure = system + ", " + row + ": " + reason;
        Progress.print("FAILED: " + failure);
        failures.putIfAbsent(new Failed(row, system), failure);
        turns.keySet().removeIf(series -> series.line.row.equals(row) && series.system.equals(system));
    }

    boolean hasFailed(String row, String system) {
        return failures.containsKey(new Failed(row, system));
    }

    List<String> failures() {
        return List.copyOf(failures.values());
    }

    /** Returns the lines that have one of these quantities. */
    private List<Line> lines(List<Quantity> quantities) {
        return turns.keySet().stream()
                .filter(series -> quantities.contains(series.quantity))
                .map(Series::line)
                .distinct()
                .toList();
    }

    /** A line has at most one of the quantities. */
    private double[] values(Line line, List<Quantity> quantities, String system) {
        return quantities.stream()
                .flatMap(quantity -> turns.getOrDefault(new Series(line, quantity, system), List.of()).stream())
                .mapToDouble(Double::doubleValue)
                .toArray();
    }

    /** Returns the ratios in ascending order. */
    private double[] ratios(Line line, List<Quantity> quantities, String other) {
        double[] first = values(line, quantities, systems.getFirst());
        double[] second = values(line, quantities, other);
        return IntStream.range(0, Math.min(first.length, second.length))
                .mapToDouble(turn -> first[turn] / second[turn])
                .filter(Double::isFinite)
                .sorted()
                .toArray();
    }

    private List<String> others() {
        return systems.subList(1, systems.size());
    }

    /** Returns a sentence for each median ratio in these rows that is worse than 1 by more than so many percent. */
    List<String> worse(Predicate<String> rows, Quantity quantity, double percentMax) {
        List<String> worse = new ArrayList<>();
        for (Line line : lines(List.of(quantity))) {
            for (String other : others()) {
                double ratio = Median.of(ratios(line, List.of(quantity), other)).orElse(1);
                long percent = Math.round(100 * ratio) - 100;
                if (rows.test(line.row) && (quantity.isMoreBetter() ? -percent : percent) > percentMax) {
                    worse.add(describe(line, quantity) + ": the ratio of " + systems.getFirst() + " to " + other
                            + " is " + ratio(ratio));
                }
            }
        }
        return worse;
    }

    private static String describe(Line line, Quantity quantity) {
        return OTHER.contains(quantity) ? line.title : line.title + ", " + quantity.heading;
    }

    /** Returns the main figures of a row, to show the progress. */
    List<String> summary(String row) {
        List<String> summary = new ArrayList<>();
        for (Quantity quantity : Quantity.MAIN) {
            for (Line line : lines(List.of(quantity))) {
                if (line.row.equals(row)) {
                    summary.add(describe(line, quantity) + ": " + String.join(" | ", cells(line, List.of(quantity))));
                }
            }
        }
        return summary;
    }

    /** With {@code ranks}, the page begins with one cost of each line, worst ratio first. */
    String markdown(String title, boolean ranks, List<String> method) {
        ReportPage page = new ReportPage();
        page.heading(1, title);
        page.paragraph("Each system runs on this machine, and syncs every write to disk. A cell has the median"
                + " and the range of the turns. A ratio is " + systems.getFirst() + "'s figure divided by the other"
                + " system's in the same turn.");
        if (ranks && !others().isEmpty()) {
            addRanking(page, others().getFirst());
        }
        addLoads(
                page,
                "Throughput and CPU time",
                "The CPU time is that of all servers, in microseconds for each request, event or list.",
                Quantity.RATE,
                Quantity.CPU);
        addLoads(
                page,
                "Latency",
                "The times are in milliseconds. Those of events count from the start of their write.",
                Quantity.P50,
                Quantity.P99);
        addLoads(
                page,
                "The client's own cost",
                "The client shares the cores with the servers, so it limits a fast system more than a slow one."
                        + " Its CPU time is in microseconds for each request, event or list.",
                Quantity.CLIENT_CPU);
        if (!lines(OTHER).isEmpty()) {
            page.heading(2, "Other figures");
            page.table(
                    row("Figure", headings("")),
                    lines(OTHER).stream()
                            .map(line -> row(line.title, cells(line, OTHER)))
                            .toList());
        }
        addList(page, "Failures", failures());
        addList(page, "Remarks", remarks);
        addList(page, "Method", method);
        return page.markdown();
    }

    private void addRanking(ReportPage page, String other) {
        List<Quantity> costs = List.of(Quantity.CPU, Quantity.OTHER_COST);
        ToDoubleFunction<Line> ratio =
                line -> Median.of(ratios(line, costs, other)).orElse(Double.NaN);
        List<Line> ranked = lines(costs).stream()
                .filter(line -> !Double.isNaN(ratio.applyAsDouble(line)))
                .sorted(Comparator.comparingDouble(ratio).reversed())
                .toList();
        List<List<String>> rows = new ArrayList<>();
        for (Line line : ranked) {
            rows.add(List.of(
                    line.title,
                    whole(values(line, costs, systems.getFirst())),
                    whole(values(line, costs, other)),
                    ratio(ratio.applyAsDouble(line))));
        }
        page.heading(2, "CPU time");
        page.table(List.of("Workload; CPU time in µs unless stated", systems.getFirst(), other, "Ratio"), rows);
        Median.of(ranked.stream().mapToDouble(ratio).toArray())
                .ifPresent(median ->
                        page.paragraph("The median of " + ranked.size() + " ratios is " + ratio(median) + "."));
    }

    private void addLoads(ReportPage page, String heading, String explanation, Quantity... quantities) {
        List<Line> lines = lines(List.of(quantities));
        if (lines.isEmpty()) {
            return;
        }
        List<String> head = row("Request; in flight", List.of());
        List<List<String>> rows =
                lines.stream().map(line -> row(line.title, List.of())).toList();
        for (Quantity quantity : quantities) {
            head.addAll(headings(", " + quantity.heading));
            for (int i = 0; i < lines.size(); i++) {
                rows.get(i).addAll(cells(lines.get(i), List.of(quantity)));
            }
        }
        page.heading(2, heading);
        page.paragraph(explanation);
        page.table(head, rows);
    }

    private static void addList(ReportPage page, String heading, List<String> items) {
        if (!items.isEmpty()) {
            page.heading(2, heading);
            page.items(items);
        }
    }

    private static List<String> row(String title, List<String> cells) {
        List<String> row = new ArrayList<>(List.of(title));
        row.addAll(cells);
        return row;
    }

    private List<String> headings(String suffix) {
        return Stream.concat(
                        systems.stream().map(system -> system + suffix),
                        others().stream().map(other -> systems.size() == 2 ? "Ratio" : "Ratio to " + other))
                .toList();
    }

    private List<String> cells(Line line, List<Quantity> quantities) {
        return Stream.concat(
                        systems.stream().map(system -> Rounded.withRange(values(line, quantities, system))),
                        others().stream().map(other -> withRange(ratios(line, quantities, other))))
                .toList();
    }

    private static String withRange(double[] sorted) {
        if (sorted.length <= 1) {
            return sorted.length == 0 ? "-" : ratio(sorted[0]);
        }
        return ratio(Median.of(sorted).orElseThrow()) + " (" + ratio(sorted[0]) + " to "
                + ratio(sorted[sorted.length - 1]) + ")";
    }

    /** Two significant digits would hide a difference of 5 %. */
    private static String ratio(double value) {
        return String.format(Locale.ROOT, "%.2f", value);
    }

    private static String whole(double[] values) {
        return String.format(Locale.ROOT, "%,.0f", Median.of(values).orElseThrow());
    }
}
