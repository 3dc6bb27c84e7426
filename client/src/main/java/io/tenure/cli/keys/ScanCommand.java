package io.tenure.cli.keys;

import io.tenure.cli.common.Answers;
import io.tenure.cli.common.AtOption;
import io.tenure.cli.common.ExitCode;
import io.tenure.cli.common.Format;
import io.tenure.cli.common.TimeConverter;
import io.tenure.cli.terminal.Progress;
import io.tenure.client.KeyEntry;
import io.tenure.client.KeyRange;
import io.tenure.client.Page;
import io.tenure.client.ReadMode;
import io.tenure.client.Scan;
import io.tenure.protocol.Limits;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code kv scan}. */
@Command(
        name = "scan",
        description = {
            "Print the keys of a prefix or range in order.",
            "All keys are from one revision.",
            "Each line has a key, a tab and the value. Tabs, newlines, backslashes and bytes that are not text are"
                    + " escaped as \\t, \\n, \\\\ and \\xHH. With -o json, each line is one object."
        },
        footerHeading = KeyCommand.EXAMPLES,
        footer = {
            "  kv scan user/",
            "  kv scan user/ --count",
            "  kv scan user/ --at 1h",
            "  kv scan --start a --before n --reverse --limit 10"
        })
public final class ScanCommand extends KeyCommand {
    @Mixin
    private RangeOptions keys;

    @Mixin
    private Spelling spelling;

    @Mixin
    private AtOption at;

    @Option(names = "--limit", paramLabel = "N", description = "Print at most N keys (default: all).")
    private Long limit;

    @Option(names = "--reverse", description = "Print the keys in descending order.")
    private boolean isReverse;

    @Option(names = "--keys-only", description = "Omit the values.")
    private boolean isKeysOnly;

    @Option(names = "--count", description = "Print only the number of keys.")
    private boolean isCount;

    @Option(names = "--read", paramLabel = READ_MODES, description = "Read mode; see 'kv help get'.")
    private ReadMode mode;

    @Option(
            names = "--max-staleness",
            paramLabel = "TIME",
            converter = TimeConverter.class,
            description = "Read from the nearest node if its data is at most this old, such as 2s.")
    private Duration maxStaleness;

    private boolean hasFound;

    @Override
    public Integer call() throws IOException {
        if (limit != null && limit < 1) {
            throw new IOException("--limit is " + limit + "; it must be at least 1");
        }
        if (isCount && limit != null) {
            throw new IOException("--count counts all keys of the range; it cannot be combined with --limit");
        }
        refuseReadModeWith(at, mode, maxStaleness);
        if (at.isGiven()) {
            scanPast(keys.range(spelling));
        } else {
            scanPresent(keys.range(spelling));
        }
        if (!hasFound && kv.out().isWritable()) {
            explainNoMatch(keys.prefix());
        }
        return ExitCode.DONE;
    }

    private void scanPresent(KeyRange range) {
        Scan scan = Scan.of(range).withReadOptions(readOptions(mode, maxStaleness));
        if (isCount) {
            printCount(kv.client().scan(scan.withLimit(0)).count());
            return;
        }
        scan = isReverse ? scan.reversed() : scan;
        long left = limit == null ? Long.MAX_VALUE : limit;
        Iterator<Page> pages = kv.client()
                .pages((isKeysOnly ? scan.keysOnly() : scan).withLimit((int) Math.min(left, Limits.KEYS_A_REQUEST_MAX)))
                .iterator();
        while (left > 0 && kv.out().isWritable() && pages.hasNext()) {
            List<KeyEntry> entries = pages.next().entries();
            entries.stream().limit(left).forEach(this::print);
            left -= entries.size();
        }
    }

    private void scanPast(KeyRange range) {
        long keysMax = limit == null ? Long.MAX_VALUE : limit;
        Scan scan = Scan.of(range).withLimit((int) Math.min(keysMax, Limits.KEYS_A_REQUEST_MAX));
        scan = isReverse ? scan.reversed() : scan;
        try (Progress progress = Progress.onStandardError(kv.err())) {
            Stream<KeyEntry> entries = at.resolve(kv.client(), range, kv.err(), progress)
                    .pages(isKeysOnly || isCount ? scan.keysOnly() : scan)
                    .takeWhile(page -> kv.out().isWritable())
                    .flatMap(page -> {
                        progress.erase();
                        return page.entries().stream();
                    });
            if (isCount) {
                printCount(entries.count());
            } else {
                entries.limit(keysMax).forEach(this::print);
            }
        }
    }

    private void printCount(long count) {
        hasFound = count > 0;
        Answers.printNumber(kv.out(), kv.format(), "count", count);
    }

    private void print(KeyEntry entry) {
        hasFound = true;
        if (kv.format() == Format.JSON) {
            Answers.printJson(kv.out(), json -> answers(spelling).write(json, entry, !isKeysOnly));
        } else {
            kv.out()
                    .print(spelling.field(entry.keyBytes())
                            + (isKeysOnly ? "" : '\t' + spelling.field(entry.valueBytes()))
                            + System.lineSeparator());
        }
    }
}
