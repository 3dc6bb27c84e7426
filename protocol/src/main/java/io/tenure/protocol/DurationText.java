package io.tenure.protocol;

import java.time.Duration;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses a duration as people type it ({@code 1h30m}, {@code 1.5s}) or the console shows it ({@code 1 h 30 min}). */
public final class DurationText {
    /** The longest duration, in days. */
    public static final long DAYS_MAX = 99_999_999;

    private static final long DAY_MILLIS = 86_400_000;
    private static final long MILLIS_MAX = DAYS_MAX * DAY_MILLIS;
    private static final long BILLION = 1_000_000_000;

    /** Only days have a thousands separator, because 1,500s means one and a half seconds to many people. */
    private static final Pattern PART =
            Pattern.compile("\\G(\\d{1,2},\\d{3}(?= days)|\\d{1,18})(?:\\.(\\d{1,9}))? ?(ms|s|min|m|h|days?|d) ?");

    private DurationText() {}

    /** Returns empty unless the units descend, and the sum is whole milliseconds and at most {@link #DAYS_MAX}. */
    public static Optional<Duration> parse(String text) {
        // BigDecimal would be simpler, but initializing it delays each kv command by 25 ms.
        long millis = 0;
        long billionthsOfMillis = 0;
        long previousUnit = Long.MAX_VALUE;
        int end = 0;
        Matcher part = PART.matcher(text);
        while (part.find() && millisOf(part.group(3)) < previousUnit) {
            previousUnit = millisOf(part.group(3));
            long whole = Long.parseLong(part.group(1).replace(",", ""));
            if (whole > MILLIS_MAX / previousUnit) {
                return Optional.empty();
            }
            String decimals = part.group(2) == null ? "" : part.group(2);
            millis += whole * previousUnit;
            billionthsOfMillis += Long.parseLong(decimals + "0".repeat(9 - decimals.length())) * previousUnit;
            end = part.end();
        }
        millis += billionthsOfMillis / BILLION;
        boolean isValid = end > 0 && end == text.length() && billionthsOfMillis % BILLION == 0 && millis <= MILLIS_MAX;
        return isValid ? Optional.of(Duration.ofMillis(millis)) : Optional.empty();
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
