package io.tenure.api.redis.script;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.resp.CommandException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * A script that a client has sent.
 *
 * @param lock what it does if it is a well-known lock script; otherwise null
 * @param isReadOnly whether its first line is {@code #!lua flags=no-writes}
 */
public record Script(ByteString text, LockScript lock, boolean isReadOnly) {
    /** The size limit of a script. It is low because the network thread computes the digest. */
    public static final int BYTES_MAX = 256 << 10;

    private static final ByteString SHEBANG = ByteString.copyFromUtf8("#!");
    private static final int SHEBANG_BYTES_MAX = 256;

    /** The accepted script flags. Only no-writes has an effect. */
    private static final Set<String> FLAGS =
            Set.of("no-writes", "allow-oom", "allow-stale", "no-cluster", "allow-cross-slot-keys", "");

    /** Throws a {@link CommandException} if the text begins with an invalid {@code #!} line. */
    public static Script of(ByteString text) {
        return new Script(
                text,
                LockScript.of(text),
                text.startsWith(SHEBANG) && flags(text).contains("no-writes"));
    }

    private static List<String> flags(ByteString text) {
        String start =
                text.substring(0, Math.min(text.size(), SHEBANG_BYTES_MAX)).toStringUtf8();
        if (start.indexOf('\n') < 0) {
            throw new CommandException("ERR Invalid script shebang");
        }
        List<String> words =
                List.of(start.substring(0, start.indexOf('\n')).strip().split("\\s+"));
        if (!words.get(0).equals("#!lua")) {
            throw new CommandException("ERR Unexpected engine in script shebang: " + words.get(0));
        }
        List<String> flags = new ArrayList<>();
        for (String option : words.subList(1, words.size())) {
            if (!option.startsWith("flags=")) {
                throw new CommandException("ERR Unknown lua shebang option: " + option);
            }
            flags.addAll(List.of(option.substring("flags=".length()).split(",")));
        }
        for (String flag : flags) {
            if (!FLAGS.contains(flag)) {
                throw new CommandException("ERR Unexpected flag in script shebang: " + flag);
            }
        }
        return flags;
    }
}
