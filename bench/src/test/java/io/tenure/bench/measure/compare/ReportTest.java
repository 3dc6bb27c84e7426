package io.tenure.bench.measure.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.load.Median;
import io.tenure.bench.harness.process.Directories;
import io.tenure.bench.measure.baseline.FsyncBaseline;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import javax.imageio.ImageIO;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

@Tag("measuring")
final class ReportTest {
    private static final Map<String, String> MACHINE = Map.of("file system", "ext4");

    @TempDir
    Path directory;

    private final ComparisonResults results = new ComparisonResults();
    private final ComparisonPlan plan = new ComparisonPlan(
            3,
            20,
            5,
            10,
            45,
            1000,
            1,
            List.of("tenure", "fast", "slow"),
            List.of(LoadSpec.values()),
            true,
            Path.of("x"));

    @Test
    void theMedianHandlesEmptyOddAndEvenSamples() {
        assertThat(Median.of()).isEmpty();
        assertThat(Median.of(3)).hasValue(3);
        assertThat(Median.of(9, 1, 5)).hasValue(5);
        assertThat(Median.of(4, 1, 2, 9)).hasValue(3);
    }

    @Test
    void ratiosCompareTenureWithTheBestOtherSystem() {
        fill();
        Row writes = row("W1024 SET/s");
        assertThat(writes.best(results).system().name()).isEqualTo("fast");
        assertThat(writes.ratio(results)).hasValue(2);
        assertThat(writes.byBaseline(results, "tenure")).hasValue(0.5);
        Row latency = row("W1 p50, us");
        assertThat(latency.best(results).system().name()).isEqualTo("fast");
        assertThat(latency.ratio(results)).hasValue(0.75);
        // The baseline is two round trips of 50 us plus an fsync of 200 us.
        assertThat(latency.baselineValue(results)).hasValue(300);
        assertThat(latency.byBaseline(results, "tenure")).hasValue(1);
        assertThat(row("R1 p50, us").best(results)).isNull();
        assertThat(row("R1 p50, us").ratio(results)).isEmpty();
    }

    @Test
    void tenureVariantsAndBaselinesNeverCountAsTheBestOtherSystem() {
        fill();
        for (String name : List.of("tenure-before", "tenure-dedicated", "forcing-echo")) {
            results.add(system(name, name));
            sample(name, LoadSpec.W1024, "ops_s", 160_000);
        }
        sample("tenure", LoadSpec.O2000, "p99_us", 9_000);
        sample("forcing-echo", LoadSpec.O2000, "p99_us", 6_000);
        sample("echo", LoadSpec.O2000, "p99_us", 100);
        assertThat(row("W1024 SET/s").best(results).system().name()).isEqualTo("fast");
        assertThat(row("W1024 SET/s").ratio(results, "tenure-before")).hasValue(1.25);
        assertThat(row("O2000 p99, us").byBaseline(results, "tenure")).hasValue(1.5);
        assertThat(MarkdownReport.of(results, plan, MACHINE, "compare.png"))
                .contains("| | Tenure | Fast | Slow | tenure-before | tenure-dedicated | Tenure's advantage |");
    }

    @Test
    void quorumReadsAreComparedWithTheOrdinaryReadsOfTheOthers() {
        fill();
        sample("tenure", LoadSpec.R64, "ops_s", 900);
        sample("tenure", LoadSpec.Q64, "ops_s", 600);
        sample("fast", LoadSpec.R64, "ops_s", 100);
        sample("slow", LoadSpec.R64, "ops_s", 200);

        assertThat(MarkdownReport.of(results, plan.withRounds(1), MACHINE, "compare.png"))
                .containsSubsequence(
                        "## Headline",
                        "64 in flight | 900 | 100 | 200 | 4.5 vs. Slow |",
                        "Tenure with quorum reads | 600 | 100 | 200 | 3.0 vs. Slow |",
                        "## Throughput");
        assertThat(plan.order(1))
                .filteredOn(name -> Systems.runs(name, LoadSpec.Q64))
                .containsExactly("tenure");
    }

    @Test
    void theJournalIsReportedOnlyIfLinuxStatesIt() throws Exception {
        String device = Files.createFile(directory.resolve("vda")).toString();
        Path ext4 = directory.resolve("ext4");
        Path task = Files.createDirectories(ext4.resolve("vda")).resolve("journal_task");
        assertThat(Machine.journal(ext4, device)).isEmpty();
        Files.writeString(task, "<none>\n");
        assertThat(Machine.journal(ext4, device)).isEqualTo(" without a journal");
        Files.writeString(task, "312\n");
        assertThat(Machine.journal(ext4, device)).isEqualTo(" with a journal");
        assertThat(Machine.journal(ext4, "overlay")).isEmpty();
    }

