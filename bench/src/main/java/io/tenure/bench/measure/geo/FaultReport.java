package io.tenure.bench.measure.geo;

import io.tenure.bench.harness.load.Median;
import io.tenure.bench.harness.load.ReportPage;
import io.tenure.bench.harness.load.Rounded;
import io.tenure.bench.measure.geo.FaultTimeline.Impact;
import io.tenure.bench.measure.geo.network.RttTable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** Builds the sections of a multi-region report that show the faults. */
final class FaultReport {
    private final GeoResults results;
    private final RttTable trips;
    private final ReportPage page;

    private FaultReport(ReportPage page, GeoResults results) {
        this.page = page;
        this.results = results;
        trips = results.measured();
    }

    /** Adds nothing if no fault ran. */
    static void addTo(ReportPage page, GeoResults results) {
        if (results.systems().get(0).timelines().isEmpty()) {
            return;
        }
        FaultReport report = new FaultReport(page, results);
        report.outages();
        results.systems().forEach(report::timelines);
        report.bulkWriters();
    }

    private void outages() {
        page.heading(2, "Outages");
        page.picture(
                ResultFiles.FAULTS, "The successful writes around each fault, in the trial with the median outage");
        page.paragraph(
                "Each trial counts the longest time without a successful write, in the region that waited longest."
                        + " The loss of a region is the fault partition, seen from the other regions."
                        + " Repeated trials show their median and range.");
        List<String> head = new ArrayList<>(List.of("Longest outage of writes, in ms"));
        results.systems().forEach(system -> head.add(system.note().name()));
        List<List<String>> rows = new ArrayList<>();
        for (String fault : results.systems().get(0).byFault().keySet()) {
            List<String> row = new ArrayList<>(List.of(FaultTimeline.title(fault)));
            for (SystemResults system : results.systems()) {
                row.add(outage(system.byFault().getOrDefault(fault, List.of())));
            }
            rows.add(row);
        }
        page.table(head, rows);
    }

    /** An outage that only the repair ended says nothing about the time of a failover, so the cell counts those. */
    private static String outage(List<FaultTimeline> rounds) {
        String millis = Rounded.withRange(rounds.stream()
                .flatMapToDouble(round -> round.outageMillis().stream())
                .toArray());
        long unended = rounds.stream()
                .filter(round -> round.outageMillis().orElse(0) >= round.mendedMillis())
                .count();
        return unended == 0 ? millis : millis + "; until the repair in " + unended + " of " + rounds.size();
    }

    private void timelines(SystemResults system) {
        page.heading(2, "Faults: " + system.note().name());
        page.paragraph("Each cell is the longest time in milliseconds without a successful write / read in that"
                + " region. The row (before) shows the same without a fault, and the row (healed) after the"
                + " fault. Clients send at a fixed rate, half writes and half reads.");
        List<String> head = new ArrayList<>(List.of("fault"));
        head.addAll(trips.regions());
        head.addAll(List.of("next leader", "failed"));
        List<List<String>> rows = new ArrayList<>();
        for (List<FaultTimeline> rounds : system.byFault().values()) {
            rows.add(faultRow(rounds));
            rows.add(rowWithoutFault(rounds, "(before)", Impact::usualGapMillis));
            rows.add(rowWithoutFault(rounds, "(healed)", Impact::mendGapMillis));
        }
        page.table(head, rows);
        failures(system);
    }

    private void failures(SystemResults system) {
        Map<String, List<Impact>> failed = new LinkedHashMap<>();
        for (FaultTimeline round : system.timelines()) {
            for (Impact seen : round.regions()) {
                if (seen.errors() + seen.unknown() > 0) {
                    String where = round.fault() + ", " + seen.region() + ", " + (seen.writes() ? "writes" : "reads");
                    failed.computeIfAbsent(where, _ -> new ArrayList<>()).add(seen);
                }
            }
        }
        List<String> failures = new ArrayList<>();
        failed.forEach((where, rounds) -> failures.add(
                where + ": " + rounds.stream().mapToLong(Impact::errors).sum() + " not done, "
                        + rounds.stream().mapToLong(Impact::unknown).sum() + " of unknown outcome; the first: "
                        + rounds.get(0).firstError()));
        if (!failures.isEmpty()) {
            page.paragraph("What failed:");
            page.items(failures);
        }
    }

    private void bulkWriters() {
        List<List<String>> rows = new ArrayList<>();
        for (SystemResults system : results.systems()) {
            system.timelines().stream()
                    .filter(round -> round.bulk() != null)
                    .forEach(round -> rows.add(bulkRow(system, round.bulk())));
        }
        if (!rows.isEmpty()) {
            page.heading(2, "A bulk writer on narrow links");
            page.paragraph("The rate counts acknowledged values. Each region's column is the median latency of its"
                    + " small writes meanwhile, in milliseconds.");
            List<String> head = new ArrayList<>(List.of("system", "MB/s", "of the link", "failed", "elections"));
            head.addAll(trips.regions());
            page.table(head, rows);
        }
    }

    private List<String> bulkRow(SystemResults system, BulkWriter.Figures bulk) {
        List<String> row = new ArrayList<>(List.of(
                system.note().name(),
                String.format(Locale.ROOT, "%.2f", bulk.bytesPerSecond() / 1e6),
                Math.round(100 * bulk.linkShare()) + " %",
                Long.toString(bulk.failed()),
                Long.toString(bulk.elections())));
        for (String region : trips.regions()) {
            Double median = bulk.smallWriteMillis().get(region);
            row.add(median == null ? "-" : GeoReport.millis(median));
        }
        return row;
    }

    private List<String> gapCells(List<FaultTimeline> rounds, String label, ToDoubleFunction<Impact> gap) {
        List<String> row = new ArrayList<>(List.of(label));
        for (String region : trips.regions()) {
            row.add(median(rounds, region, true, gap) + " / " + median(rounds, region, false, gap));
        }
        return row;
    }

    private List<String> rowWithoutFault(List<FaultTimeline> rounds, String label, ToDoubleFunction<Impact> gap) {
        List<String> row = gapCells(rounds, label, gap);
        row.addAll(List.of("", ""));
        return row;
    }

    private List<String> faultRow(List<FaultTimeline> rounds) {
        FaultTimeline first = rounds.get(0);
        String times = rounds.size() == 1 ? "" : ", median of " + rounds.size();
        List<String> row = gapCells(rounds, first.fault() + ": " + first.description() + times, Impact::gapMillis);
        row.add(rounds.stream()
                .map(round -> round.nextLeader().isEmpty() ? "nobody" : round.nextLeader())
                .distinct()
                .collect(Collectors.joining(", ")));
        row.add(Long.toString(rounds.stream()
                .flatMap(round -> round.regions().stream())
                .mapToLong(seen -> seen.errors() + seen.unknown())
                .sum()));
        return row;
    }

    private static String median(
            List<FaultTimeline> rounds, String region, boolean writes, ToDoubleFunction<Impact> gap) {
        OptionalDouble median = Median.of(rounds.stream()
                .flatMap(round -> round.seen(region, writes).stream())
                .mapToDouble(gap)
                .toArray());
        return median.isEmpty() ? "-" : String.format(Locale.ROOT, "%,.0f", median.getAsDouble());
    }
}
