package io.tenure.protocol;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.ResolverStyle;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses the times that logs and tools print. A zone name such as IST is ambiguous, so it needs an offset too. */
final class TimeText {
    /**
     * Matches an ISO time. After the offset, it allows a zone abbreviation as Go prints it, or a region as Java does.
     */
    private static final Pattern ISO =
            Pattern.compile("(?i)(?<date>[+-]?\\d{4,10}-\\d\\d-\\d\\d)[T ](?<time>[\\d:.,]{5,18}) ?"
                    + "(?:Z|UTC|GMT|(?:UTC|GMT)?(?<offset>[+-][\\d:]{2,8})(?: [A-Z]{3,5})?)(?:\\[[\\w/+-]{1,40}])?");

    private static final DateTimeFormatter DATE_COMMAND = DateTimeFormatter.ofPattern(
                    "EEE MMM ppd HH:mm:ss 'UTC' uuuu", Locale.US)
            .withResolverStyle(ResolverStyle.STRICT);

    private TimeText() {}

    static Optional<Instant> parse(String text) {
        if (text.matches("@\\d{1,10}(\\.\\d{1,9})?")) {
            return Optional.of(Instant.ofEpochMilli(
                    new BigDecimal(text.substring(1)).movePointRight(3).longValue()));
        }
        if (text.matches("@\\d{13}")) {
            return Optional.of(Instant.ofEpochMilli(Long.parseLong(text.substring(1))));
        }
        try {
            return Optional.of(parseCalendarTime(text));
        } catch (DateTimeException notATime) {
            return Optional.empty();
        }
    }

    private static Instant parseCalendarTime(String text) {
        Matcher iso = ISO.matcher(text);
        if (iso.matches()) {
            String offset = iso.group("offset");
            return LocalDateTime.parse(
                            iso.group("date") + 'T' + iso.group("time").replace(',', '.'))
                    .toInstant(offset == null ? ZoneOffset.UTC : ZoneOffset.of(offset));
        }
        return text.contains(",")
                ? OffsetDateTime.parse(
                                text, DateTimeFormatter.RFC_1123_DATE_TIME.withResolverStyle(ResolverStyle.STRICT))
                        .toInstant()
                : LocalDateTime.parse(text, DATE_COMMAND).toInstant(ZoneOffset.UTC);
    }
}
