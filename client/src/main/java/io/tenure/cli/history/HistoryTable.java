package io.tenure.cli.history;

import io.tenure.cli.common.Answers;
import io.tenure.cli.common.Format;
import io.tenure.cli.common.Invocation;
import io.tenure.cli.keys.KeyAnswers;
import io.tenure.cli.keys.Spelling;
import io.tenure.client.KeyChange;
import io.tenure.client.KeyEntry;
import io.tenure.protocol.LeaseKeys;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;
import java.util.OptionalLong;
import tools.jackson.core.JsonGenerator;

/** Prints the rows of {@code kv history}, as a table or as JSON. */
final class HistoryTable {
    private static final int REVISION_CHARS_MIN = 10;
    private static final String EARLIER = "earlier";

    /**
     * The time format. It includes milliseconds, because a truncated time passed to {@code --at} would select an
     * earlier state.
     */
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    private final Invocation kv;
    private final Spelling spelling;
    private final ValuePreviews previews;
    private String rowFormat;
    private KeyChange previous;
    private boolean hasSharedTime;
    private boolean showsUsers;

    HistoryTable(Invocation kv, Spelling spelling) {
        this.kv = kv;
        this.spelling = spelling;
        previews = new ValuePreviews(kv.client(), spelling);
    }

    void print(ChangeGroup row) {
        if (kv.format() == Format.JSON) {
            Answers.printJson(kv.out(), json -> write(json, row.newest));
            return;
        }
        hasSharedTime |= previous != null
                && previous.revision() != row.newest.revision()
                && previous.time().isPresent()
                && previous.time().equals(row.newest.time());
        previous = row.newest;
        showsUsers |= row.newest.showsUser();
        printRow(
                row.newest.time().map(TIME::format).orElse("-"),
                Long.toString(row.oldest.revision() - 1),
                row.newest.revision(),
                nameOf(row.kind()),
                row.newest.user().orElse(row.kind() == KeyChange.Kind.EXPIRED ? "-" : "(unknown)"),
                describe(row) + (row.times > 1 ? String.format(Locale.ROOT, " (%,d times)", row.times) : ""));
    }

    /** Whether the table shows one time for different revisions. */
    boolean hasSharedTime() {
        return hasSharedTime;
    }

    /** Prints a key as it was at a revision, when the write of that value is not listed. */
    void printEarlier(long revision, KeyEntry entry) {
        if (kv.format() == Format.TEXT) {
            String value =
                    previews.of(entry.keyBytes(), entry.valueBytes()) + lifetime(entry.hasTimeToLive(), entry.lease());
            printRow("-", "-", revision, EARLIER, "-", spelling.field(entry.keyBytes()) + " = " + value);
            return;
        }
        Answers.printJson(kv.out(), json -> {
            json.writeNumberProperty("revision", revision);
            json.writeNullProperty("time");
            json.writeStringProperty("change", EARLIER);
            KeyAnswers.writeTextOrBase64(json, spelling, "key", entry.keyBytes());
            KeyAnswers.writeTextOrBase64(json, spelling, "value", entry.valueBytes());
            json.writeBooleanProperty("hasTtl", entry.hasTimeToLive());
            KeyAnswers.writeLease(json, entry.lease());
        });
    }

    /**
     * Prints a row. Rows appear during the search, so the first row sets the column widths, which must fit the long
     * revisions of a restored cluster.
     */
    private void printRow(String time, String before, long revision, String change, String user, String description) {
        if (rowFormat == null) {
            String number =
                    "%-" + Math.max(REVISION_CHARS_MIN, Long.toString(revision).length()) + "s";
            rowFormat = String.join("  ", "%-24s", number, number, "%-7s", showsUsers ? "%-12s  %s" : "%6$s");
            kv.out().println(String.format(rowFormat, "TIME", "BEFORE", "REVISION", "CHANGE", "USER", "KEY"));
        }
        kv.out().println(String.format(rowFormat, time, before, revision, change, user, description));
        kv.out().flush();
    }

    private String describe(ChangeGroup row) {
        String key = spelling.field(row.lowestKey);
        if (row.isBulk()) {
            return String.format(Locale.ROOT, "%,d keys from %s to %s", row.count, key, spelling.field(row.highestKey));
        }
        KeyChange change = row.newest;
        return switch (change.kind()) {
            case SET -> key + " = " + previews.of(change) + lifetime(change.hasTimeToLive(), change.lease());
            case TTL_CHANGED -> key + (change.hasTimeToLive() ? " (new TTL)" : " (TTL removed)");
            case DELETED, EXPIRED -> key;
        };
    }

    private static String lifetime(boolean hasTtl, OptionalLong lease) {
        if (lease.isPresent()) {
            return " (with the lease " + LeaseKeys.hex(lease.getAsLong()) + ")";
        }
        return hasTtl ? " (with a TTL)" : "";
    }

    private void write(JsonGenerator json, KeyChange change) {
        json.writeNumberProperty("revision", change.revision());
        json.writeStringProperty("time", change.time().map(Instant::toString).orElse(null));
        json.writeStringProperty("change", nameOf(change.kind()));
        KeyAnswers.writeTextOrBase64(json, spelling, "key", change.keyBytes());
        if (change.kind() == KeyChange.Kind.SET) {
            KeyAnswers.writeTextOrBase64(json, spelling, "value", change.valueBytes());
        }
        json.writeBooleanProperty("hasTtl", change.hasTimeToLive());
        KeyAnswers.writeLease(json, change.lease());
        if (change.showsUser()) {
            json.writeStringProperty("user", change.user().orElse(null));
        }
    }

    private static String nameOf(KeyChange.Kind kind) {
        return kind == KeyChange.Kind.TTL_CHANGED ? "ttl" : kind.name().toLowerCase(Locale.ROOT);
    }
}
