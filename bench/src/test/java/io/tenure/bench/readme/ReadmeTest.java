package io.tenure.bench.readme;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class ReadmeTest {
    private static final Path EXAMPLE = Path.of("client/src/test/java/io/tenure/client/SdkExample.java");

    /** Compares the manual with the body of the example's method, which is recognized by its indentation. */
    @Test
    void theDocumentedSdkExampleMatchesTheTestedCode() throws Exception {
        List<String> lines = Files.readAllLines(Readme.ROOT.resolve(EXAMPLE));
        String indent = " ".repeat(8);
        String body = lines.stream()
                .filter(line -> line.startsWith(indent))
                .map(line -> line.substring(indent.length()) + "\n")
                .collect(Collectors.joining());
        assertThat(Readme.read("docs/java-sdk.md").blockAfter("## A first program", "java"))
                .isEqualTo(body);
    }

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
