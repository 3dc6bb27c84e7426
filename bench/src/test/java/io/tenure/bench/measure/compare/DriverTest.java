package io.tenure.bench.measure.compare;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class DriverTest {
    private final MapContender map = new MapContender();

    /** An in-memory map that responds on other threads, as real clients do. */
    private static final class MapContender implements Contender {
        private final Map<String, String> values = new ConcurrentHashMap<>();
        private final Map<String, Long> revisions = new HashMap<>();
        private final AtomicLong held = new AtomicLong();
        private final AtomicLong conflicts = new AtomicLong();
        private volatile boolean isContended;
        private final ExecutorService threads = Executors.newFixedThreadPool(2);

        private final List<MapContender> others = new ArrayList<>();

        @Override
        public Contender connectAnother() {
            others.add(new MapContender());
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
        public CompletableFuture<Judged> compareAndSet(String key, long revision, String value) {
            return CompletableFuture.supplyAsync(() -> judge(key, revision), threads);
        }

        /** Every key initially exists with revision 7. */
        private synchronized Judged judge(String key, long revision) {
            long present = revisions.getOrDefault(key, 7L);
            if (isContended || revision != present) {
                conflicts.incrementAndGet();
                return new Judged(false, present);
            }
            held.incrementAndGet();
            revisions.put(key, present + 1);
            return new Judged(true, present + 1);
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

    private List<JsonNode> serve(String... orders) throws Exception {
        ByteArrayOutputStream answers = new ByteArrayOutputStream();
        new Driver(
                        map,
                        new BufferedReader(new StringReader(String.join("\n", orders))),
                        new PrintStream(answers, true, StandardCharsets.UTF_8))
                .serve();
        List<JsonNode> lines = new ArrayList<>();
        for (String line : answers.toString(StandardCharsets.UTF_8).lines().toList()) {
            lines.add(new ObjectMapper().readTree(line));
        }
        return lines;
    }

    @Test
    void ordersAreCarriedOut() throws Exception {
        long start = System.nanoTime();
        List<JsonNode> answers = serve("ready 5", "preload 200", "leader", "load SET 4 0 0.3");
        double secondsMax = (System.nanoTime() - start) / 1e9;
        assertThat(answers).hasSize(6);
        assertThat(answers.get(2).get("leader").asInt()).isEqualTo(2);
        assertThat(answers.get(3).get("event").asText()).isEqualTo("open");
        assertThat(answers.get(4).get("event").asText()).isEqualTo("close");
        JsonNode report = answers.get(5);
        double operations = report.get("ops").asDouble();
        assertThat(operations).isPositive();
        // The window was open for 0.3 s, or longer if the machine is busy.
        assertThat(report.get("ops_s").asDouble()).isBetween(operations / secondsMax / 1.5, operations / 0.3 * 1.5);
        assertThat(report.get("errors").asLong()).isZero();
        assertThat(map.values).containsKeys("key-000000000000", "key-000000000199");
        assertThat(map.values.get("key-000000000000")).hasSize(Driver.VALUE_BYTES);
    }

    @Test
    void manyClientsEachHaveTheirShareAndAreClosed() throws Exception {
        assertThat(serve("load SET 3 0 0.2 0 3").get(2).get("ops").asLong()).isPositive();
        assertThat(map.values).isEmpty();
        assertThat(map.others).hasSize(3).allSatisfy(other -> {
            assertThat(other.values.keySet()).anyMatch(key -> key.startsWith("key-"));
            assertThat(other.threads.isShutdown()).isTrue();
        });
    }

    @Test
    void aSteadyRateIsNotExceeded() throws Exception {
        long start = System.nanoTime();
        serve("load SET 64 0 0.3 100 1");
        assertThat(map.values)
                .isNotEmpty()
                .hasSizeLessThanOrEqualTo(1 + (int) ((System.nanoTime() - start) / 10_000_000));
    }

    @Test
    void nodesAreLoadedBeforeAnythingIsMeasured() throws Exception {
        List<JsonNode> answers = serve("settle 0.1");
        assertThat(answers).hasSize(1);
        assertThat(answers.get(0).get("ops").asLong()).isGreaterThanOrEqualTo(Line.W1024.outstanding());
    }

    @Test
    void revisionsAreLearntFromConflictsBeforeTheWindow() throws Exception {
        JsonNode report = serve("load CAS 1 0 0.3").get(2);
        assertThat(map.conflicts).hasValue(Driver.KEYS);
        assertThat(report.get("conflicts").asLong()).isZero();
        assertThat(report.get("ops").asLong()).isBetween(1L, map.held.get());
    }

    @Test
    void whatDidNotHoldDoesNotCount() throws Exception {
        map.isContended = true;
        assertThat(serve("load CAS 1 0 0.1").get(2).get("error").asText()).isEqualTo("no operation succeeded");
    }

    @Test
    void gapsAreSeen() throws Exception {
        List<JsonNode> answers = serve("outage-begin 2", "outage-reset", "outage-end");
        assertThat(answers.get(2).get("gap_ms").asDouble()).isBetween(0.0, 5000.0);
    }

    @Test
    void whatCannotBeDoneIsSaid() throws Exception {
        assertThat(serve("dance").get(0).get("error").asText()).isEqualTo("unknown command: dance");
    }
}
