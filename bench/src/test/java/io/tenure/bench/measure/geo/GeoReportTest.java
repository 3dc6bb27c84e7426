package io.tenure.bench.measure.geo;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.load.LoadReport;
import io.tenure.bench.measure.geo.FaultTimeline.Impact;
import io.tenure.bench.measure.geo.FaultTimeline.Step;
import io.tenure.bench.measure.geo.network.Matrix;
import io.tenure.bench.measure.geo.network.RttTable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogReader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

@Tag("measuring")
final class GeoReportTest {
    @TempDir
    Path directory;

    private final RttTable trips = RttTable.of(
            List.of("a", "b", "c"), (from, to) -> from.equals(to) ? 1 : from.equals("c") || to.equals("c") ? 30 : 20);

    private static RegionFigures figures(GeoLoadSpec spec, String region, long millis) {
        Histogram latencies = new Histogram(3_600_000_000_000L, 3);
        latencies.recordValueWithCount(millis * 1_000_000, 50);
        LoadReport report = new LoadReport(GeoPlan.of(spec), 10, latencies, 5, List.of(), 1, 2);
        return RegionFigures.of(region, spec, report, new IllegalStateException("too < late"));
    }

    private static Impact seen(String region, boolean writes, double gap) {
        return new Impact(region, writes, gap, 40, 12, writes ? 3 : 0, 0, "late", List.of(new Step(-500, 10, 20)));
    }

    private FaultTimeline crash(double writeGap, String next) {
        List<Impact> seen = new ArrayList<>();
        for (String region : trips.regions()) {
            seen.add(seen(region, true, writeGap));
            seen.add(seen(region, false, 567));
        }
        return new FaultTimeline("crash", "it ends", "a", -2_000, 1, 6_000, 12_000, next, seen, null);
    }

    @Test
    void aReadThroughTheEtcdPortOfTheLeaderNeedsAMajority() {
        SystemResults system = new SystemResults(
                new SystemNote("Tenure", "1", List.of(), List.of()),
                "a",
                List.of(figures(FastWrites.OTHER_GET, "a", 21)),
                List.of(),
                List.of(),
                trips.regions(),
                new FastWrites(false, List.of("config/")));

        assertThat(FastWrites.OTHER_GET.lowerBoundMillis(trips, "a", system)).isEqualTo(21);
    }

    private GeoResults results() {
        return results(crash(1_234, "b"));
    }

    private GeoResults results(FaultTimeline... timelines) {
        List<RegionFigures> figures = new ArrayList<>();
        trips.regions().forEach(region -> figures.add(figures(GeoLoadSpec.SET, region, 42)));
        SystemNote note = new SystemNote("Tenure", "1", List.of("as it comes"), List.of());
        return new GeoResults(
                "Title",
                "emulated",
                trips,
                trips,
                Map.of("CPU", "two"),
                Map.of("date", "today"),
                List.of(new SystemResults(
                        note, "a", figures, List.of(timelines), List.of("it was late"), List.of(), FastWrites.OFF)),
                List.of("etcd is left out"),
                List.of());
    }

    @Test
    void aBulkWriterGetsItsOwnTable() {
        BulkWriter.Figures bulk = new BulkWriter.Figures(2_250_000, 0.9, 3, 1, Map.of("a", 410.0, "c", 520.0));
        FaultTimeline round =
                new FaultTimeline("bulk", "it writes", "a", -2_000, 1, 6_000, 12_000, "a", List.of(), bulk);
        assertThat(GeoReport.of(results(round), "geo.png").markdown())
                .contains("| Tenure | 2.25 | 90 % | 3 | 1 | 410.0 | - | 520.0 |");
        assertThat(GeoReport.of(results(), "geo.png").markdown()).doesNotContain("bulk writer");
    }

    @Test
    void latenciesAreReportedNextToTheirLowerBounds() {
        String page = GeoReport.of(results(), "geo.png").markdown();
        assertThat(page)
                .contains(
                        "| Clients in | Tenure SET | Tenure GET |",
                        "The largest difference is 0.0 ms.",
                        "| a | 1.0 (1.0) | 20.0 (20.0) | 30.0 (30.0) |",
                        "| SET | a | 100/s | 21.0 | 42.0 | 21.0 | 2.00 | 42.0 | 42.0 | 5 | 3 |",
                        "| SET | c | 100/s | 30.0 | 42.0 | 12.0 | 1.40 | 42.0 | 42.0 | 5 | 3 |",
                        "| crash: it ends | 1,234 / 567 | 1,234 / 567 | 1,234 / 567 | b | 9 |",
                        "| (before) | 12 / 12 |",
                        "- crash, a, writes: 3 not done, 0 of unknown outcome; the first: late\n",
                        "- etcd is left out\n- Tenure, it was late\n")
                .doesNotContain("Side by side", "read lease");
    }

