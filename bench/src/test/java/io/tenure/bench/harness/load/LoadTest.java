package io.tenure.bench.harness.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.Bench;
import io.tenure.bench.harness.process.Await;
import io.tenure.bench.measure.load.LoadChart;
import io.tenure.history.History;
import io.tenure.history.HistoryFile;
import io.tenure.history.Linearizability;
import io.tenure.history.Operation;
import java.io.BufferedReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

@Tag("measuring")
final class LoadTest {
    private final List<FakeTarget> targets = new ArrayList<>();

    @TempDir
    Path directory;

    @AfterEach
    void close() {
        targets.forEach(Target::close);
    }

    @Test
    void aClosedLoopKeepsThePlannedOperationsInFlight() throws Exception {
        FakeTarget target = target(200);
        LoadReport report = run(closed(Workload.MIXED, 8), 0.1, 0.4);

        assertThat(target.inFlightMax.get()).isEqualTo(8);
        assertThat(target.inFlight.get()).isZero();
        assertThat(report.latencies().getTotalCount()).isGreaterThan(100);
        assertThat(report.latencies().getMinValue()).isGreaterThanOrEqualTo(199_000);
        assertThat(report.errors()).isZero();
        assertThat(report.opsPerSecond() * report.seconds())
                .isBetween(
                        report.latencies().getTotalCount() * 0.99,
                        report.latencies().getTotalCount() * 1.01);
    }

    @Test
    void synchronousResponsesDoNotOverflowTheStack() throws Exception {
        target(100).synchronousReplies.set(100_000);
        Load load = new Load(closed(Workload.SET, 1), targets, new Latencies(), operation -> {});
        load.start();
        await(() -> load.done() > 100_000);
        assertThat(load.stop(Duration.ofSeconds(10))).isTrue();
    }

    @Test
    void anOpenLoopAddsAStallToTheLatencyOfEveryDelayedOperation() throws Exception {
        FakeTarget target = target(100);
        LoadPlan plan = new LoadPlan(Workload.GET, 4, 500, 10, "k", 1, false);
        Latencies latencies = new Latencies();
        Load load = new Load(plan, targets, latencies, operation -> {});
        latencies.open();
        load.start();
        target.stall(400);
        await(() -> load.done() > 400);
        latencies.close();
        assertThat(load.stop(Duration.ofSeconds(10))).isTrue();
        latencies.collect();

        // About 200 of the 400 operations were due during the stall, although only 4 could be in flight.
        assertThat(target.inFlightMax.get()).isEqualTo(4);
        long late = latencies.total().getCountBetweenValues(100_000_000, Long.MAX_VALUE);
        assertThat(late).isGreaterThanOrEqualTo(130L);
        assertThat(latencies.total().getMaxValue()).isGreaterThan(350_000_000);
    }

    @Test
    void anOpenLoopRecordsAStallThatOutlastsTheMeasurementWindow() throws Exception {
        target(100).stall(1_500);
        LoadReport report = run(new LoadPlan(Workload.GET, 4, 500, 10, "k", 1, false), 0, 0.3);

        double due = 500 * report.seconds();
        assertThat((double) report.latencies().getTotalCount()).isBetween(due * 0.6, due + 5);
        assertThat(report.latencies().getMinValue()).isGreaterThan(600_000_000);
        assertThat(report.errors()).isZero();
    }

    @Test
    void operationsDroppedOnStopRecordTheirWaitAsLatency() throws Exception {
        target(100).stall(5_000);
        Latencies latencies = new Latencies();
        LoadPlan plan = new LoadPlan(Workload.GET, 4, 500, 10, "k", 1, false);
        Load load = new Load(plan, targets, latencies, operation -> {});
        latencies.open();
        load.start();
        await(() -> latencies.windowSeconds() > 0.2);
        assertThat(load.stop(Duration.ofMillis(300))).isFalse();
        latencies.collect();

        assertThat(load.notIssued()).isGreaterThan(50);
        assertThat(latencies.total().getTotalCount()).isEqualTo(load.notIssued());
        assertThat(latencies.total().getMinValue()).isGreaterThan(290_000_000);
        assertThat(latencies.opsPerSecond()).isZero();
    }

