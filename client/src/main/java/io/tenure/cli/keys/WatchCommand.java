package io.tenure.cli.keys;

import io.tenure.cli.common.Answers;
import io.tenure.cli.common.ExitCode;
import io.tenure.cli.common.Format;
import io.tenure.cli.common.TimeConverter;
import io.tenure.client.Changes;
import io.tenure.client.DeniedException;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.NotDoneException;
import io.tenure.client.TenureClient;
import io.tenure.client.Watch;
import io.tenure.client.WatchPosition;
import java.io.IOException;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kv watch}. */
@Command(
        name = "watch",
        description = {
            "Print changes to keys as they happen.",
            "Each line is SET, key and value, or DEL and key, separated by tabs and escaped as in scan. If the log no"
                    + " longer has the missed changes, kv prints RESYNC, all current keys, and SYNCED."
        },
        footerHeading = KeyCommand.EXAMPLES,
        footer = {"  kv watch user/", "  kv watch user/ --list -o json", "  kv watch --key ready --changes 1"})
public final class WatchCommand extends KeyCommand {
    @Mixin
    private RangeOptions keys;

    @Mixin
    private Spelling spelling;

    @Option(names = "--list", description = "Print the current keys first.")
    private boolean lists;

    @Option(
            names = "--from",
            paramLabel = "POSITION",
            description = "Resume after this position (the place field of -o json).")
    private String place;

    @Option(
            names = "--progress",
            description = "Print PROGRESS and the position at the start, and whenever only other keys have changed.")
    private boolean tellsProgress;

    @Option(names = "--changes", paramLabel = "N", description = "Exit after at least N changes have been printed.")
    private Long changesMin;

    @Option(
            names = "--for",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "Exit after about this time.")
    private Duration duration;

    @Override
    public Integer call() throws IOException {
        Watch watch = begin();
        long startNanos = System.nanoTime();
        TenureClient client = kv.client();
        long printed = 0;
        // A failure before the first response is not retried, because the position or the cluster is probably wrong.
        boolean wasAnswered = false;
        boolean isOver = false;
        boolean isCheckFailing = false;
        while (!isOver && kv.out().isWritable()) {
            try {
                WatchPosition before = watch.position();
                Changes changes = watch.next();
                if (!wasAnswered || changes.isResync() || !before.equals(changes.position())) {
                    print(changes);
                }
                kv.printWarningsOf(client);
                wasAnswered = true;
                isCheckFailing = false;
                printed += changes.entries().size();
                isOver = changes.isComplete()
                        && (hasLasted(startNanos) || (changesMin != null && printed >= changesMin));
            } catch (NotDoneException e) {
                if (!wasAnswered
                        || hasLasted(startNanos)
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                kv.printError("the watch will resume when a node responds; " + e.getMessage());
            } catch (DeniedException e) {
                if (!wasAnswered
                        || hasLasted(startNanos)
                        || !e.isCertificateFailure()
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                if (!isCheckFailing) {
                    kv.printError("the watch will resume when the certificates are valid; " + e.getMessage());
                }
                isCheckFailing = true;
            }
        }
        return ExitCode.DONE;
    }

    private boolean hasLasted(long startNanos) {
        return duration != null
                && Duration.ofNanos(System.nanoTime() - startNanos).compareTo(duration) >= 0;
    }

    private Watch begin() throws IOException {
        if (lists && place != null) {
            throw new IOException("--list cannot be combined with --from");
        }
        if (changesMin != null && changesMin < 1) {
            throw new IOException("--changes is " + changesMin + "; it must be at least 1");
        }
        if (kv.isInShell() && changesMin == null && duration == null) {
            throw new IOException("in the shell, watch requires --for TIME or --changes N");
        }
        KeyRange range = keys.range(spelling);
        if (place == null) {
            return lists
                    ? kv.client().watch(range, WatchPosition.START)
                    : kv.client().watch(range);
        }
        try {
            return kv.client().watch(range, WatchPosition.parse(place));
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private void print(Changes changes) {
        if (changes.startsOver()) {
            printMark("RESYNC", WatchPosition.START, false);
        }
        for (int i = 0; i < changes.entries().size(); i++) {
            // A watch cannot resume inside a listing, so the entries of a listing get the start position.
            print(changes.entries().get(i), changes.isResync() ? WatchPosition.START : changes.positionAfter(i));
        }
        if (changes.isResync() && changes.isComplete()) {
            printMark("SYNCED", changes.position(), false);
        } else if (tellsProgress && !changes.isResync() && changes.entries().isEmpty()) {
            printMark("PROGRESS", changes.position(), true);
        }
    }

    private void print(KeyEntry entry, WatchPosition after) {
        if (kv.format() == Format.JSON) {
            Answers.printJson(kv.out(), json -> {
                json.writeStringProperty("type", entry.isDeleted() ? "DELETE" : "SET");
                answers(spelling).write(json, entry, true);
                if (entry.isExpired()) {
                    json.writeBooleanProperty("expired", true);
                }
                json.writeStringProperty("place", after.toString());
            });
        } else if (entry.isDeleted()) {
            kv.out().println("DEL\t" + spelling.field(entry.keyBytes()));
        } else {
            kv.out().println("SET\t" + spelling.field(entry.keyBytes()) + '\t' + spelling.field(entry.valueBytes()));
        }
    }

    private void printMark(String type, WatchPosition at, boolean isPlaceInText) {
        if (kv.format() == Format.JSON) {
            Answers.printJson(kv.out(), json -> {
                json.writeStringProperty("type", type);
                json.writeStringProperty("place", at.toString());
            });
        } else {
            kv.out().println(isPlaceInText ? type + '\t' + at : type);
        }
    }
}
