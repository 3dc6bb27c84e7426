package io.tenure.protocol;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A state of the store, as a user names it in {@code kv} or over HTTP. */
public sealed interface When {
    /** The accepted forms, for help texts and errors. */
    String FORMS = "a revision, an age such as 10m, a time with a zone such as 2026-03-01T14:30:00Z, or now";

    /** The state that has every acknowledged write. */
    record Now() implements When {}

    /** The state after the log entry with this index. */
    record Revision(long index) implements When {}

    /** The state at a wall-clock time. */
    record Time(Instant instant) implements When {}

    /**
     * Parses one of the {@link #FORMS}. An age counts back from {@code now}.
     *
     * @throws IllegalArgumentException if the text has none of them
     */
    static When parse(String text, Instant now) {
        if (text.equals("now")) {
            return new Now();
        }
        if (text.matches("[0-9]{1,18}")) {
            return new Revision(Long.parseLong(text));
        }
        Matcher age = Pattern.compile("([0-9]{1,8})(ms|s|m|h|d)").matcher(text);
        if (age.matches()) {
            ChronoUnit unit = switch (age.group(2)) {
                case "ms" -> ChronoUnit.MILLIS;
                case "s" -> ChronoUnit.SECONDS;
                case "m" -> ChronoUnit.MINUTES;
                case "h" -> ChronoUnit.HOURS;
                default -> ChronoUnit.DAYS;
            };
            return new Time(now.minus(Long.parseLong(age.group(1)), unit));
        }
        try {
            return new Time(OffsetDateTime.parse(text).toInstant());
        } catch (DateTimeException e) {
            throw new IllegalArgumentException("'" + OneLine.of(text, 100) + "' is not " + FORMS, e);
        }
    }

    /** Returns the time for a request. Times that no node can have seen are moved to the nearest that a request can have. */
    static long epochMillis(Instant time) {
        Instant latest = Instant.parse("9999-12-31T23:59:59Z");
        return time.getEpochSecond() <= 0 ? 1 : (time.isAfter(latest) ? latest : time).toEpochMilli();
    }
}
