package io.tenure.bench.readme;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.manual.Repository;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReadmeTest {
    @Test
    void theComparisonInTheReadmeMatchesTheBenchmarkReport() throws Exception {
        List<List<String>> headline = Readme.read("bench/results/compare.md").tableRows("## Headline");

        assertThat(headline).anyMatch(row -> row.get(0).contains("4 KiB of JSON"));
        assertThat(Readme.read("docs/performance.md").tableRows("## Comparison with other systems"))
                .containsSequence(headline);
        assertThat(Readme.read().tableRows("## Performance"))
                .filteredOn(row -> row.size() == headline.get(0).size())
                .hasSizeGreaterThanOrEqualTo(4)
                .isSubsetOf(headline);
    }

    @Test
    void theFiguresOfTheFirstScreenMatchTheirReports() {
        List<String> europe =
                Readme.read("bench/results/gcp3/geo.md").tableRows("## Summary").get(2);
        List<String> loss = Readme.read("bench/results/gcp3/region-loss.md").tableRows("## Outages").get(1).stream()
                .map(cell -> cell.replaceAll(" \\(.*", " ms"))
                .toList();

        assertThat(Repository.read("README.md"))
                .containsSubsequence(
                        "takes " + europe.get(3) + " in Europe,** against " + europe.get(5),
                        "from Europe takes " + europe.get(1) + ",** against " + europe.get(2),
                        "stops writes for " + loss.get(1) + ",** against " + loss.get(3),
                        "## Run it");
    }
}
