package io.tenure.cli;

import io.tenure.client.Changes;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.NotDoneException;
import io.tenure.client.Watch;
import io.tenure.client.WatchPosition;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code kv watch}. */
@Command(
        name = "watch",
        description =
                "Prints changes as they happen, a line for each: SET, key and value, or DEL and key, with tabs between.",
        footer =
                "%nIf no log reaches back far enough, it prints RESYNC, all keys that there are, and SYNCED. Escapes are as with scan.")
final class WatchCommand implements Callable<Integer> {
    @ParentCommand
    private Kv kv;

    @Mixin
    private RangeOptions keys;

    @Mixin
    private Spelling spelling;

    @Option(names = "--list", description = "Begin with the keys that there are.")
    private boolean lists;

    @Option(
            names = "--after",
            paramLabel = "POSITION",
            description = "Go on from where watch or scan has told with -o json.")
    private String after;

    @Option(names = "--changes", paramLabel = "N", description = "End once so many were printed, or more.")
    private Long changesMin;

    @Option(names = "--for", paramLabel = "TIME", converter = Kv.Time.class, description = "End after about that time.")
    private Duration duration;

    @Override
    public Integer call() throws IOException {
        Watch watch = begin();
        long startNanos = System.nanoTime();
        long printed = 0;
        // A position or a cluster that is wrong from the start is not waited for.
        boolean wasAnswered = false;
        boolean isOver = false;
        while (!isOver && kv.out().failure().isEmpty()) {
            try {
                WatchPosition before = watch.position();
                Changes changes = watch.next();
                if (!wasAnswered || changes.isResync() || !before.equals(changes.position())) {
                    print(changes);
                }
                wasAnswered = true;
                printed += changes.entries().size();
                isOver = changes.isComplete()
                        && (hasLasted(startNanos) || (changesMin != null && printed >= changesMin));
            } catch (NotDoneException e) {
                if (!wasAnswered
                        || hasLasted(startNanos)
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                kv.err().println("kv: the watch goes on once a node answers; " + e.getMessage());
            }
        }
        return Kv.DONE;
    }

    private boolean hasLasted(long startNanos) {
        return duration != null
                && Duration.ofNanos(System.nanoTime() - startNanos).compareTo(duration) >= 0;
    }

    private Watch begin() throws IOException {
        if (lists && after != null) {
            throw new IOException("--list and --after exclude each other");
        }
        if (changesMin != null && changesMin < 1) {
            throw new IOException("--changes is " + changesMin + "; it must be at least 1");
        }
        if (kv.isInShell() && changesMin == null && duration == null) {
            throw new IOException("in the shell a watch needs an end: --for TIME or --changes N");
        }
        KeyRange range = keys.range(spelling);
        if (after == null) {
            return lists
                    ? kv.client().watch(range, WatchPosition.START)
                    : kv.client().watch(range);
        }
        try {
            return kv.client().watch(range, WatchPosition.parse(after));
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private void print(Changes changes) {
        if (kv.format() == Kv.Format.JSON) {
            Answers.printJson(kv.out(), json -> {
                json.writeArrayFieldStart("changes");
                for (KeyEntry entry : changes.entries()) {
                    spelling.write(json, entry, true);
                }
                json.writeEndArray();
                json.writeBooleanField("resync", changes.isResync());
                json.writeBooleanField("startsOver", changes.startsOver());
                json.writeBooleanField("complete", changes.isComplete());
                json.writeStringField("position", changes.position().toString());
            });
            return;
        }
        if (changes.startsOver()) {
            kv.out().println("RESYNC");
        }
        for (KeyEntry entry : changes.entries()) {
            String key = spelling.field(entry.keyBytes());
            kv.out()
                    .println(
                            entry.isDeleted()
                                    ? "DEL\t" + key
                                    : "SET\t" + key + '\t' + spelling.field(entry.valueBytes()));
        }
        if (changes.isResync() && changes.isComplete()) {
            kv.out().println("SYNCED");
        }
    }
}
