package io.tenure.cli.history;

import com.fasterxml.jackson.core.JsonGenerator;
import io.tenure.cli.common.Answers;
import io.tenure.cli.common.ExitCode;
import io.tenure.cli.common.Format;
import io.tenure.cli.common.PrintedCommand;
import io.tenure.cli.common.Subcommand;
import io.tenure.cli.common.WhenConverter;
import io.tenure.cli.keys.KeyAnswers;
import io.tenure.cli.keys.RangeOptions;
import io.tenure.cli.keys.Spelling;
import io.tenure.cli.terminal.Progress;
import io.tenure.client.HistoryUnavailableException;
import io.tenure.client.KeyChange;
import io.tenure.client.KeyHistory;
import io.tenure.client.KeyRange;
import io.tenure.protocol.When;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kv history}. */
@Command(
        name = "history",
        description = {
            "List what has changed and when, newest first.",
            "A bulk change, such as FLUSHDB or an import, is one row. BEFORE is the revision just before a change, and"
                    + " REVISION is the one at its end: pass them to 'kv revert' as --to and --until. With -o json, each"
                    + " line is one change of one key, with its complete value."
        },
        footerHeading = Subcommand.EXAMPLES,
        footer = {"  kv history app/", "  kv history app/ --deleted", "  kv history --key app/limit --until 1h"})
public final class HistoryCommand extends Subcommand {
    private static final int REVISION_CHARS_MIN = 10;

    @Mixin
    private RangeOptions keys;

    @Mixin
    private Spelling spelling;

    @Option(names = "--limit", paramLabel = "N", description = "Print at most N rows (default: 20).")
    private long limit = 20;

    @Option(
            names = "--until",
            paramLabel = "WHEN",
            converter = WhenConverter.class,
            description = "Leave out later changes: " + When.FORMS + ".")
    private When until = new When.Now();

    @Option(names = "--deleted", description = "List only deletions by clients.")
    private boolean isDeletedOnly;

    @Option(names = "--each", description = "List each key of a bulk change.")
    private boolean listsEach;

    private long rows;
    private String rowFormat;

    /** The newest deletion that was listed, and the newest bulk deletion if that is another. Either may be the mistake. */
    private final List<ChangeGroup> suspects = new ArrayList<>();

    @Override
    public Integer call() throws IOException {
        if (limit < 1) {
            throw new IOException("--limit is " + limit + "; it must be at least 1");
        }
        KeyRange range = keys.range(spelling);
        long revision = WhenConverter.resolve(kv.client(), until, range).revision();
        KeyHistory history = kv.client().history(range).after(0).until(revision);
        boolean isText = kv.format() == Format.TEXT;
        if (isText || isDeletedOnly) {
            history = history.withValueBytesMax(isDeletedOnly ? 0 : Spelling.PREVIEW_BYTES + 1);
        }
        Iterator<KeyChange> changes = history.stream().iterator();
        Optional<String> end = list(changes, isText && !listsEach && !keys.isSingleKey());
        if (rows == 0) {
            kv.err()
                    .println("kv: no " + (isDeletedOnly ? "deletion" : "change") + " was found up to revision "
                            + revision);
        }
        end.ifPresent(note -> kv.err().println("kv: " + note));
        if (!listsEach) {
            for (ChangeGroup suspect : suspects) {
                printUndo(suspect);
            }
        }
        return ExitCode.DONE;
    }

    private void printUndo(ChangeGroup deletion) throws IOException {
        long last = deletion.newest.revision();
        String options = "--to " + (deletion.oldest.revision() - 1) + " --until " + last;
        String name = deletion.isBulk() && suspects.size() > 1 ? "earlier bulk deletion" : "deletion";
        kv.err().println("kv: to preview undoing the " + name + " at revision " + last + ", run:");
        kv.err().println("  " + PrintedCommand.revert(kv, keys.words(spelling), options));
    }

