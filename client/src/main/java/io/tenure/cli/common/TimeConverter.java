package io.tenure.cli.common;

import io.tenure.protocol.DurationText;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses a duration such as {@code 500ms} or {@code 1h30m}. Only 0 needs no unit. */
public final class TimeConverter implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
        if (text.equals("0")) {
            return Duration.ZERO;
        }
        return DurationText.parse(text)
                .orElseThrow(() -> new TypeConversionException("'" + text
                        + "' is not a duration; use units (d, h, m, s, ms) as in 5s or 1h30m, for whole milliseconds up to "
                        + DurationText.DAYS_MAX + "d"));
    }
}
