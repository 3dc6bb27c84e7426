package io.tenure.bench.readme;

import static org.assertj.core.api.Assertions.assertThat;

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
}
