package io.tenure.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Keeps the documentation short enough to be read. Words are counted as {@code wc -w} counts them. */
@Tag("rules")
final class LengthTest {
    private static final Pattern WORD = Pattern.compile("\\S+");

    @ParameterizedTest
    @CsvSource(textBlock = """
            CHANGELOG[.]md,             900
            README[.]md,                750
            docs/[^/]*[.]md,            35700
            deploy/.*README[.]md,       3000
            docs/internals/.*[.]md,     26000
            """)
    void pagesStayWithinTheirWords(String names, long wordsMax) {
        List<String> pages = Repository.files(names);
        long words = pages.stream()
                .flatMap(page -> WORD.matcher(Repository.read(page)).results())
                .count();

        assertThat(pages).as("pages that match %s", names).isNotEmpty();
        assertThat(words).as("words in %s; delete as much as you add", names).isLessThanOrEqualTo(wordsMax);
    }
}
