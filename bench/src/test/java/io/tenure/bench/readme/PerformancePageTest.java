package io.tenure.bench.readme;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.manual.Markdown;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The comparisons in {@code docs/performance.md} have the figures of the committed reports. */
final class PerformancePageTest {

    @Test
    void everyDocumentedComparisonRowMatchesTheBenchmarkReport() throws IOException {
        List<List<String>> report = Stream.of("## Headline", "## Throughput", "## Latency")
                .flatMap(heading -> Readme.read("bench/results/compare.md").tableRows(heading).stream())
                .toList();

        assertThat(Readme.read("docs/performance.md").tableRows("## Comparison with other systems"))
                .isNotEmpty()
                .isSubsetOf(report);
    }

    @Test
    void theTableOfFurtherSystemsMatchesItsReport() {
        Markdown report = Readme.read("bench/results/small-values/compare.md");

        assertThat(Readme.read("docs/performance.md").tableRows("## SOFAJRaft, Ratis and ZooKeeper"))
                .isNotEmpty()
                .isEqualTo(report.tableRows("## Headline"));
    }

    @Test
    void theDocumentedMultiRegionTablesMatchTheBenchmarkReports() {
        List<List<String>> three = Readme.read("bench/results/gcp3/geo.md").tableRows("## Summary");

        assertThat(three).anyMatch(row -> row.get(0).equals("asia-northeast1"));
        assertThat(Readme.read().tableRows("## Performance")).containsSequence(three);
        assertThat(Readme.read("docs/performance.md").tableRows("## Across regions"))
                .containsSequence(three);
    }
}
