package io.tenure.bench.readme;

import static org.assertj.core.api.Assertions.assertThat;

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
    void theComparisonThroughEtcdsApiMatchesItsReport() {
        assertThat(Readme.read("docs/performance.md").tableRows("## Through etcd's API"))
                .isNotEmpty()
                .isSubsetOf(Readme.read("bench/results/etcd-api.md").tableRows("## Throughput and CPU time"));
    }

    @Test
    void theTableOfThePreallocatedLogMatchesItsReport() {
        List<List<String>> report =
                Readme.read("bench/results/slow-disks/compare.md").tableRows("## Headline");

        assertThat(Readme.read("docs/performance.md").tableRows("## A preallocated log"))
                .isNotEmpty()
                .isEqualTo(report.stream()
                        .map(row -> row.subList(0, row.size() - 1))
                        .toList());
    }

    @Test
    void theOutagesAcrossRegionsMatchTheirReports() {
        assertThat(Readme.read("docs/performance.md").tableRows("## Faults across regions"))
                .isNotEmpty()
                .isEqualTo(Readme.read("bench/results/gcp3/links.md").tableRows("## Outages"));
    }

    @Test
    void theDocumentedMultiRegionTablesMatchTheBenchmarkReports() {
        List<List<String>> three =
                Readme.read("bench/results/gcp3/etcd-api/geo.md").tableRows("## Summary");

        assertThat(three).anyMatch(row -> row.get(0).equals("asia-northeast1"));
        assertThat(Readme.read("docs/performance.md").tableRows("## Across regions"))
                .containsSequence(three);
    }
}
