package io.tenure.bench.measure.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.load.ValueGenerator;
import io.tenure.bench.harness.load.Workload;
import io.tenure.testing.GrowingTime;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

@Tag("measuring")
final class DriverTest {
    private MapClient map = new MapClient();

    /** An in-memory map that responds on other threads, as real clients do. */
    private static final class MapClient implements ComparedClient {
        private final Map<String, String> values = new ConcurrentHashMap<>();
        private final Map<String, Long> revisions = new HashMap<>();
        private final AtomicLong successes = new AtomicLong();
        private final AtomicLong conflicts = new AtomicLong();
        private volatile boolean isContended;
        private final ExecutorService threads = Executors.newFixedThreadPool(2);

        private final List<MapClient> others = new ArrayList<>();

        @Override
        public ComparedClient connectAnother() {
            others.add(new MapClient());
            return others.get(others.size() - 1);
        }

        @Override
        public int leader() {
            return 2;
        }

        @Override
        public CompletableFuture<?> set(String key, String value) {
            return CompletableFuture.supplyAsync(() -> values.put(key, value), threads);
        }

        @Override
        public CompletableFuture<String> get(String key) {
            return CompletableFuture.supplyAsync(() -> values.get(key), threads);
        }

        @Override
        public CompletableFuture<ConditionalResult> compareAndSet(String key, long revision, String value) {
            return CompletableFuture.supplyAsync(() -> evaluate(key, revision), threads);
        }

        /** Every key initially exists with revision 7. */
        private synchronized ConditionalResult evaluate(String key, long revision) {
            long present = revisions.getOrDefault(key, 7L);
            if (isContended || revision != present) {
                conflicts.incrementAndGet();
                return new ConditionalResult(false, present);
            }
            successes.incrementAndGet();
            revisions.put(key, present + 1);
            return new ConditionalResult(true, present + 1);
        }

        @Override
        public Failure failure(Throwable error) {
            return Failure.UNKNOWN;
        }

        @Override
        public void close() {
            threads.shutdown();
        }
    }

    @AfterEach
    void endThreads() {
        map.close();
    }

    private void replaceMap() {
        map.close();
        map = new MapClient();
    }

    private List<JsonNode> serve(String... commands) throws Exception {
        ByteArrayOutputStream responses = new ByteArrayOutputStream();
        new Driver(
                        map,
                        new BufferedReader(new StringReader(String.join("\n", commands))),
                        new PrintStream(responses, true, StandardCharsets.UTF_8))
                .serve();
        List<JsonNode> lines = new ArrayList<>();
        for (String line : responses.toString(StandardCharsets.UTF_8).lines().toList()) {
            lines.add(new ObjectMapper().readTree(line));
        }
        return lines;
    }

    @Test
    void eachCommandIsExecutedAndGetsAJsonResponse() throws Exception {
        GrowingTime.fromMillis(300, window -> {
            replaceMap();
            double seconds = window.toMillis() / 1e3;
            long start = System.nanoTime();
            List<JsonNode> responses = serve("ready 60", "preload 200", "leader", "load SET 4 0 " + seconds);
            double secondsMax = (System.nanoTime() - start) / 1e9;
            assertThat(responses).hasSize(6);
            assertThat(responses.get(2).get("leader").asInt()).isEqualTo(2);
            assertThat(responses.get(3).get("event").asString()).isEqualTo("open");
            assertThat(responses.get(4).get("event").asString()).isEqualTo("close");
            JsonNode report = responses.get(5);
            double operations = report.get("ops").asDouble();
            GrowingTime.needsTime(() -> assertThat(operations).isPositive());
            // The measurement window was open for that time, or longer if the machine is busy.
            GrowingTime.needsTime(() -> assertThat(report.get("ops_s").asDouble())
                    .isBetween(operations / secondsMax / 1.5, operations / seconds * 1.5));
            assertThat(report.get("errors").asLong()).isZero();
            assertThat(map.values).containsKeys("key-000000000000", "key-000000000199");
            assertThat(map.values.get("key-000000000000")).hasSizeBetween(50, 150);
        });
    }

