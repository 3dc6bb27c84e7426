package io.tenure.cli.history;

import io.tenure.cli.common.Answers;
import io.tenure.cli.common.Format;
import io.tenure.cli.common.Invocation;
import io.tenure.cli.keys.KeyAnswers;
import io.tenure.cli.keys.Spelling;
import io.tenure.cli.terminal.Progress;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Counts and prints what a revert does with each key. */
final class RevertReport {
    private static final int LISTED_MAX = 10;

    /** What happens to a key that differs between the two states. */
    enum Action {
        CREATE("created"),
        RESTORE("restored"),
        DELETE("deleted"),
        NONE("alreadyReverted"),
        SKIP("skippedTtl"),
        CONFLICT("conflicts");

        private final String countField;

        Action(String countField) {
            this.countField = countField;
        }

        static Action of(SavedKey write) {
            return write.value() == null ? DELETE : write.revision() == 0 ? CREATE : RESTORE;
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

    /** For the JSON summary. */
    private final List<Answers.Fields> examples = new ArrayList<>();

    private long unlisted;

    RevertReport(Invocation kv, Spelling spelling, boolean isPreview, boolean listsEach, Progress progress) {
        this.kv = kv;
        this.spelling = spelling;
        this.isPreview = isPreview;
        this.listsEach = listsEach;
        this.progress = progress;
    }

    void add(Action action, SavedKey wanted) {
        long count = counts.merge(action, 1L, Long::sum);
        boolean isLeftAlone = action == Action.SKIP || action == Action.CONFLICT;
        if (action == Action.NONE || !(listsEach || isPreview || isLeftAlone)) {
            return;
        }
        if (count > LISTED_MAX && !listsEach) {
            unlisted++;
            return;
        }
        progress.erase();
        byte[] key = wanted.key();
        Answers.Fields fields = json -> {
            json.writeStringField("action", action.label());
            KeyAnswers.writeTextOrBase64(json, spelling, "key", key);
        };
        if (kv.format() == Format.TEXT) {
            String value = isLeftAlone || wanted.value() == null
                    ? ""
                    : " = " + spelling.preview(wanted.value(), wanted.value().length);
            kv.out().println(String.format("%-9s %s%s", action.label(), spelling.field(key), value));
        } else if (listsEach) {
            Answers.printJson(kv.out(), fields);
        } else {
            examples.add(fields);
        }
    }

    long count(Action action) {
        return counts.getOrDefault(action, 0L);
    }

    long writes() {
        return count(Action.CREATE) + count(Action.RESTORE) + count(Action.DELETE);
    }

    void printJson(long to, long until, String command) {
        Answers.printJson(kv.out(), json -> {
            json.writeNumberField("to", to);
            json.writeNumberField("until", until);
            json.writeBooleanField("preview", isPreview);
            for (Action action : Action.values()) {
                json.writeNumberField(action.countField, count(action));
            }
            json.writeArrayFieldStart("keys");
            for (Answers.Fields example : examples) {
                json.writeStartObject();
                example.write(json);
                json.writeEndObject();
            }
            json.writeEndArray();
            json.writeStringField("command", command);
        });
    }

    void printText(long to, long until, boolean recreatesTtls) {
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
                " with a TTL" + (recreatesTtls ? "" : "; --with-ttl re-creates deleted ones"));
        printUnlessZero(count(Action.CONFLICT), "conflicts: ", " changed after revision " + until + ", and left alone");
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
