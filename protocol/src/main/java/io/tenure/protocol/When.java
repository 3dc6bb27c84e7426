package io.tenure.protocol;

import java.time.Instant;
import java.util.Optional;

/** A state of the store, as a user names it in {@code kv} or over HTTP. */
public sealed interface When {
    /** The accepted forms, for help texts and errors. */
    String FORMS = "a revision, an age such as 1h30m, a time with a zone such as 2026-03-01T14:30:00Z,"
            + " a Unix time such as @1772375400, or now";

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
        Optional<Instant> time = DurationText.parse(text.replaceFirst(" ago$", ""))
                .map(now::minus)
                .or(() -> TimeText.parse(text));
        if (time.isPresent()) {
            return new Time(time.get());
        }
        String problem = "is not ";
        if (text.matches("\\d{4}-\\d\\d-\\d\\d")) {
            problem = "has no time of day (a time with spaces needs quotes); use ";
        } else if (TimeText.parse(text.replaceFirst(" [A-Z]{3,5}$", "") + 'Z').isPresent()) {
            problem = "needs Z, UTC or an offset such as +05:30 as its zone; use ";
        }
        throw new IllegalArgumentException("'" + OneLine.of(text, 100) + "' " + problem + FORMS);
    }

    /** Converts a time to epoch milliseconds, clamped to the years 1970 to 9999 that a request allows. */
    static long epochMillis(Instant time) {
        Instant latest = Instant.parse("9999-12-31T23:59:59Z");
        return time.getEpochSecond() <= 0 ? 1 : (time.isAfter(latest) ? latest : time).toEpochMilli();
    }
}