    @Test
    void aTableWithoutResultsIsLeftOut() {
        results.add(system("tenure", "Tenure"));
        sample("tenure", LoadSpec.M64, "ops_s", 14_000);
        assertThat(MarkdownReport.of(results, plan, MACHINE, "compare.png"))
                .contains("## Throughput", "Each cell has the median")
                .doesNotContain("## Headline", "advantage");
    }

    @Test
    void theEchoServersRunEveryLoadThatNeedsABaseline() {
        assertThat(Row.ALL)
                .filteredOn(row -> row.baseline() != Row.Baseline.NONE)
                .allSatisfy(row -> {
                    String echo = row.baseline() == Row.Baseline.SYNCING_ECHO ? Systems.SYNCING_ECHO : Systems.ECHO;
                    assertThat(Systems.runs(echo, row.spec())).as(row.label()).isTrue();
                });
    }

    @Test
    void everySecondRoundReversesTheOrderOfSystems() {
        assertThat(plan.order(1)).containsExactly("echo", "forcing-echo", "tenure", "fast", "slow");
        assertThat(plan.order(2)).containsExactly("echo", "forcing-echo", "slow", "fast", "tenure");
        assertThat(plan.order(3)).isEqualTo(plan.order(1));
    }

    @Test
    void fixedRateLoadsUseTheirOwnMeasurementWindowLength() throws Exception {
        assertThat(plan.windowSeconds(LoadSpec.W1)).isEqualTo(10);
        assertThat(plan.windowSeconds(LoadSpec.COLD)).isEqualTo(20);
        assertThat(plan.withRounds(1).windowSeconds(LoadSpec.O12000)).isEqualTo(45);
        assertThat(MarkdownReport.of(results, plan, MACHINE, "compare.png"))
                .contains("windows of 10 s after 5 s", "SET/s for 45 s");
        JsonNode root = new ObjectMapper().readTree(JsonReport.of(results, plan, MACHINE));
        assertThat(root.findValue("steady_window_s").asDouble()).isEqualTo(45);
    }

    @Test
    void theMarkdownReportListsEveryResultAndFailure() {
        fill();
        String page = MarkdownReport.of(results, plan, MACHINE, "compare.png");
        assertThat(page)
                .contains("- file system: ext4")
                .contains(
                        "- fsyncs per second of the disk, 192 bytes appended each: - by one writer, 9,000 by three at once")
                .containsOnlyOnce("| SET/s, 100 bytes, 1,024 in flight | 200,000 (150,000 to 900,000) |")
                .contains(
                        "| 1,000, 1 of 3 rounds | 2.0 vs. Fast |",
                        "| 0.40, 1 of 3 rounds | 0.90, 1 of 3 rounds | 1.3 vs. Fast |")
                .contains("| W1024 SET/s | 400,000 | 0.50x |", "| W1 p50, us | 300 | 1.00x |")
                .contains("| W1024 SET/s | 150,000 / 200,000 / 900,000 | 100,000 | 1,000 |")
                .contains("- gone, round 2: there is no such program")
                .contains("- slow, round 1, R64: it fell over")
                .contains("- **Slow** 1.0: sync on. *Beware.*")
                .doesNotContain("GET/s |");
    }

    @Test
    void aSystemRepeatedInOneRoundHasAllItsResultsListed() {
        fill();
        ComparisonPlan repeating = new ComparisonPlan(
                1,
                20,
                5,
                10,
                45,
                1000,
                1,
                List.of("tenure", "fast", "tenure"),
                List.of(LoadSpec.W1024),
                true,
                Path.of("x"));
        assertThat(MarkdownReport.of(results, repeating, MACHINE, "compare.png"))
                .contains("| W1024 SET/s | 150,000 / 200,000 / 900,000 |");
    }

