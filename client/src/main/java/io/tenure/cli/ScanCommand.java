package io.tenure.cli;

import io.tenure.client.KeyEntry;
import io.tenure.client.Page;
import io.tenure.client.ReadMode;
import io.tenure.client.Scan;
import io.tenure.protocol.Limits;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** {@code kv scan}. */
@Command(
        name = "scan",
        description = "Prints keys in order, a line for each: key, tab, value.",
        footer =
                "%nTabs, line ends, backslashes and what is no text are printed as \\t, \\n, \\\\ and \\xHH. JSON has an object for each key.")
final class ScanCommand implements Callable<Integer> {
    @ParentCommand
    private Kv kv;

    @Mixin
    private RangeOptions keys;

    @Mixin
    private Spelling spelling;

    @Option(names = "--limit", paramLabel = "N", description = "No more than so many (default: all).")
    private Long limit;

    @Option(names = "--reverse", description = "The last key first.")
    private boolean isReverse;

    @Option(names = "--keys-only", description = "Without values.")
    private boolean isKeysOnly;

    @Option(names = "--count", description = "Print only how many there are.")
    private boolean isCount;

    @Option(names = "--read", paramLabel = "lease|quorum|follower|session", description = "Who answers, as with get.")
    private ReadMode mode;

    @Option(names = "--max-staleness", paramLabel = "TIME", converter = Kv.Time.class, description = "As with get.")
    private Duration maxStaleness;

    @Override
    public Integer call() throws IOException {
        if (limit != null && limit < 1) {
            throw new IOException("--limit is " + limit + "; it must be at least 1");
        }
        if (isCount && (limit != null || isReverse || isKeysOnly)) {
            throw new IOException(
                    "--count counts all keys of the range; it cannot be combined with --limit, --reverse or --keys-only");
        }
        Scan scan = Scan.of(keys.range(spelling)).withReadOptions(kv.readOptions(mode, maxStaleness));
        if (isCount) {
            kv.printNumber("count", kv.client().scan(scan.withLimit(0)).count());
            return Kv.DONE;
        }
        scan = isReverse ? scan.reversed() : scan;
        Optional<Scan> next = Optional.of(isKeysOnly ? scan.keysOnly() : scan);
        long left = limit == null ? Long.MAX_VALUE : limit;
        while (left > 0 && next.isPresent() && kv.out().failure().isEmpty()) {
            Page page = kv.client().scan(next.get().withLimit((int) Math.min(left, Limits.KEYS_A_REQUEST_MAX)));
            page.entries().forEach(this::print);
            left -= page.entries().size();
            next = page.next();
        }
        return Kv.DONE;
    }

    private void print(KeyEntry entry) {
        if (kv.format() == Kv.Format.JSON) {
            Answers.printJson(kv.out(), json -> spelling.write(json, entry, !isKeysOnly));
        } else {
            kv.out()
                    .print(spelling.field(entry.keyBytes())
                            + (isKeysOnly ? "" : '\t' + spelling.field(entry.valueBytes()))
                            + System.lineSeparator());
        }
    }
}