    @Test
    void readLeasesChangeTheLowerBoundsAndEachGoalIsEvaluated() {
        List<RegionFigures> figures = List.of(
                figures(GeoLoadSpec.SET, "a", 33),
                figures(GeoLoadSpec.SET, "b", 54),
                figures(GeoLoadSpec.DEFAULT_GET, "b", 20),
                figures(GeoLoadSpec.DEFAULT_GET, "c", 1),
                figures(GeoLoadSpec.REDIS_GET, "b", 21),
                figures(GeoLoadSpec.REDIS_GET, "c", 3),
                figures(GeoLoadSpec.BOUNDED_GET, "c", 1));
        SystemNote note = new SystemNote("Tenure", "1", List.of(), List.of());
        SystemResults system = new SystemResults(
                note,
                "a",
                figures,
                List.of(crash(900, "b"), crash(2_900, "b")),
                List.of(),
                List.of("c"),
                FastWrites.OFF);
        GeoResults results = new GeoResults(
                "Title",
                "emulated",
                trips,
                trips,
                Map.of(),
                Map.of(),
                List.of(system),
                List.of(),
                Goals.of(system, trips));

        assertThat(GeoReport.of(results, "geo.png").markdown())
                .contains(
                        "| SET | a | 100/s | 31.0 |",
                        "| GET lease | b | 100/s | 20.0 |",
                        "| GET lease | c | 100/s | 1.0 |",
                        "| GET Redis port | b | 100/s | 21.0 |",
                        "| GET Redis port | c | 100/s | 1.0 |")
                .doesNotContain("MISSED");
        assertThat(results.goals())
                .map(Goal::describe)
                .contains(
                        "MISSED  default get through the SDK: p50, ms (a): not measured, at most 1.50",
                        "met     default get through the SDK: p50, ms (c): 1, at most 1.50",
                        "MISSED  GET through the Redis port: p99 above that of bounded reads, ms (c): 2, at most 1",
                        "MISSED  kill -9 of the leader: time until writes resume, ms (all): 2,900, at most 2,800",
                        "MISSED  kill -9 of the leader: failed operations (all): 18, at most 0")
                .noneMatch(goal -> goal.contains("p50, ms (b)") || goal.contains("kill -9 of a holder"));
        assertThat(results.goals())
                .filteredOn(goal -> goal.name().startsWith("write"))
                .extracting(Goal::met)
                .containsExactly(true, false, false);
    }

    @Test
    void earlyCommitGoalsDeriveFromTheConfiguredRoundTrips() throws Exception {
        RttTable gcp3 = Matrix.of("gcp3").roundTrips();
        FastWrites features = new FastWrites(true, List.of("config/"));
        List<RegionFigures> figures = List.of(
                figures(FastWrites.writesWithLeasedWrites().get(0), "europe-west1", 96),
                figures(FastWrites.WRITES.get(3), "asia-northeast1", 160),
                figures(features.leasedReads().get(0), "europe-west1", 1),
                figures(FastWrites.OTHER_SCAN, "us-east1", 3),
                figures(FastWrites.withoutWrites(FastWrites.OTHER_SCAN), "us-east1", 1),
                figures(FastWrites.HOT_GET, "us-east1", 95));
        SystemNote note = new SystemNote("Tenure", "1", List.of(), List.of());
        SystemResults system = new SystemResults(
                note, "us-east1", figures, List.of(crash(1_700, "b")), List.of(), gcp3.regions(), features);
        List<Goal> goals = Goals.ofFastWrites(system, gcp3);

        assertThat(goals)
                .filteredOn(goal -> goal.measured() != null)
                .map(goal -> goal.name() + " " + goal.limitText() + " " + goal.met())
                .contains(
                        "SET, with a leased write a second: p50, ms 97 true",
                        "INCR Redis port: p50, ms 159 false",
                        "GET of leased keys: p50, ms 1.50 true",
                        "Scan of other keys: p50 above that without writes, ms 1 false",
                        "GET of a hot key: p99, ms 105 true",
                        "kill -9 of the leader: time until writes resume, ms 1,600 false");
        GeoResults results =
                new GeoResults("Title", "emulated", gcp3, gcp3, Map.of(), Map.of(), List.of(system), List.of(), goals);
        assertThat(GeoReport.of(results, "geo.png").markdown()).contains("| europe-west1 | 96 ms | 1.0 ms |");
    }

