package io.tenure.bench.readme;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Test;

final class ReadmeTest {
    private static final Path EXAMPLE = Path.of("client/src/test/java/io/tenure/client/SdkExample.java");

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

    /** Figures beside other systems come from nowhere but a committed run. */
    @Test
    void figuresBesideOtherSystemsAreThoseOfTheResults() throws Exception {
        JsonNode results = new ObjectMapper()
                .readTree(Readme.ROOT.resolve("bench/results/compare.json").toFile());
        List<String> titles = StreamSupport.stream(results.get("systems").spliterator(), false)
                .filter(ReadmeTest::isInTable)
                .map(system -> system.get("title").asText())
                .toList();
        List<String> lines = Readme.read().lines();
        int table = lines.indexOf("| | " + String.join(" | ", titles) + " |");
        assertThat(table).as("the table of %s", titles).isPositive();
        assertThat(lines.subList(table + 2, table + 8))
                .containsExactly(
                        "| SET/s, 1,024 in flight | " + medians(results, "W1024 SET/s", "%,.0f"),
                        "| SET/s, 64 in flight | " + medians(results, "W64 SET/s", "%,.0f"),
                        "| SET, one at a time, p50 | " + medians(results, "W1 p50, us", "%s ms"),
                        "| SET, one at a time, p99 | " + medians(results, "W1 p99, us", "%s ms"),
                        "| Linearizable GET/s, 64 in flight | " + medians(results, "R64 GET/s", "%,.0f"),
                        "| Longest outage after `kill -9` of the leader | "
                                + medians(results, "longest gap after kill -9 of the leader, ms", "%s s"));
    }

    /** The README shows Tenure, the system with the highest write throughput, and etcd. */
    private static boolean isInTable(JsonNode system) {
        return List.of("tenure", "aeron", "etcd").contains(system.get("name").asText());
    }

    /** The cells of a row; with %s a thousandth of each figure, to two digits. */
    private static String medians(JsonNode results, String label, String format) {
        JsonNode row = StreamSupport.stream(results.get("rows").spliterator(), false)
                .filter(each -> each.get("label").asText().equals(label))
                .findFirst()
                .orElseThrow();
        StringBuilder cells = new StringBuilder();
        for (JsonNode system : results.get("systems")) {
            JsonNode median = row.get("medians").get(system.get("name").asText());
            if (isInTable(system)) {
                double value = median.asDouble();
                Object shown = format.startsWith("%s")
                        ? new BigDecimal(value / 1000).round(new MathContext(2)).toPlainString()
                        : value;
                cells.append(String.format(Locale.ROOT, format, shown)).append(" | ");
            }
        }
        return cells.toString().strip();
    }

    @Test
    void linksLeadToFiles() throws Exception {
        for (String file : Readme.FILES) {
            String text = String.join("\n", Readme.read(file).lines());
            Path folder = Readme.ROOT.resolve(file).getParent();
            Matcher link = Pattern.compile("\\]\\(([^)#]+)(#[^)]*)?\\)").matcher(text);
            assertThat(link.results().map(match -> match.group(1)).filter(target -> !target.contains("://")))
                    .isNotEmpty()
                    .allSatisfy(target -> assertThat(folder.resolve(target)).exists());
        }
    }
}
