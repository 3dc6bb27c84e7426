package io.tenure.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the parsing of the times and durations that users type or paste. */
final class WhenTest {
    private static final Instant NOW = Instant.parse("2026-03-01T10:30:00Z");

    @ParameterizedTest
    @ValueSource(
            strings = {
                "2026-03-01t09:00z",
                "2026-03-01 14:30:00+05:30",
                "2026-03-01T14:30:00+0530",
                "2026-03-01 09:00:00 UTC",
                "2026-03-01 01:00:00.000-08",
                "2026-03-01 09:00:00,000 GMT",
                "2026-03-01 14:30:00 +0530 IST",
                "2026-03-01 14:30 UTC+05:30",
                "2026-03-01T10:00+01:00[Europe/Paris]",
                "Sun, 01 Mar 2026 09:00:00 GMT",
                "Sun Mar  1 09:00:00 UTC 2026",
                "@1772355600",
                "@1772355600.000",
                "@1772355600000",
                "1h30m",
                "1.5h",
                "90m ago"
            })
    void allSupportedFormatsParseToTheSameInstant(String text) {
        assertThat(When.parse(text, NOW)).isEqualTo(new When.Time(Instant.parse("2026-03-01T09:00:00Z")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "2026-03-01 14:30:00|as its zone",
                "2026-03-01 14:30:00 IST|as its zone",
                "2026-03-01|needs quotes",
                "2026-02-30 14:30Z|is not",
                "2026-03-01 14:30+25|is not",
                "@177235560000|is not",
                "1h30|is not",
                "30m1h|is not",
                "1M|is not",
                "1,500s|is not",
                "0.5ms|is not",
                "100000000d|is not",
                "-1s|is not"
            })
    void ambiguousOrInvalidTimesAreRefused(String text, String problem) {
        assertThatThrownBy(() -> When.parse(text, NOW)).hasMessageContainingAll(problem, When.FORMS);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "604800000ms|P7D",
                "250 ms|PT0.25S",
                "9.53 s|PT9.53S",
                "1 min 5 s|PT65S",
                "1 h 30 min|PT90M",
                "1,000 days 2 h|P1000DT2H",
                "99999999d|P99999999D"
            })
    void theDurationsThatKvAndTheConsolePrintAreAccepted(String text, Duration expected) {
        assertThat(DurationText.parse(text)).contains(expected);
    }
}
