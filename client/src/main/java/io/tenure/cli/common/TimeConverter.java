package io.tenure.cli.common;

import java.time.Duration;
import java.util.List;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a duration such as {@code 500ms} or {@code 7d}. Only 0 needs no unit. */
public final class TimeConverter implements ITypeConverter<Duration> {
    private static final List<String> UNITS = List.of("ms", "s", "m", "h", "d");
    private static final long[] MILLIS = {1, 1_000, 60_000, 3_600_000, 86_400_000};
    private static final int DIGITS_MAX = 8;

    @Override
    public Duration convert(String text) {
        if (text.equals("0")) {
            return Duration.ZERO;
        }
        int digits = 0;
        while (digits < text.length() && text.charAt(digits) >= '0' && text.charAt(digits) <= '9') {
            digits++;
        }
        int unit = UNITS.indexOf(text.substring(digits));
        if (digits == 0 || digits > DIGITS_MAX || unit < 0) {
            throw new TypeConversionException(
                    "'" + text
                            + "' is not a duration; use an integer of up to 8 digits and a unit (ms, s, m, h or d), such as 5s");
        }
        return Duration.ofMillis(Long.parseLong(text, 0, digits, 10) * MILLIS[unit]);
    }
}
