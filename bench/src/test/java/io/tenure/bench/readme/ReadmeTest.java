package io.tenure.bench.readme;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class ReadmeTest {
    private static final Path EXAMPLE = Path.of("client/src/test/java/io/tenure/client/SdkExample.java");

    /** The README shows Tenure, the system with the highest write throughput, and etcd. */
    private static final List<String> SYSTEMS = List.of("Tenure", "Aeron Cluster", "etcd");

    /** The body of its method, as deep as it stands there. */
    @Test
    void theExampleIsTheCodeThatRuns() throws Exception {
        List<String> lines = Files.readAllLines(Readme.ROOT.resolve(EXAMPLE));
        String indent = " ".repeat(8);
        String body = lines.stream()
                .filter(line -> line.startsWith(indent))
                .map(line -> line.substring(indent.length()) + "\n")
                .collect(Collectors.joining());
        assertThat(Readme.read("docs/java-sdk.md").blockAfter("## A first program", "java"))
                .isEqualTo(body);
    }

    /** The comparison with other systems has the figures of the committed report. */
    @Test
    void theComparisonHasTheFiguresOfTheReport() throws Exception {
        List<List<String>> report = Readme.read("bench/results/compare.md").tableRows("## Figures");
        List<String> lines = Readme.read().lines();
        int table = lines.indexOf("| | " + String.join(" | ", SYSTEMS) + " |");
        assertThat(table).as("the table of %s", SYSTEMS).isPositive();
        UnaryOperator<String> rounded = figure ->
                String.format(Locale.ROOT, "%,.0f", new BigDecimal(figure.replace(",", "")).round(new MathContext(3)));
        assertThat(lines.subList(table + 2, table + 8))
                .containsExactly(
                        "| SET/s, 1,024 in flight | " + cells(report, "W1024 SET/s", rounded),
                        "| SET/s, 64 in flight | " + cells(report, "W64 SET/s", rounded),
                        "| SET, one at a time, p50 | " + cells(report, "W1 p50, us", thousandth("ms")),
                        "| SET, one at a time, p99 | " + cells(report, "W1 p99, us", thousandth("ms")),
                        "| Linearizable GET/s, 64 in flight | " + cells(report, "R64 GET/s", rounded),
                        "| Longest outage after `kill -9` of the leader | "
                                + cells(report, "longest gap after kill -9 of the leader, ms", thousandth("s")));
    }

    private static String cells(List<List<String>> report, String label, UnaryOperator<String> format) {
        List<String> row = report.stream()
                .filter(each -> each.get(0).equals(label))
                .findFirst()
                .orElseThrow();
        return SYSTEMS.stream()
                .map(system -> format.apply(row.get(report.get(0).indexOf(system))))
                .collect(Collectors.joining(" | ", "", " |"));
    }

    /** Converts a figure to the next larger unit, and rounds it to two digits. */
    private static UnaryOperator<String> thousandth(String unit) {
        return figure -> {
            BigDecimal value = new BigDecimal(figure.replace(",", "")).movePointLeft(3);
            return value.round(new MathContext(2)).toPlainString() + " " + unit;
        };
    }
}
