package io.tenure.bench.measure.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.bench.harness.load.Target;
import io.tenure.bench.harness.process.NodeProcess;
import io.tenure.bench.harness.process.ProcessCluster.Leader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares two systems that are maps in this JVM. */
final class ComparisonTest {
    private final List<String> events = new ArrayList<>();
    private final Report report = new Report(List.of("a", "b"));

    private final class MapServers implements Servers, Target {
        private final String name;
        private final Map<String, String> map = new HashMap<>();

        MapServers(String name) {
            this.name = name;
            events.add("start " + name);
        }

        @Override
        public CompletableFuture<?> set(String key, String value) {
            return CompletableFuture.completedFuture(map.put(key, value));
        }

        @Override
        public CompletableFuture<String> get(String key) {
            return CompletableFuture.completedFuture(map.get(key));
        }

        @Override
        public Failure failure(Throwable error) {
            return Failure.UNKNOWN;
        }

        @Override
        public List<NodeProcess> nodes() {
            return List.of();
        }

        @Override
        public boolean isJava() {
            return false;
        }

        @Override
        public Target target() {
            return this;
        }

        /** System b loses its data after a warm-up and one good turn. */
        @Override
        public void awaitCaughtUp() {
            events.add(name);
            if (name.equals("b") && events.stream().filter(name::equals).count() == 2) {
                map.clear();
            }
        }

        @Override
        public void setWaiting(boolean isWaiting) {
            if (name.equals("b")) {
                events.add(isWaiting ? "suspend b" : "resume b");
            }
        }

        @Override
        public Optional<Leader> leader() {
            return Optional.empty();
        }

        @Override
        public void close() {
            events.add("stop " + name);
        }
    }

    private void run(String row) throws Exception {
        List<Contender> systems = Stream.of("a", "b")
                .map(name -> new Contender(name, _ -> new MapServers(name)))
                .toList();
        new Comparison(systems, new Comparison.Plan(3, 0.01, 0, 0, true, null), report)
                .run(Suite.SDK.rows().stream()
                        .filter(each -> each.name().equals(row))
                        .toList());
    }

    @Test
    void allSystemsRunAndAlternateAfterAWarmUp() throws Exception {
        run("set1");

        assertThat(String.join(",", events))
                .isEqualTo("start a,start b,b,a,b,%1$s,%1$s,b,b,%1$s,stop a,stop b".formatted("suspend b,a,resume b"));
        assertThat(report.failures()).isEmpty();
    }

    @Test
    void aWrongResponseTakesAwayAllFiguresOfThatSystem() throws Exception {
        run("get1");

        assertThat(report.failures()).containsExactly("b, get1: a GET has not returned a value that was written");
        assertThat(report.markdown("Title", false, List.of()))
                .containsPattern("\\| Linearizable GET of 100 B; 1 \\| [1-9][^|]* \\| - \\| - \\|");
    }
}
