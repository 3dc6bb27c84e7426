package io.tenure.manual;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collection;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A user finds a message in docs/failures.md only if the page quotes what the code prints. */
@Tag("rules")
final class TroubleshootingPageTest {

    private static final Pattern CODE_SPAN = Pattern.compile("`([^`]+)`");
    private static final Pattern PLACEHOLDER = Pattern.compile("<[^>]+>");

    private final Collection<String> literalsOfEachFile = ProductTexts.ALL.literals().stream()
            .collect(groupingBy(ProductTexts.Text::file, mapping(ProductTexts.Text::content, joining("\0"))))
            .values();

    @Test
    void everyQuotedMessageIsInTheCode() {
        List<String> messages = Repository.read("docs/failures.md")
                .lines()
                .filter(line -> line.startsWith("| `"))
                .map(row -> row.substring(0, row.indexOf(" | ")))
                .flatMap(firstCell -> CODE_SPAN.matcher(firstCell).results())
                .map(span -> span.group(1))
                .toList();

        assertThat(messages).hasSizeGreaterThan(25);
        assertThat(messages.stream().filter(message -> !isInTheCode(message)))
                .as("messages in docs/failures.md that the code does not contain")
                .isEmpty();
    }

    @Test
    void aRewordedMessageIsNotFound() {
        assertThat(isInTheCode("refused a peer from <address>: <reason>")).isTrue();
        assertThat(isInTheCode("rejected a peer from <address>: <reason>")).isFalse();
    }

    /** All the text around the placeholders must come from one source file. */
    private boolean isInTheCode(String message) {
        List<String> parts =
                PLACEHOLDER.splitAsStream(message).map(String::strip).toList();
        return literalsOfEachFile.stream().anyMatch(literals -> parts.stream().allMatch(literals::contains));
    }
}
