package io.tenure.protocol;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses a duration as people type it ({@code 1h30m}, {@code 1.5s}) or the console shows it ({@code 1 h 30 min}). */
public final class DurationText {
    /** The longest duration, in days. */
    public static final long DAYS_MAX = 99_999_999;

    private static final long DAY_MILLIS = 86_400_000;

    /** Only days have a thousands separator, because 1,500s means one and a half seconds to many people. */
    private static final Pattern PART =
            Pattern.compile("\\G(\\d{1,2},\\d{3}(?= days)|\\d{1,18}(?:\\.\\d{1,9})?) ?(ms|s|min|m|h|days?|d) ?");

    private DurationText() {}

    /** Returns empty unless the units descend, and the sum is whole milliseconds and at most {@link #DAYS_MAX}. */
    public static Optional<Duration> parse(String text) {
        BigDecimal millis = BigDecimal.ZERO;
        long previousUnit = Long.MAX_VALUE;
        int end = 0;
        Matcher part = PART.matcher(text);
        while (part.find() && millisOf(part.group(2)) < previousUnit) {
            previousUnit = millisOf(part.group(2));
            BigDecimal number = new BigDecimal(part.group(1).replace(",", ""));
            millis = millis.add(number.multiply(BigDecimal.valueOf(previousUnit)));
            end = part.end();
        }
        boolean isValid = end > 0
                && end == text.length()
                && millis.stripTrailingZeros().scale() <= 0
                && millis.compareTo(BigDecimal.valueOf(DAYS_MAX * DAY_MILLIS)) <= 0;
        return isValid ? Optional.of(Duration.ofMillis(millis.longValueExact())) : Optional.empty();
    }

    private static long millisOf(String unit) {
        return switch (unit) {
            case "ms" -> 1;
            case "s" -> 1_000;
            case "m", "min" -> 60_000;
            case "h" -> 3_600_000;
            default -> DAY_MILLIS;
        };
    }
}