    @Test
    void anOpenLoopIssuesAtThePlannedRate() throws Exception {
        target(100);
        LoadPlan onePerMillisecond = new LoadPlan(Workload.MIXED, 64, 1000, 10, "k", 10, false);
        Load load = new Load(onePerMillisecond, targets, new Latencies(), operation -> {});
        // The clock is read on both sides of the start and of the stop, so the bounds hold however busy the machine is.
        long beforeStart = System.nanoTime();
        load.start();
        await(() -> load.done() > 0);
        long afterStart = System.nanoTime();
        await(() -> load.done() > 1000);
        long beforeStop = System.nanoTime();
        assertThat(load.stop(Duration.ofSeconds(10))).isTrue();
        long afterStop = System.nanoTime();
        assertThat(load.done())
                .isBetween((beforeStop - afterStart) / 1_000_000, (afterStop - beforeStart) / 1_000_000 + 1);
    }

    @Test
    void eachFailureIsCountedAndFollowedByAPause() throws Exception {
        FakeTarget target = target(100);
        target.failing = () -> new IllegalStateException("UNKNOWN");
        LoadReport report = run(closed(Workload.SET, 2), 0, 0.3);
        assertThat(report.unknown()).isBetween(2L, 70L);
        assertThat(report.errors()).isZero();
        assertThat(report.latencies().getTotalCount()).isZero();

        target.failing = () -> new IllegalStateException("NOT_DONE");
        report = run(closed(Workload.SET, 2), 0, 0.3);
        assertThat(report.errors()).isBetween(2L, 70L);
        assertThat(report.unknown()).isZero();
    }

    @Test
    void theLoadContinuesAfterAClientThrows() throws Exception {
        FakeTarget target = target(100);
        target.failing = () -> {
            throw new IllegalStateException("NOT_DONE");
        };
        LoadReport report = run(closed(Workload.SET, 2), 0, 0.3);
        assertThat(report.errors()).isGreaterThan(2);
    }

    @Test
    void anInvalidRequestEndsTheRunEarly() throws Exception {
        target(100).failing = () -> new IllegalStateException("INVALID");
        LoadRun run = new LoadRun(closed(Workload.SET, 1), targets, null, line -> {});
        long start = System.nanoTime();
        run.run(30, 30);
        assertThat(System.nanoTime() - start).isLessThan(10_000_000_000L);
        assertThat(run.invalid()).hasMessage("INVALID");
    }

    @Test
    void historyHoldsEveryOperationWithUniqueValues() throws Exception {
        target(50);
        Path file = directory.resolve("history.jsonl");
        LoadPlan plan = new LoadPlan(Workload.MIXED, 8, 0, 4, "h-k", 0, true);
        try (HistoryWriter history = new HistoryWriter(file)) {
            new LoadRun(plan, targets, history, line -> {}).run(0.1, 0.3);
        }
        History history = read(file);
        assertThat(history.operations()).hasSizeGreaterThan(100);
        Set<String> written = new HashSet<>();
        for (Operation operation : history.operations()) {
            assertThat(operation.outcome()).isEqualTo(Operation.Outcome.OK);
            if (operation.kind() == Operation.Kind.WRITE) {
                assertThat(written.add(operation.value())).as(operation.value()).isTrue();
            }
        }
        assertThat(Linearizability.STANDARD.check(history).isGood()).isTrue();
        assertThat(Bench.commandLine().execute("check-history", file.toString()))
                .isZero();
    }