    @Test
    void valueLengthsVaryAroundTheStatedMean() {
        for (Payload payload : List.of(Payload.SMALL, Payload.JSON_4K, Payload.JSON_100K)) {
            var plan = payload.plan(Workload.SET, 1, 0);
            int mean = plan.valueBytes();
            ValueGenerator values = new ValueGenerator("c1", plan);
            var lengths =
                    IntStream.range(0, 1280).map(i -> values.next().length()).summaryStatistics();
            assertThat(lengths.getMin()).isEqualTo(mean / 2);
            assertThat(lengths.getMax()).isEqualTo(mean * 3 / 2);
            assertThat(lengths.getAverage()).isBetween(mean - 0.5, mean + 0.5);
        }
    }

    @Test
    void aLoadWithSeveralClientsUsesAndClosesEachOfThem() throws Exception {
        GrowingTime.fromMillis(200, window -> {
            replaceMap();
            double seconds = window.toMillis() / 1e3;
            JsonNode report = serve("load SET 3 0 " + seconds + " 0 3").get(2);
            GrowingTime.needsTime(() -> assertThat(report.get("ops").asLong()).isPositive());
            assertThat(map.values).isEmpty();
            assertThat(map.others).hasSize(3).allMatch(other -> other.threads.isShutdown());
            GrowingTime.needsTime(() -> assertThat(map.others)
                    .allSatisfy(other -> assertThat(other.values.keySet()).anyMatch(key -> key.startsWith("key-"))));
        });
    }

    @Test
    void connectedClientsServeAllLaterLoadsAndAreClosedAtTheEnd() throws Exception {
        serve("connect 3", "load SET 3 0 0.01 0 3", "load SET 3 0 0.01 0 3");

        assertThat(map.values).isEmpty();
        assertThat(map.others)
                .hasSize(3)
                .allMatch(other -> other.threads.isShutdown())
                .allSatisfy(other -> assertThat(other.values.keySet()).anyMatch(key -> key.startsWith("key-")));
    }

    @Test
    void aSteadyRateIsNotExceeded() throws Exception {
        GrowingTime.fromMillis(300, window -> {
            replaceMap();
            double seconds = window.toMillis() / 1e3;
            long start = System.nanoTime();
            serve("load SET 64 0 " + seconds + " 100 1");
            GrowingTime.needsTime(() -> assertThat(map.values).isNotEmpty());
            assertThat(map.values).hasSizeLessThanOrEqualTo(1 + (int) ((System.nanoTime() - start) / 10_000_000));
        });
    }

    @Test
    void theWarmUpCommandWritesWithoutStartingAMeasurement() throws Exception {
        GrowingTime.fromMillis(100, window -> {
            List<JsonNode> responses = serve("settle " + window.toMillis() / 1e3);
            assertThat(responses).hasSize(1);
            GrowingTime.needsTime(() -> assertThat(responses.get(0).get("ops").asLong())
                    .isGreaterThanOrEqualTo(LoadSpec.W1024.outstanding()));
        });
    }

    @Test
    void aCompareAndSetLoadLearnsAllRevisionsBeforeTheMeasurementStarts() throws Exception {
        GrowingTime.fromMillis(300, window -> {
            replaceMap();
            double seconds = window.toMillis() / 1e3;
            JsonNode report = serve("load CAS 1 0 " + seconds).get(2);
            GrowingTime.needsTime(() -> assertThat(report.get("ops").asLong()).isPositive());
            assertThat(map.conflicts).hasValue(Driver.KEYS);
            assertThat(report.get("conflicts").asLong()).isZero();
            assertThat(report.get("ops").asLong()).isBetween(1L, map.successes.get());
        });
    }

    @Test
    void aFailedCompareAndSetDoesNotCountAsASuccess() throws Exception {
        map.isContended = true;
        assertThat(serve("load CAS 1 0 0.1").get(2).get("error").asString()).isEqualTo("no operation succeeded");
    }

    @Test
    void theOutageCommandsReportTheLongestGapBetweenWrites() throws Exception {
        long start = System.nanoTime();
        List<JsonNode> responses = serve("outage-begin 2", "outage-reset", "outage-end");
        assertThat(responses.get(2).get("gap_ms").asDouble())
                .isBetween(0.0, Math.ceil((System.nanoTime() - start) / 1e6));
    }

    @Test
    void anUnknownCommandReturnsAnError() throws Exception {
        assertThat(serve("dance").get(0).get("error").asString()).isEqualTo("unknown command: dance");
    }
}
