package io.tenure.cli.history;

import io.tenure.cli.common.Answers;
import io.tenure.cli.common.Format;
import io.tenure.cli.common.Invocation;
import io.tenure.cli.keys.KeyAnswers;
import io.tenure.cli.keys.Spelling;
import io.tenure.cli.terminal.Progress;
import io.tenure.protocol.Limits;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Counts and prints what a revert does with each key. */
final class RevertReport {
    private static final int LISTED_MAX = Limits.orShrunk(10, 2);

    /** What happens to a key that differs between the two states. */
    enum Action {
        CREATE("created"),
        RESTORE("restored"),
        DELETE("deleted"),
        NONE("alreadyReverted"),
        SKIP("skippedTtl"),
        CONFLICT("conflicts"),
        HOLD("heldBack"),
        REWRITE("rewritten"),
        OMIT("omitted");

        private final String countField;

        Action(String countField) {
            this.countField = countField;
        }

        static Action of(RevertWrite write) {
            if (write.changesNothing()) {
                return REWRITE;
            }
            return write.wanted().value() == null ? DELETE : write.expected().value() == null ? CREATE : RESTORE;
        }

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private final Invocation kv;
    private final Spelling spelling;
    private final boolean isPreview;
    private final boolean listsEach;
    private final Progress progress;
    private final Map<Action, Long> counts = new EnumMap<>(Action.class);

    /** The example keys for the JSON summary. */
    private final List<Answers.Fields> examples = new ArrayList<>();

    private final List<OmittedKeys.Period> omittedPeriods = new ArrayList<>();
    private long unlistedPeriods;
    private long unlisted;

    /** The number of skipped keys that will expire, although they had no TTL in the wanted state. */
    private long expiring;

    RevertReport(Invocation kv, Spelling spelling, boolean isPreview, boolean listsEach, Progress progress) {
        this.kv = kv;
        this.spelling = spelling;
        this.isPreview = isPreview;
        this.listsEach = listsEach;
        this.progress = progress;
    }

    void add(Action action, RevertWrite write) {
        long count = counts.merge(action, 1L, Long::sum);
        boolean isLeftAlone =
                action == Action.SKIP || action == Action.CONFLICT || action == Action.HOLD || action == Action.OMIT;
        if (action == Action.SKIP && write.wanted().isPermanent()) {
            expiring++;
        }
        if (action == Action.NONE || action == Action.REWRITE || !(listsEach || isPreview || isLeftAlone)) {
            return;
        }
        if (count > LISTED_MAX && !listsEach) {
            unlisted++;
            return;
        }
        progress.erase();
        byte[] key = write.key();
        Answers.Fields fields = json -> {
            json.writeStringProperty("action", action.label());
            KeyAnswers.writeTextOrBase64(json, spelling, "key", key);
        };
        if (kv.format() == Format.TEXT) {
            String value = isLeftAlone || action == Action.DELETE ? "" : " = " + describe(write);
            kv.out().println(String.format("%-9s %s%s", action.label(), spelling.field(key), value));
        } else if (listsEach) {
            Answers.printJson(kv.out(), fields);
        } else {
            examples.add(fields);
        }
    }

    void addOmittedPeriod(OmittedKeys.Period period) {
        if (listsEach || omittedPeriods.size() < LISTED_MAX) {
            omittedPeriods.add(period);
        } else {
            unlistedPeriods++;
        }
    }

    List<OmittedKeys.Period> omittedPeriods() {
        return omittedPeriods;
    }

    private String describe(RevertWrite write) {
        String ttl =
                write.wanted().hasTtl() ? " (with a TTL)" : write.expected().hasTtl() ? " (TTL removed)" : "";
        return ValuePreviews.ofReplacement(
                        spelling, write.wanted().value(), write.expected().value())
                + ttl;
    }

    boolean hasConflicts() {
        return count(Action.CONFLICT) + count(Action.HOLD) > 0;
    }

    void warnOfExpiringKeys() {
        if (expiring > 0) {
            warn(keys(expiring) + " got a TTL and will expire; --with-ttl undoes that too");
        }
    }

    void warn(String warning) {
        progress.erase();
        kv.err().println("kv: warning: " + warning);
    }

    long count(Action action) {
        return counts.getOrDefault(action, 0L);
    }

    long writes() {
        return count(Action.CREATE) + count(Action.RESTORE) + count(Action.DELETE);
    }

    /** Prints the summary as JSON. {@code undo} is null if nothing was written. */
    void printJson(long to, long until, String command, String undo, List<String> restoreOmitted) {
        Answers.printJson(kv.out(), json -> {
            json.writeNumberProperty("to", to);
            json.writeNumberProperty("until", until);
            json.writeBooleanProperty("preview", isPreview);
            for (Action action : Action.values()) {
                json.writeNumberProperty(action.countField, count(action));
            }
            json.writeArrayPropertyStart("keys");
            for (Answers.Fields example : examples) {
                json.writeStartObject();
                example.write(json);
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeStringProperty("command", command);
            json.writeStringProperty("undo", undo);
            json.writeArrayPropertyStart("restoreOmitted");
            for (String restore : restoreOmitted) {
                json.writeString(restore);
            }
            json.writeEndArray();
        });
    }

    void printText(long to, long until, boolean includesTtls, List<String> restoreOmitted) {
        printUnlessZero(unlisted, "and ", " more, which --each lists");
        kv.out()
                .println(String.format(
                        Locale.ROOT,
                        "%s %s from revision %d to %d: %,d created, %,d restored, %,d deleted",
                        isPreview ? "would revert" : "reverted",
                        keys(writes()),
                        until,
                        to,
                        count(Action.CREATE),
                        count(Action.RESTORE),
                        count(Action.DELETE)));
        printUnlessZero(count(Action.NONE), "already reverted: ", "");
        printUnlessZero(
                count(Action.SKIP),
                "skipped: ",
                " with a TTL"
                        + (includesTtls
                                ? ""
                                : "; --with-ttl re-creates deleted keys, and restores those that got or lost a TTL"));
        printUnlessZero(count(Action.REWRITE), "unchanged: ", " already had the same value, which is written again");
        printUnlessZero(
                count(Action.CONFLICT),
                "conflicts: ",
                " also changed by another write, and left alone; 'kv get KEY --at " + to + "' reads the old value");
        printUnlessZero(
                count(Action.HOLD),
                "held back: ",
                " whose transaction or batch cannot be undone as a whole; --per-key reverts such keys anyway,"
                        + " but that splits the transaction, and may undo only half of a transfer");
        printUnlessZero(
                count(Action.OMIT),
                "omitted: ",
                " created after --to and then deleted; to restore such keys (omit --yes for a preview):");
        restoreOmitted.forEach(command -> kv.out().println("  " + command));
        if (unlistedPeriods > 0) {
            kv.out().println("and " + unlistedPeriods + " more of these commands, which --each lists");
        }
    }

    private void printUnlessZero(long count, String before, String after) {
        if (count > 0) {
            kv.out().println(before + keys(count) + after);
        }
    }

    static String keys(long count) {
        return String.format(Locale.ROOT, count == 1 ? "%d key" : "%,d keys", count);
    }
}