    @Test
    void repeatedFaultsAreReportedAsOneRowOfMedians() {
        String page = GeoReport.of(results(crash(900, "b"), crash(100, "c"), crash(300, "b")), "geo.png")
                .markdown();
        assertThat(page)
                .contains(
                        "| crash: it ends, median of 3 | 300 / 567 | 300 / 567 | 300 / 567 | b, c | 27 |",
                        "| crash | 300 (100 to 900) |",
                        "- crash, a, writes: 9 not done");
    }

    @Test
    void theOutageAfterTheLossOfARegionIsThatOfTheSlowestOtherRegion() {
        List<Impact> seen = List.of(
                seen("a", true, 6_000), seen("b", true, 1_400), seen("c", true, 1_700), seen("c", false, 1_900));
        FaultTimeline loss =
                new FaultTimeline("partition", "it is lost", "a", -2_000, 1, 6_000, 12_000, "b", seen, null);
        FaultTimeline crash = new FaultTimeline("crash", "it ends", "a", -2_000, 1, 6_000, 12_000, "b", seen, null);
        assertThat(GeoReport.of(results(loss, crash), "geo.png").markdown())
                .contains("| Loss of the leader's region | 1,700 |", "| crash | 6,000; until the repair in 1 of 1 |");
    }

    @Test
    void theChartsShowTheLoadOfTheSummaryBesideTheOtherSystem() {
        FastWrites fast = new FastWrites(true, List.of("config/"));
        List<SystemResults> systems = List.of(
                system(
                        "Tenure",
                        fast,
                        Map.of(
                                GeoLoadSpec.SET,
                                101,
                                FastWrites.writesWithLeasedWrites().get(0),
                                147,
                                fast.shownRead(),
                                1)),
                system("etcd", FastWrites.OFF, Map.of(GeoLoadSpec.SET, 120, GeoLoadSpec.QUORUM_GET, 150)));
        GeoResults results = new GeoResults("", "", trips, trips, Map.of(), Map.of(), systems, List.of(), List.of());
        assertThat(GeoChart.latencies(results).subList(2, 4))
                .map(chart -> chart.getTitle() + " "
                        + chart.getSeriesCollection().stream()
                                .map(bars -> bars.getYMax())
                                .toList())
                .containsExactly(
                        "Writes: p99 in ms [147.0, 120.0]", "Linearizable reads of config/: p99 in ms [1.0, 150.0]");
    }

    private SystemResults system(String name, FastWrites fast, Map<GeoLoadSpec, Integer> millis) {
        List<RegionFigures> figures = new ArrayList<>();
        millis.forEach((spec, each) -> trips.regions().forEach(region -> figures.add(figures(spec, region, each))));
        SystemNote note = new SystemNote(name, "1", List.of(), List.of());
        return new SystemResults(note, "a", figures, List.of(), List.of(), List.of(), fast);
    }

    @Test
    void resultsAreWrittenAsMarkdownJsonChartsAndHistograms() throws Exception {
        ResultFiles.write(directory, results());
        assertThat(directory.resolve("geo.md")).content().contains("| 1,234 / 567 |", "](geo.png)");
        assertThat(directory.resolve(ResultFiles.PICTURE)).isNotEmptyFile();
        assertThat(directory.resolve(ResultFiles.FAULTS)).isNotEmptyFile();
        GeoResults read = JsonMapper.builderWithJackson2Defaults()
                .build()
                .readValue(Files.readString(directory.resolve("geo.json")), GeoResults.class);
        assertThat(read).isEqualTo(results());
        assertThat(directory.resolve("geo.json")).content().doesNotContain("holders", "goals");
        assertThat(read.systems().get(0).figures().get(0).latencies().getTotalCount())
                .isEqualTo(50);
        try (HistogramLogReader log =
                new HistogramLogReader(directory.resolve("geo.hlog").toFile())) {
            Histogram first = (Histogram) log.nextIntervalHistogram();
            assertThat(first.getTag()).isEqualTo("Tenure/SET/a");
            assertThat(first.getValueAtPercentile(50)).isBetween(41_900_000L, 42_100_000L);
        }
    }
}
