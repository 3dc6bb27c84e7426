package io.tenure.cli;

import io.tenure.client.KeyRange;
import java.io.IOException;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Which keys a command is about. */
final class RangeOptions {
    @Parameters(
            paramLabel = "PREFIX",
            arity = "0..1",
            description = "What the keys begin with, letter for letter (default: all keys).")
    private String prefix;

    @Option(names = "--start", paramLabel = "KEY", description = "Instead of a prefix: from this key on.")
    private String start;

    @Option(names = "--before", paramLabel = "KEY", description = "Instead of a prefix: up to, but without, this key.")
    private String before;

    @Option(names = "--key", paramLabel = "KEY", description = "Instead of a prefix: this key alone.")
    private String key;

    KeyRange range(Spelling spelling) throws IOException {
        boolean hasBound = start != null || before != null;
        if ((prefix != null && (hasBound || key != null)) || (hasBound && key != null)) {
            throw new IOException("PREFIX, --key, and --start with --before exclude each other");
        }
        if (prefix != null) {
            return KeyRange.prefix(spelling.bytes(prefix));
        }
        if (key != null) {
            return KeyRange.key(spelling.bytes(key));
        }
        byte[] first = spelling.bytes(start == null ? "" : start);
        return before == null ? KeyRange.from(first) : KeyRange.between(first, spelling.bytes(before));
    }
}
