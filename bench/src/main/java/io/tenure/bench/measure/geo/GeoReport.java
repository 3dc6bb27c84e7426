package io.tenure.bench.measure.geo;

import io.tenure.bench.harness.load.ReportPage;
import io.tenure.bench.measure.geo.network.RttTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Builds the report of a multi-region run. */
final class GeoReport {
    private final GeoResults results;
    private final RttTable trips;
    private final ReportPage page = new ReportPage();

    private GeoReport(GeoResults results) {
        this.results = results;
        trips = results.measured();
    }

    /** Returns the report, which shows the charts in the file {@code picture}. */
    static ReportPage of(GeoResults results, String picture) {
        GeoReport report = new GeoReport(results);
        report.head(picture);
        report.summary();
        report.roundTrips();
        results.systems().forEach(report::latencies);
        if (results.systems().size() > 1) {
            report.sideBySide();
        }
        FaultReport.addTo(report.page, results);
        report.foot();
        return report.page;
    }

    private void head(String picture) {
        page.heading(1, results.title());
        page.paragraph("Each region has a node and clients. " + results.network()
                + ". All regions are under load at the same time; each figure is what clients of one region see.");
        page.picture(picture, "The latency of writes and reads in each region");
    }

    /**
     * The table of the README. With {@link FastWrites}, Tenure's writes and its first column of reads come from the
     * same window.
     */
    private void summary() {
        SystemResults tenure = results.systems().get(0);
        List<SystemResults> others =
                results.systems().subList(1, results.systems().size());
        boolean hasPrefix = !tenure.fastWrites().prefixes().isEmpty();
        GeoLoadSpec read = results.shownRead();
        GeoLoadSpec write = tenure.fastWrites().inUse() ? tenure.fastWrites().shownWrite() : GeoLoadSpec.SET;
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
            others.forEach(other -> row.add(p50(other, region, GeoLoadSpec.SET)));
            row.add(p50(tenure, region, read));
            if (hasPrefix) {
                row.add(p50(tenure, region, FastWrites.OTHER_GET));
            }
            others.forEach(other -> row.add(p50(other, region, GeoLoadSpec.QUORUM_GET)));
            rows.add(row);
        }
        page.heading(2, "Summary");
        page.paragraph("Medians, with the leader in " + tenure.leader() + ". All reads are linearizable."
                + (hasPrefix
                        ? " The SETs go to keys outside the prefix, while one write a second goes to the prefix."
                        : ""));
        page.table(head, rows);
    }

    private static String p50(SystemResults system, String region, GeoLoadSpec spec) {
        return system.figures(region, spec)
                .map(RegionFigures::p50Millis)
                .map(millis -> String.format(Locale.ROOT, millis < 10 ? "%.1f ms" : "%.0f ms", millis))
                .orElse("-");
    }

    private void roundTrips() {
        page.heading(2, "Round trips");
        RttTable wanted = results.wanted();
        page.paragraph(
                wanted == null
                        ? "Milliseconds, as measured between the hosts (time to connect, median)."
                        : "The table shows the measured median in milliseconds, with the configured time in"
                                + " parentheses. The largest difference is " + millis(trips.largestDifference(wanted))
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
        page.paragraph("Latencies are in milliseconds. The lower bound is the measured network time. Writes and"
                + " quorum reads need a round trip to the leader, and one from there to its nearest majority."
                + " Tenure's early commit shortens the writes near a follower. The SDK's lease reads go only to the"
                + " leader, but a read through the leader's own etcd or Redis port needs a majority. Follower reads go through the nearest node to the"
                + " leader. Bounded and session reads go only to the nearest node. The column 'above' is p50"
                + " minus the lower bound.");
        if (system.fastWrites().inUse()) {
            page.paragraph("The lower bounds take early commit and read leases into account. Other keys are read"
                    + " while all regions write"
                    + (system.hasFastWritesThroughEtcdPort()
                            ? ". Reads use 10 keys."
                            : ", and the hot key gets about 100 writes a second. Reads and scans use 10 keys."));
        } else if (!system.holders().isEmpty()) {
            page.paragraph("With read leases, a write also waits for the farthest holder, and a lease read goes to"
                    + " the nearest holder or the leader. One write a second ran while reads were measured.");
        }
        List<List<String>> rows = new ArrayList<>();
        for (GeoLoadSpec spec : results.specs()) {
            for (String region : trips.regions()) {
                system.figures(region, spec).ifPresent(figures -> rows.add(row(system, spec, figures)));
            }
        }
        page.table(
                List.of(
                        "operation",
                        "clients in",
                        "rate",
                        "lower bound",
                        "p50",
                        "above",
                        "x bound",
                        "p99",
                        "max",
                        "per s",
                        "failed"),
                rows);
    }

    private List<String> row(SystemResults system, GeoLoadSpec spec, RegionFigures figures) {
        double lowerBound = spec.lowerBoundMillis(trips, figures.region(), system);
        return List.of(
                spec.name(),
                figures.region(),
                paceOf(system, spec),
                millis(lowerBound),
                millis(figures.p50Millis()),
                millis(figures.p50Millis() - lowerBound),
                String.format(Locale.ROOT, "%.2f", figures.p50Millis() / lowerBound),
                millis(figures.p99Millis()),
                millis(figures.maxMillis()),
                String.format(Locale.ROOT, "%,.0f", figures.opsPerSecond()),
                Long.toString(figures.errors() + figures.unknown()));
    }

    /**
     * Describes the rate at which a system ran a load. With {@link FastWrites}, Tenure's SET rate differs from the
     * other systems'.
     */
    private String paceOf(SystemResults system, GeoLoadSpec spec) {
        if (!results.systems().get(0).fastWrites().inUse()) {
            return spec.pace();
        }
        GeoLoadSpec own = system.fastWrites().inUse()
                ? spec
                : GeoLoadSpec.named(spec.name()).orElse(spec);
        return own.scaledTo(trips.regions().size()).pace();
    }

    private void sideBySide() {
        page.heading(2, "Side by side");
        page.paragraph("p50 / p99 in milliseconds. Every system had its leader in the region named above.");
        List<String> head = new ArrayList<>(List.of("operation", "clients in", "lower bound"));
        results.systems().forEach(system -> head.add(system.note().name()));
        List<List<String>> rows = new ArrayList<>();
        for (GeoLoadSpec spec : results.specs()) {
            for (String region :
                    spec.regions(trips.regions(), results.systems().get(0).leader())) {
                if (results.systems().stream()
                        .anyMatch(system -> system.figures(region, spec).isEmpty())) {
                    continue;
                }
                List<String> row = new ArrayList<>(List.of(
                        spec.name(),
                        region,
                        millis(spec.lowerBoundMillis(
                                trips, region, results.systems().get(0)))));
                for (SystemResults system : results.systems()) {
                    RegionFigures figures = system.figures(region, spec).orElseThrow();
                    row.add(millis(figures.p50Millis()) + " / " + millis(figures.p99Millis()));
                }
                rows.add(row);
            }
        }
        page.table(head, rows);
    }

    private void foot() {
        page.heading(2, "Method");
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
            page.heading(2, "Errors and omissions");
            page.items(troubles);
        }
    }

    static String millis(double millis) {
        return String.format(Locale.ROOT, "%,.1f", millis);
    }
}
