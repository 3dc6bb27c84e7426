package io.tenure.cli.common;

import io.tenure.protocol.ShellWords;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Builds a command for the user to paste into a Unix shell or into {@code kv shell}. */
public final class PrintedCommand {
    /** The option that lets a command use several transactions for a change that does not fit one. */
    public static final String IN_PARTS = "--in-parts";

    private PrintedCommand() {}

    /**
     * Returns the arguments that select keys. They are in hex if a key cannot be pasted, or could be taken for an
     * option.
     *
     * @param keysByOption the empty option stands for the argument PREFIX
     */
    public static List<String> selection(Map<String, byte[]> keysByOption) {
        boolean isText = keysByOption.values().stream()
                .allMatch(key -> new String(key, StandardCharsets.UTF_8).matches("(?!-)[^\\p{C}\\uFFFD]*"));
        List<String> words = new ArrayList<>(isText ? List.of() : List.of("--hex"));
        keysByOption.forEach((option, key) -> {
            if (!option.isEmpty()) {
                words.add(option);
            }
            words.add(
                    isText
                            ? new String(key, StandardCharsets.UTF_8)
                            : HexFormat.of().formatHex(key));
        });
        return words;
    }

    /**
     * Returns a {@code kv revert} for the cluster of the running command. It also has the connection options that came
     * from the environment, because in another terminal the revisions could otherwise be applied to another cluster.
     * Credentials appear only as file names.
     *
     * @param options words that need no quotes
     */
    public static String revert(Invocation kv, List<String> selection, String options) {
        return "kv " + quoted(kv.connection.options()) + "revert " + quoted(selection) + options;
    }

    /** Returns the option that selects these sessions, after a space, or nothing if there are none. */
    public static String sessions(List<Long> ids) {
        return ids.isEmpty()
                ? ""
                : ids.stream().map(String::valueOf).collect(Collectors.joining(",", " --session ", ""));
    }

    private static String quoted(List<String> words) {
        return words.stream().map(word -> ShellWords.quoted(word) + " ").collect(Collectors.joining());
    }
}
