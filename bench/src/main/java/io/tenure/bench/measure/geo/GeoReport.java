package io.tenure.bench.measure.geo;

import io.tenure.bench.load.Median;
import io.tenure.bench.load.Page;
import io.tenure.bench.measure.geo.Timeline.Seen;
import io.tenure.bench.measure.geo.network.RoundTrips;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** Builds the report of a multi-region run. */
final class GeoReport {
    private final GeoResults results;
    private final RoundTrips trips;
    private final Page page = new Page();

    private GeoReport(GeoResults results) {
        this.results = results;
        trips = results.measured();
    }

    /** Returns the report, which shows the charts in the file {@code picture}. */
    static Page of(GeoResults results, String picture) {
        GeoReport report = new GeoReport(results);
        report.head(picture);
        if (results.systems().get(0).fastWrites().inUse()) {
            report.summary();
        }
        if (!results.goals().isEmpty()) {
            report.goals();
        }
        report.roundTrips();
        results.systems().forEach(report::latencies);
        if (results.systems().size() > 1) {
            report.sideBySide();
        }
        results.systems().stream()
                .filter(system -> !system.timelines().isEmpty())
                .forEach(report::timelines);
        report.bulkWriters();
        report.foot();
        return report.page;
    }

    private void head(String picture) {
        page.heading(1, results.title());
        page.paragraph("A node and clients in each region; " + results.network()
                + ". All regions are under load at the same time; each figure is what clients of one region see.");
        page.picture(picture, "latencies by region, and what clients saw of each fault");
    }

    /** The table of the README. Tenure's writes and its first column of reads come from the same window. */
    private void summary() {
        SystemResults tenure = results.systems().get(0);
        List<SystemResults> others =
                results.systems().subList(1, results.systems().size());
        boolean hasPrefix = !tenure.fastWrites().prefixes().isEmpty();
        Line read = hasPrefix ? tenure.fastWrites().leasedReads().get(0) : FastWrites.OTHER_GET;
        Line write = (hasPrefix ? FastWrites.writesWithLeasedWrites() : FastWrites.WRITES).get(0);
        List<String> head = new ArrayList<>(List.of("Clients in", "Tenure SET"));
        others.forEach(other -> head.add(other.note().name() + " SET"));
        head.add("Tenure GET" + (hasPrefix ? " of `" + read.access().keyPrefix() + "`" : ""));
        if (hasPrefix) {
            head.add("Tenure GET of other keys");
        }
        others.forEach(other -> head.add(other.note().name() + " GET"));
        List<List<String>> rows = new ArrayList<>();
        for (String region : trips.regions()) {
            List<String> row = new ArrayList<>(List.of(region, p50(tenure, region, write)));
            others.forEach(other -> row.add(p50(other, region, Line.SET)));
            row.add(p50(tenure, region, read));
            if (hasPrefix) {
                row.add(p50(tenure, region, FastWrites.OTHER_GET));
            }
            others.forEach(other -> row.add(p50(other, region, Line.QUORUM_GET)));
            rows.add(row);
        }
        page.heading(2, "Summary");
        page.paragraph("Medians, with the leader in " + tenure.leader() + ". All reads are linearizable."
                + (hasPrefix
                        ? " The SETs go to keys outside the prefix, while one write a second goes to the prefix."
                        : ""));
        page.table(head, rows);
    }

    private static String p50(SystemResults system, String region, Line line) {
        return system.figures(region, line)
                .map(RegionFigures::p50Millis)
                .map(millis -> String.format(Locale.ROOT, millis < 10 ? "%.1f ms" : "%.0f ms", millis))
                .orElse("-");
    }

    private void goals() {
        page.heading(2, "Goals of " + results.subjectOfGoals());
        page.paragraph(
                results.systems().get(0).fastWrites().inUse()
                        ? "The limits and Tenure's floors take early commit and read leases into account. Other keys are read while all regions"
                                + " write, and the hot key gets about 100 writes a second. Reads and scans use 10 keys. For a fault, the worst region counts."
                        : "Read leases were switched on in "
                                + String.join(", ", results.systems().get(0).holders())
                                + ". The floor of Tenure's writes therefore includes the round trip from the leader to the farthest holder,"
                                + " and that of a default get (\"GET lease\") is the round trip to the nearest holder or to the leader."
                                + " One write a second ran in the background while reads were measured. For a fault, the worst region counts.");
        page.table(
                List.of("goal", "clients in", "measured", "at most", "verdict"),
                results.goals().stream()
                        .map(goal -> List.of(
                                goal.name(),
                                goal.region(),
                                goal.measuredText(),
                                goal.limitText(),
                                goal.met() ? "met" : "MISSED"))
                        .toList());
    }

