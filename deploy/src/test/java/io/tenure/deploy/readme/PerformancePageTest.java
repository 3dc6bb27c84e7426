package io.tenure.deploy.readme;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.manual.Markdown;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The tables in {@code docs/performance.md} have the figures of the committed reports. */
final class PerformancePageTest {
    private final Markdown page = Readme.read("docs/performance.md");

    @Test
    void theComparisonThroughEtcdsApiMatchesItsReport() {
        assertThat(page.tableRows("## Throughput and CPU time"))
                .isNotEmpty()
                .isEqualTo(Readme.read("bench/results/etcd-api.md").tableRows("## Throughput and CPU time"));
    }

    @Test
    void everyWorkloadThatCostsMoreThanInEtcdIsListed() {
        List<List<String>> slower = Readme.read("bench/results/wide.md").tableRows("## CPU time").stream()
                .skip(1)
                .filter(row -> Double.parseDouble(row.getLast()) > 1)
                .toList();

        assertThat(page.tableRows("## Where Tenure is slower").stream().skip(1))
                .isNotEmpty()
                .containsExactlyElementsOf(slower);
    }

    @Test
    void theTableOfRegionsMatchesItsReport() {
        assertThat(page.tableRows("## Across regions"))
                .anyMatch(row -> row.getFirst().equals("asia-northeast1"))
                .isEqualTo(Readme.read("bench/results/gcp3/etcd-api/geo.md").tableRows("## Summary"));
    }
}
