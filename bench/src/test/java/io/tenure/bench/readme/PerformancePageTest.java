package io.tenure.bench.readme;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The comparison in {@code docs/performance.md} has the figures of the committed report. */
final class PerformancePageTest {
    private static final Pattern WORKLOAD = Pattern.compile("\\(([A-Z]+\\d*)\\)$");

    @Test
    void everyRowOfTheComparisonIsARowOfTheReport() throws IOException {
        List<List<String>> report = table("bench/results/compare.md", "## Figures");
        List<List<String>> page = table("docs/performance.md", "## Comparison with other systems");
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

    private static List<String> figures(List<String> row) {
        return row.subList(1, row.size());
    }

    /** The cells of all tables in one section of a page. */
    private static List<List<String>> table(String file, String heading) throws IOException {
        return Readme.read(file).lines().stream()
                .dropWhile(line -> !line.equals(heading))
                .skip(1)
                .takeWhile(line -> !line.startsWith("## "))
                .filter(line -> line.startsWith("| "))
                .map(line -> Arrays.stream(line.substring(1).split("\\|"))
                        .map(String::strip)
                        .toList())
                .toList();
    }
}