    private void roundTrips() {
        page.heading(2, "Round trips");
        RoundTrips wanted = results.wanted();
        page.paragraph(
                wanted == null
                        ? "Milliseconds, as measured between the hosts (time to connect, median)."
                        : "Milliseconds, measured through the network by an echo (median), and in brackets what the matrix asks"
                                + " for. The largest difference is " + millis(trips.largestDifference(wanted))
                                + " ms.");
        List<String> head = new ArrayList<>(List.of("from"));
        head.addAll(trips.regions());
        List<List<String>> rows = new ArrayList<>();
        for (String from : trips.regions()) {
            List<String> row = new ArrayList<>(List.of(from));
            for (String to : trips.regions()) {
                row.add(millis(trips.between(from, to))
                        + (wanted == null ? "" : " (" + millis(wanted.between(from, to)) + ")"));
            }
            rows.add(row);
        }
        page.table(head, rows);
    }

    private void latencies(SystemResults system) {
        page.heading(2, system.note().name() + ", leader in " + system.leader());
        page.paragraph(
                "Latencies in milliseconds. The floor is what the distances as measured cost: of a write, and of a read"
                        + " that a majority confirms, the way to the leader and its way to the nearest majority; of a read by lease,"
                        + " the way to the leader; of a read at a follower, the way to the nearest node and its way to the leader;"
                        + " of a read that may be old (bounded) and of a client that only reads (session), the way to the nearest"
                        + " node. \"above\" is p50 less the floor.");
        List<List<String>> rows = new ArrayList<>();
        for (Line line : results.lines()) {
            for (String region : trips.regions()) {
                system.figures(region, line).ifPresent(figures -> rows.add(row(system, line, figures)));
            }
        }
        page.table(
                List.of(
                        "operation",
                        "clients in",
                        "pace",
                        "floor",
                        "p50",
                        "above",
                        "x floor",
                        "p99",
                        "max",
                        "per s",
                        "failed"),
                rows);
    }

    private List<String> row(SystemResults system, Line line, RegionFigures figures) {
        double floor = line.floorMillis(trips, figures.region(), system);
        return List.of(
                line.name(),
                figures.region(),
                paceOf(system, line),
                millis(floor),
                millis(figures.p50Millis()),
                millis(figures.p50Millis() - floor),
                String.format(Locale.ROOT, "%.2f", figures.p50Millis() / floor),
                millis(figures.p99Millis()),
                millis(figures.maxMillis()),
                String.format(Locale.ROOT, "%,.0f", figures.opsPerSecond()),
                Long.toString(figures.errors() + figures.unknown()));
    }

    /**
     * Describes the rate at which a system ran a load. With {@link FastWrites}, Tenure's SET rate differs from the
     * other systems'.
     */
    private String paceOf(SystemResults system, Line line) {
        if (!results.systems().get(0).fastWrites().inUse()) {
            return line.pace();
        }
        Line own = system.fastWrites().inUse() ? line : Line.named(line.name()).orElse(line);
        return own.scaledTo(trips.regions().size()).pace();
    }

    private void sideBySide() {
        page.heading(2, "Side by side");
        page.paragraph("p50 / p99 in milliseconds. Every system had its leader in the region named above.");
        List<String> head = new ArrayList<>(List.of("operation", "clients in", "floor"));
        results.systems().forEach(system -> head.add(system.note().name()));
        List<List<String>> rows = new ArrayList<>();
        for (Line line : results.lines()) {
            for (String region :
                    line.regions(trips.regions(), results.systems().get(0).leader())) {
                List<String> row = new ArrayList<>(List.of(
                        line.name(),
                        region,
                        millis(line.floorMillis(trips, region, results.systems().get(0)))));
                for (SystemResults system : results.systems()) {
                    Optional<RegionFigures> figures = system.figures(region, line);
                    row.add(figures.map(each -> millis(each.p50Millis()) + " / " + millis(each.p99Millis()))
                            .orElse("-"));
                }
                rows.add(row);
            }
        }
        page.table(head, rows);
    }

