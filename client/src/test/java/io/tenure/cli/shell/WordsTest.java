package io.tenure.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how the shell splits a line into words. */
class WordsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '^',
            value = {
                "set a b|set;a;b",
                "  set\ta   b |set;a;b",
                "'a b' \"c d\"|a b;c d",
                "\"\" ''|;",
                "'it'\\''s' \"x\"\"y\" 'a'b\"c\"|it's;xy;abc",
                "\"a\\\"b\\\\c\\$d\"|a\"b\\c$d",
                "\"C:\\temp\" 'C:\\temp' C:\\\\temp|C:\\temp;C:\\temp;C:\\temp",
                "a\\ b \\\"c|a b;\"c",
                "{\"a\":1} {\"a\":\"b c\"} {\"a\":\"b\\\"c\"}|{\"a\":1};{\"a\":\"b c\"};{\"a\":\"b\\\"c\"}",
                "@sam #x $x x! ~/y *|@sam;#x;$x;x!;~/y;*",
            })
    void quotesAndEscapesAreAppliedWhenALineIsSplit(String line, String words) {
        assertThat(Words.of(line)).containsExactly(words.split(";", -1));
    }

    @Test
    void onlyAsciiWhitespaceSeparatesWords() {
        assertThat(Words.of("")).isEmpty();
        assertThat(Words.of(" \t\r")).isEmpty();
        assertThat(Words.of("set a b\r")).isEqualTo(List.of("set", "a", "b"));
        assertThat(Words.of("a\u3000b \u00a0")).isEqualTo(List.of("a\u3000b", "\u00a0"));
    }

    @Test
    void aLineWithAnUnfinishedQuoteOrEscapeIsRefused() {
        assertThatThrownBy(() -> Words.of("set a \"b")).hasMessage("a closing \" is missing");
        assertThatThrownBy(() -> Words.of("set a it's")).hasMessage("a closing ' is missing");
        assertThatThrownBy(() -> Words.of("set a b\\"))
                .hasMessage("the line ends with a backslash; write \\\\ for a literal backslash");
    }
}