    /** Returns why the list ends, unless it has reached the cluster's first write. */
    private Optional<String> list(Iterator<KeyChange> changes, boolean isGrouped) {
        Progress progress = Progress.onStandardError(kv.err());
        ChangeGroups groups = new ChangeGroups(limit, row -> {
            progress.erase();
            print(row);
        });
        try (progress) {
            for (long seen = 1;
                    !groups.isFull() && (seen % 1000 != 0 || kv.out().isWritable()) && changes.hasNext();
                    seen++) {
                KeyChange change = changes.next();
                groups.add(change, !isDeletedOnly || change.kind() == KeyChange.Kind.DELETED);
                if (!isGrouped) {
                    groups.flush();
                }
                progress.show("searched the changes of", seen, Progress.TOTAL_UNKNOWN);
            }
            groups.flush();
        } catch (HistoryUnavailableException e) {
            groups.flush();
            return Optional.of(e.getMessage()
                    + (isGrouped && rows > 0 ? "; a bulk change may have begun earlier than shown" : ""));
        }
        return groups.isFull() && kv.format() == Format.TEXT
                ? Optional.of("for older changes, raise --limit or use --until")
                : Optional.empty();
    }

    private void print(ChangeGroup row) {
        rows++;
        if (kv.format() == Format.JSON) {
            Answers.printJson(kv.out(), json -> write(json, row.newest));
            return;
        }
        if (rows == 1) {
            rowFormat = rowFormat(row.newest.revision());
            kv.out().println(String.format(rowFormat, "TIME", "BEFORE", "REVISION", "CHANGE", "KEY"));
        }
        String time = row.oldest
                .time()
                .map(instant -> instant.truncatedTo(ChronoUnit.SECONDS).toString())
                .orElse("-");
        kv.out()
                .println(String.format(
                        rowFormat,
                        time,
                        row.oldest.revision() - 1,
                        row.newest.revision(),
                        nameOf(row.kind()),
                        describe(row)));
        kv.out().flush();
        if (row.kind() == KeyChange.Kind.DELETED
                && (suspects.isEmpty() || (row.isBulk() && suspects.stream().noneMatch(ChangeGroup::isBulk)))) {
            suspects.add(row);
        }
    }

    /** Rows are printed while the search continues, so the first one sets the widths. A restored cluster has very long revisions. */
    private static String rowFormat(long newestRevision) {
        String revision = "%-"
                + Math.max(REVISION_CHARS_MIN, Long.toString(newestRevision).length()) + "s";
        return String.join("  ", "%-20s", revision, revision, "%-7s", "%s");
    }

    private String describe(ChangeGroup row) {
        String key = spelling.field(row.lowestKey);
        if (row.isBulk()) {
            return String.format(Locale.ROOT, "%,d keys from %s to %s", row.count, key, spelling.field(row.highestKey));
        }
        KeyChange change = row.newest;
        return switch (change.kind()) {
            case SET ->
                key + " = " + spelling.preview(change.valueBytes(), change.valueLength())
                        + (change.hasTimeToLive() ? " (with a TTL)" : "");
            case TTL_CHANGED -> key + (change.hasTimeToLive() ? " (new TTL)" : " (TTL removed)");
            case DELETED, EXPIRED -> key;
        };
    }

    private void write(JsonGenerator json, KeyChange change) throws IOException {
        json.writeNumberField("revision", change.revision());
        json.writeStringField("time", change.time().map(Instant::toString).orElse(null));
        json.writeStringField("change", nameOf(change.kind()));
        KeyAnswers.writeTextOrBase64(json, spelling, "key", change.keyBytes());
        if (change.kind() == KeyChange.Kind.SET) {
            KeyAnswers.writeTextOrBase64(json, spelling, "value", change.valueBytes());
        }
        json.writeBooleanField("hasTtl", change.hasTimeToLive());
    }

    private static String nameOf(KeyChange.Kind kind) {
        return kind == KeyChange.Kind.TTL_CHANGED ? "ttl" : kind.name().toLowerCase(Locale.ROOT);
    }
}
