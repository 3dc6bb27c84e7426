package io.tenure.api.redis.script;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * What a well-known lock script does if its key has the value of the first argument. These scripts need no Lua, because
 * each is one conditional step. They are recognized by the digest of their text, ignoring spaces, case, comments,
 * semicolons and the kind of quotes.
 */
public enum LockScript {
    DELETE(1),
    EXPIRE_IN_SECONDS(2),
    EXPIRE_IN_MILLIS(2),
    /** Extends the TTL of a key that has one. A third argument of 0 adds the time to the remaining TTL. */
    EXTEND(3);

    private static final int TEXT_BYTES_MAX = 4096;
    private static final Pattern LAYOUT = Pattern.compile("--[^\\[\\n][^\\n]*|[\\s;]");
    private static final Map<String, LockScript> BY_PLAIN_DIGEST = known();

    private final int arguments;

    LockScript(int arguments) {
        this.arguments = arguments;
    }

    /** Returns how many arguments the script needs after its single key. */
    public int arguments() {
        return arguments;
    }

    /** Returns null if the text is not a known lock script. */
    static LockScript of(ByteString text) {
        return text.size() > TEXT_BYTES_MAX ? null : BY_PLAIN_DIGEST.get(plainDigest(text.toStringUtf8()));
    }

    private static Map<String, LockScript> known() {
        Map<String, LockScript> known = new HashMap<>();
        // The scripts of redis-py's Lock class.
        known.put("3ad9a162dace07271ecd3d4fb06ce2c770f0a4f0", DELETE);
        known.put("568f251ae144c32659f1faa8c727866b755df9e0", EXTEND);
        known.put("7bac02815679914e98a2d3abfc299e10f958a8cd", EXPIRE_IN_MILLIS);
        Map.of(
                        "'del', KEYS[1]",
                        DELETE,
                        "'expire', KEYS[1], ARGV[2]",
                        EXPIRE_IN_SECONDS,
                        "'pexpire', KEYS[1], ARGV[2]",
                        EXPIRE_IN_MILLIS)
                .forEach((call, script) -> {
                    String ifMine = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call(" + call + ")";
                    known.put(plainDigest(ifMine + " else return 0 end"), script);
                    known.put(plainDigest(ifMine + " end return 0"), script);
                });
        return Map.copyOf(known);
    }

    private static String plainDigest(String text) {
        String plain = LAYOUT.matcher(text).replaceAll("").replace('"', '\'').toLowerCase(Locale.ROOT);
        return Sha1.of(plain.getBytes(StandardCharsets.UTF_8));
    }
}