    @Test
    void publishedFiguresHaveTwoDigitsAndTheRangeOfAllRounds() {
        fill();
        for (double ops : new double[] {5_849, 994, 19_960}) {
            sample("tenure", LoadSpec.W_RANDOM4K, "ops_s", ops);
        }
        sample("fast", LoadSpec.W_JSON4K, "ops_s", 2_900);
        sample("tenure", LoadSpec.W1024, NodeMeter.NETWORK_MICROS, 1.26);
        sample("tenure", LoadSpec.M256, NodeMeter.TOTAL_MICROS, 84.4);

        assertThat(MarkdownReport.of(results, plan, MACHINE, "compare.png"))
                .contains(
                        "| SET/s, 4 KiB of random bytes, 64 in flight | 5,800 (990 to 20,000) | 2,900, 1 of 3 rounds | - | 2.0 vs. Fast |",
                        "| SET, 100 bytes, one at a time, p50 in ms | 0.30, 1 of 3 rounds |",
                        "| SET, 100 bytes, 1,024 in flight | 1.3 | 790,000 |",
                        "| SET, 100 bytes, 256 clients with one in flight each, CPU µs | 84, 1 of 3 rounds |")
                .doesNotContain("LETTERS", "letters");
    }

    @Test
    void controlCharactersAreRemovedFromFailureMessages() {
        results.add(new ComparisonResults.Failure("slow", 1, LoadSpec.R64, "failed:\n\1\0\20key\n"));
        assertThat(MarkdownReport.of(results, plan, MACHINE, "compare.png"))
                .contains("- slow, round 1, R64: failed: key\n");
    }

    @Test
    void theJsonReportContainsEverySample() throws Exception {
        fill();
        JsonNode root = new ObjectMapper().readTree(JsonReport.of(results, plan, MACHINE));
        assertThat(root.at("/samples")).hasSize(results.samples().size());
        assertThat(root.at("/rows/0/medians/tenure").asDouble()).isEqualTo(200_000);
        assertThat(root.at("/rows/0/best_other").asString()).isEqualTo("fast");
        assertThat(root.at("/rows/0/tenure_by_best").asDouble()).isEqualTo(2);
        assertThat(root.at("/troubles/0/reason").asString()).isEqualTo("there is no such program");
        assertThat(root.at("/machine/file system").asString()).isEqualTo("ext4");
    }

    @Test
    void theChartIsWrittenOnlyIfThereAreResults() throws Exception {
        Path file = directory.resolve("c.png");
        assertThat(ComparisonChart.write(file, results)).isFalse();
        fill();
        assertThat(ComparisonChart.write(file, results)).isTrue();
        assertThat(ImageIO.read(file.toFile()).getWidth()).isGreaterThan(1000);
        assertThat(Files.size(file)).isPositive();
    }

    @Test
    void tmpfsIsRecognizedAsAnInMemoryFileSystem() {
        assertThat(Directories.isMemory("tmpfs")).isTrue();
        assertThat(Directories.isMemory("ext4")).isFalse();
    }

    @Test
    void theSuffixesOfATenureVariantCanBeCombined() {
        assertThat(TenureVariant.parse("tenure-before-tls")).contains(new TenureVariant(true, false, true, List.of()));
        assertThat(TenureVariant.parse("tenure-plain-dedicated-io2"))
                .contains(new TenureVariant(false, true, false, List.of("threading: dedicated", "ioThreads: 2")));
        assertThat(TenureVariant.parse("tenure-io")).isEmpty();
        assertThat(Systems.isPeer("tenure-tls-io2")).isFalse();
    }

    private static Row row(String label) {
        return Row.ALL.stream()
                .filter(row -> row.label().equals(label))
                .findFirst()
                .orElseThrow();
    }

    private void fill() {
        results.add(system("echo", "Echo"));
        results.add(system("tenure", "Tenure"));
        results.add(system("fast", "Fast"));
        results.add(system("slow", "Slow"));
        results.add(new FsyncBaseline(3, 9000, 200, 900));
        sample("echo", LoadSpec.W1024, "ops_s", 400_000);
        sample("echo", LoadSpec.W1, "p50_us", 50);
        for (double ops : new double[] {150_000, 200_000, 900_000}) {
            sample("tenure", LoadSpec.W1024, "ops_s", ops);
        }
        sample("fast", LoadSpec.W1024, "ops_s", 100_000);
        sample("slow", LoadSpec.W1024, "ops_s", 1_000);
        sample("tenure", LoadSpec.W1, "p50_us", 300);
        sample("fast", LoadSpec.W1, "p50_us", 400);
        sample("slow", LoadSpec.W1, "p50_us", 900);
        results.add(new ComparisonResults.Failure("gone", 2, null, "there is no such program"));
        results.add(new ComparisonResults.Failure("slow", 1, LoadSpec.R64, "it fell over"));
    }

    private static SystemInfo system(String name, String title) {
        return new SystemInfo(name, title, "1.0", List.of("sync on"), List.of("Beware."));
    }

    private void sample(String system, LoadSpec spec, String figure, double value) {
        results.add(new ComparisonResults.Sample(system, 1, spec, Map.of(figure, value)));
    }
}
