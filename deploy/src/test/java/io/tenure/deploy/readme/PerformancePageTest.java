package io.tenure.deploy.readme;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.manual.Markdown;
import io.tenure.manual.Repository;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The tables in {@code docs/performance.md} have the figures of the committed reports. */
final class PerformancePageTest {
    private final Markdown page = Readme.read("docs/performance.md");

    @Test
    void theComparisonWithAeronClusterMatchesItsReport() {
        assertThat(page.tableRows("## The SDK beside Aeron Cluster"))
                .isNotEmpty()
                .isEqualTo(Readme.read("bench/results/sdk.md").tableRows("## Throughput and CPU time"));
    }

    @Test
    void theStagesOfACommitMatchTheirReport() {
        String report = Repository.read("bench/results/stages.md");

        assertThat(page.tableRows("## The stages of a commit").stream().skip(1))
                .isNotEmpty()
                .allSatisfy(row -> {
                    Matcher score = Pattern.compile(row.get(1).replace("`", "") + " .* ([0-9.]+) ±.* (ns|us)/op")
                            .matcher(report);
                    assertThat(score.find()).as("%s in the report", row).isTrue();
                    double micros =
                            Double.parseDouble(score.group(1)) / (score.group(2).equals("ns") ? 1000 : 1);
                    assertThat(row.get(2))
                            .startsWith(String.format(Locale.ROOT, micros < 10 ? "%.1f ±" : "%,.0f ±", micros));
                });
    }

    @Test
    void theTimesOfRecoveryMatchTheirReport() {
        Map<String, String> reported = Readme.read("bench/results/recovery.md").tableRows("## Other figures").stream()
                .collect(Collectors.toMap(List::getFirst, row -> row.get(1) + " / " + row.get(2)));
        List<List<String>> table = page.tableRows("## Recovery");

        assertThat(table.stream().skip(1)).isNotEmpty().allSatisfy(row -> {
            for (int size = 1; size < row.size(); size++) {
                assertThat(reported)
                        .containsEntry(
                                table.getFirst().get(size) + ": " + row.getFirst() + ", wall time in s", row.get(size));
            }
        });
    }

    @Test
    void theComparisonThroughEtcdsApiMatchesItsReport() {
        assertThat(page.tableRows("## etcd's API"))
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

    @Test
    void theWarningAboutWritesToALeasedPrefixMatchesItsReport() {
        assertThat(Repository.read("docs/performance.md"))
                .containsIgnoringWhitespaces("the p99 in Europe was %d ms for those reads, and %d ms for other writes"
                        .formatted(
                                p99InEurope("GET of leased keys"), p99InEurope("SET, with a leased write a second")));
    }

    private static long p99InEurope(String load) {
        List<List<String>> rows =
                Readme.read("bench/results/gcp3/read-leases/geo.md").tableRows("## Tenure, leader in us-east1");
        List<String> row = rows.stream()
                .filter(each -> each.containsAll(List.of(load, "europe-west1")))
                .findFirst()
                .orElseThrow();
        return Math.round(Double.parseDouble(row.get(rows.getFirst().indexOf("p99"))));
    }
}