    @Test
    void writesWithAnUnknownOutcomeHaveNoReturnTimeInTheHistory() throws Exception {
        target(50).failing = () -> new IllegalStateException("UNKNOWN");
        Path file = directory.resolve("history.jsonl");
        try (HistoryWriter history = new HistoryWriter(file)) {
            new LoadRun(new LoadPlan(Workload.SET, 1, 0, 1, "k", 0, true), targets, history, line -> {}).run(0, 0.05);
        }
        assertThat(read(file).operations()).isNotEmpty().allMatch(operation -> operation.returned() == Operation.NEVER);
        assertThat(Files.readString(file)).contains("\"return\":null,\"outcome\":\"unknown\"");
    }

    @Test
    void reportIsOneLineOfJson() throws Exception {
        target(100);
        LoadReport report = run(closed(Workload.MIXED, 2), 0, 2.1);
        JsonNode line = new ObjectMapper().readTree(report.toJson());
        assertThat(report.toJson()).doesNotContain("\n");
        assertThat(line.propertyNames())
                .containsExactly(
                        "workload",
                        "outstanding",
                        "seconds",
                        "ops",
                        "ops_s",
                        "p50_us",
                        "p90_us",
                        "p99_us",
                        "p999_us",
                        "max_us",
                        "errors",
                        "unknown",
                        "intervals_ops_s");
        assertThat(line.get("workload").asString()).isEqualTo("mixed");
        assertThat(line.get("p50_us").asDouble()).isBetween(90.0, 50_000.0);
        double opsPerSecond = line.get("ops_s").asDouble();
        assertThat(line.get("intervals_ops_s"))
                .hasSize(2)
                .allSatisfy(each -> assertThat(each.asDouble()).isBetween(opsPerSecond / 4, opsPerSecond * 4));
    }

    @Test
    void chartIsDrawn() throws Exception {
        target(100);
        LoadRun run = new LoadRun(closed(Workload.MIXED, 2), targets, null, line -> {});
        LoadReport report = run.run(0, 1.2);
        Path file = directory.resolve("chart.png");
        LoadChart.write(file, report, run.intervals());
        assertThat(Files.readAllBytes(file)).startsWith(0x89, 'P', 'N', 'G').hasSizeGreaterThan(1000);
    }

    @Test
    void binaryValuesAreWrittenAndReadAsBytes() throws InterruptedException {
        FakeTarget target = target(10);
        CountDownLatch operations = new CountDownLatch(100);
        LoadPlan plan = ValueKindTest.plan(Workload.MIXED, false, ValueKind.BINARY);
        Load load = new Load(plan, List.of(target), new Latencies(), operation -> operations.countDown());
        load.start();
        assertThat(operations.await(20, TimeUnit.SECONDS)).isTrue();
        assertThat(load.stop(Duration.ofSeconds(20))).isTrue();
        assertThat(load.firstError()).isNull();
        assertThat(target.binaryWrites).hasPositiveValue();
    }

    @Test
    void valuesHaveThePlannedLength() {
        ValueGenerator plain = new ValueGenerator("c1", new LoadPlan(Workload.SET, 1, 0, 1, "k", 100, false));
        assertThat(plain.next()).hasSize(100).matches("[a-zA-Z0-9]+");
        ValueGenerator unique = new ValueGenerator("c1", new LoadPlan(Workload.SET, 1, 0, 1, "k", 10, true));
        assertThat(unique.next()).isEqualTo("c1-1......");
        assertThat(unique.next()).isEqualTo("c1-2......");
    }

    private FakeTarget target(long delayMicros) {
        FakeTarget target = new FakeTarget(delayMicros);
        targets.add(target);
        return target;
    }

    private LoadReport run(LoadPlan plan, double warmupSeconds, double seconds) throws Exception {
        return new LoadRun(plan, targets, null, line -> {}).run(warmupSeconds, seconds);
    }

    private static LoadPlan closed(Workload workload, int outstanding) {
        return new LoadPlan(workload, outstanding, 0, 10, "k", 10, false);
    }

    private static History read(Path file) throws Exception {
        try (BufferedReader lines = Files.newBufferedReader(file)) {
            return HistoryFile.read(lines, file.toString());
        }
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        Await.until(condition, () -> "progress of the load");
    }
}
