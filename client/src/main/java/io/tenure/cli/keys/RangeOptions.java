package io.tenure.cli.keys;

import io.tenure.cli.common.PrintedCommand;
import io.tenure.client.KeyRange;
import java.io.IOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options that select the keys of a command. */
public final class RangeOptions {
    @Parameters(
            index = "0",
            paramLabel = "PREFIX",
            arity = "0..1",
            description = "A literal prefix, without wildcards (default: all keys).")
    private String prefix;

    @Option(names = "--start", paramLabel = "KEY", description = "Start of a key range, inclusive.")
    private String start;

    @Option(names = "--before", paramLabel = "KEY", description = "End of a key range, exclusive.")
    private String before;

    @Option(names = "--key", paramLabel = "KEY", description = "Select only this key.")
    private String key;

    /** Returns the prefix argument, or null if none was given. */
    public String prefix() {
        return prefix;
    }

    public boolean isSingleKey() {
        return key != null;
    }

    /** Returns the arguments that select the same keys in a printed command. */
    public List<String> words(Spelling spelling) throws IOException {
        List<String> options = List.of("", "--key", "--start", "--before");
        List<String> values = Arrays.asList(prefix, key, start, before);
        Map<String, byte[]> given = new LinkedHashMap<>();
        for (int i = 0; i < options.size(); i++) {
            if (values.get(i) != null) {
                given.put(options.get(i), spelling.bytes(values.get(i)));
            }
        }
        return PrintedCommand.selection(given);
    }

    public KeyRange range(Spelling spelling) throws IOException {
        boolean hasBound = start != null || before != null;
        if ((prefix != null && (hasBound || key != null)) || (hasBound && key != null)) {
            throw new IOException("select keys in only one way: by PREFIX, by --key, or by --start and --before");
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
