package io.tenure.bench.measure.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.manual.Repository;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SuiteTest {
    @Test
    void eachPublishedLoadIsARow() {
        List<String> wide = Repository.read("bench/results/wide.md")
                .lines()
                .filter(line -> line.matches(".*\\((grpc|json|sdk|redis|http|kv)\\) \\|.*"))
                .map(line -> line.split(" ?\\| ?", -1)[1])
                .distinct()
                .toList();

        assertThat(Suite.WIDE.rows())
                .filteredOn(Row.Load.class::isInstance)
                .map(Row::name)
                .containsAll(wide);
        assertThat(wide).isNotEmpty();
    }

    @Test
    void thePublishedCommandNamesRowsThatExist() {
        String rows = Repository.read("docs/performance.md")
                .split("--etcd-api --rows ", 2)[1]
                .split("\\s", 2)[0];

        assertThat(Suite.ETCD_API.rows()).map(Row::name).contains(rows.split(",", -1));
    }
}
