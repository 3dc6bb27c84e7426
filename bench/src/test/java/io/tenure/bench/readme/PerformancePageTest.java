package io.tenure.bench.readme;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The comparison in {@code docs/performance.md} has the figures of the committed report. */
final class PerformancePageTest {
    private static final Pattern WORKLOAD = Pattern.compile("\\(([A-Z]+\\d*)\\)$");

    @Test
    void everyRowOfTheComparisonIsARowOfTheReport() throws IOException {
        List<List<String>> report = Readme.read("bench/results/compare.md").tableRows("## Figures");
        List<List<String>> page = Readme.read("docs/performance.md").tableRows("## Comparison with other systems");
        List<String> systems = figures(page.get(0));
        List<Integer> columns = systems.stream().map(report.get(0)::indexOf).toList();
        assertThat(columns).as("the columns of %s in the report", systems).doesNotContain(-1);

        List<List<String>> rows =
                page.stream().filter(row -> !figures(row).equals(systems)).toList();
        assertThat(rows).isNotEmpty().allSatisfy(row -> {
            Matcher workload = WORKLOAD.matcher(row.get(0));
            String label = workload.find() ? ".*\\b" + workload.group(1) + "\\b.*" : "longest gap .*";
            assertThat(report.stream()
                            .filter(reported -> reported.get(0).matches(label))
                            .map(reported -> columns.stream().map(reported::get).toList()))
                    .as(row.get(0))
                    .contains(figures(row));
        });
    }

    @Test
    void thePublishedReportsAndPicturesStayUnderAMegabyte() throws IOException {
        try (Stream<Path> files = Files.walk(Readme.ROOT.resolve("bench/results"))) {
            assertThat(files.filter(file -> file.toString().matches(".*\\.(md|png)"))
                            .mapToLong(file -> file.toFile().length())
                            .sum())
                    .isBetween(1L, 1_000_000L);
        }
    }

    private static List<String> figures(List<String> row) {
        return row.subList(1, row.size());
    }
}