    private void timelines(SystemResults system) {
        page.heading(
                2,
                "When something happens to " + (results.goals().isEmpty() ? "the leader: " : "a node: ")
                        + system.note().name());
        page.paragraph(
                "The longest time without a successful write / read of clients of a region, in milliseconds, with what it is"
                        + " when nothing happens in the line \"(before)\". Clients in every region keep up a fixed rate, half writes, half"
                        + " reads, whatever comes back. \"healed\" is the longest time without success that began after it was healed.");
        List<String> head = new ArrayList<>(List.of("what happens"));
        trips.regions().forEach(region -> head.add(region));
        head.addAll(List.of("leads then", "failed"));
        List<List<String>> rows = new ArrayList<>();
        for (List<Timeline> rounds : byFault(system).values()) {
            Timeline first = rounds.get(0);
            String times = rounds.size() == 1 ? "" : ", median of " + rounds.size();
            rows.add(row(rounds, first.fault() + ": " + first.description() + times, Seen::gapMillis));
            rows.add(row(rounds, "(before)", Seen::usualGapMillis));
            rows.add(row(rounds, "(healed)", Seen::mendGapMillis));
        }
        page.table(head, rows);
        List<String> failures = new ArrayList<>();
        for (Timeline timeline : system.timelines()) {
            timeline.regions().stream()
                    .filter(seen -> seen.errors() + seen.unknown() > 0)
                    .forEach(seen -> failures.add(timeline.fault() + ", " + seen.region() + ", "
                            + (seen.writes() ? "writes" : "reads") + ": " + seen.errors() + " not done, "
                            + seen.unknown()
                            + " of unknown outcome; the first: " + seen.firstError()));
        }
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
            row.add(median == null ? "-" : millis(median));
        }
        return row;
    }

    /** Groups the rounds by fault, in the order in which the faults first ran. */
    private static Map<String, List<Timeline>> byFault(SystemResults system) {
        return system.timelines().stream()
                .collect(Collectors.groupingBy(Timeline::fault, LinkedHashMap::new, Collectors.toList()));
    }

    private List<String> row(List<Timeline> rounds, String label, ToDoubleFunction<Seen> gap) {
        List<String> row = new ArrayList<>(List.of(label));
        for (String region : trips.regions()) {
            row.add(median(rounds, region, true, gap) + " / " + median(rounds, region, false, gap));
        }
        if (label.startsWith("(")) {
            row.addAll(List.of("", ""));
            return row;
        }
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

    private static String median(List<Timeline> rounds, String region, boolean writes, ToDoubleFunction<Seen> gap) {
        OptionalDouble median = Median.of(rounds.stream()
                .flatMap(round -> round.seen(region, writes).stream())
                .mapToDouble(gap)
                .toArray());
        return median.isEmpty() ? "-" : String.format(Locale.ROOT, "%,.0f", median.getAsDouble());
    }

    private void foot() {
        page.heading(2, "How");
        List<String> facts = new ArrayList<>();
        for (Map.Entry<String, String> fact : results.plan().entrySet()) {
            facts.add(fact.getKey() + ": " + fact.getValue());
        }
        for (Map.Entry<String, String> fact : results.machine().entrySet()) {
            facts.add(fact.getKey() + ": " + fact.getValue());
        }
        for (SystemResults system : results.systems()) {
            SystemNote note = system.note();
            facts.add(note.name() + " " + note.version() + ": " + String.join("; ", note.settings()) + ". "
                    + String.join(" ", note.caveats()));
        }
        page.items(facts);
        List<String> troubles = new ArrayList<>(results.leftOut());
        for (SystemResults system : results.systems()) {
            system.troubles().forEach(trouble -> troubles.add(system.note().name() + ", " + trouble));
        }
        if (!troubles.isEmpty()) {
            page.heading(2, "What did not go as it should");
            page.items(troubles);
        }
    }

    private static String millis(double millis) {
        return String.format(Locale.ROOT, "%,.1f", millis);
    }
}
