package io.tenure.bench.readme;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.manual.Repository;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReadmeTest {
    @Test
    void theComparisonInTheManualMatchesTheBenchmarkReport() throws Exception {
        List<List<String>> headline = Readme.read("bench/results/compare.md").tableRows("## Headline");

        assertThat(headline).anyMatch(row -> row.get(0).contains("4 KiB of JSON"));
        assertThat(Readme.read("docs/performance.md").tableRows("## Comparison with other systems"))
                .containsSequence(headline);
    }

    @Test
    void theFiguresOfTheReadmeMatchTheirReports() {
        List<List<String>> rows = Readme.read("bench/results/gcp3/geo.md").tableRows("## Tenure, leader in us-east1");
        List<String> leased = rows.stream()
                .filter(row -> row.containsAll(List.of("GET of leased keys", "europe-west1")))
                .findFirst()
                .orElseThrow();
        String median = leased.get(rows.get(0).indexOf("p50"));
        String p99 = leased.get(rows.get(0).indexOf("p99"));

        assertThat(Repository.read("README.md")).contains("the read of " + median + " ms has a p99 of " + p99 + " ms");
    }

    @Test
    void theOutageInTheReadmeMatchesItsReport() {
        List<List<String>> rows =
                Readme.read("bench/results/gcp3/region-loss.md").tableRows("## Outages");
        List<String> loss = rows.get(rows.size() - 1);
        String tenure = loss.get(rows.get(0).indexOf("Tenure")).split(" ", 2)[0];
        String etcd = loss.get(rows.get(0).indexOf("etcd, default timing")).split(" ", 2)[0];

        assertThat(Repository.read("README.md"))
                .contains("stopped writes for " + tenure + " ms, against " + etcd + " ms with etcd's default timing");
    }
}
