package io.tenure.api.redis.command;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.command.Command.Keys;
import io.tenure.api.redis.command.Command.Kind;
import io.tenure.api.redis.command.Command.Rights;
import io.tenure.api.redis.resp.CommandException;
import io.tenure.api.redis.resp.Reply;
import io.tenure.api.redis.resp.Request;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.StepKind;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Emulates the well-known scripts that release and renew locks; no Lua is run. A script is recognized by the digest of
 * its text, ignoring spaces, case, semicolons and the kind of quotes. Each becomes one conditional step.
 */
final class Scripts {
    /** The prefix of a refused script. phpredis turns ERR into a result of false, which callers mistake for the script's result. */
    static final String REFUSED = "NOPERM ";

    private static final int SCRIPT_BYTES_MAX = 4096;
    private static final Pattern LAYOUT = Pattern.compile("--[^\\[\\n][^\\n]*|[\\s;]");
    private static final String UNKNOWN = REFUSED
            + "Tenure runs no Lua: it knows only the usual scripts that release or extend a lock. Use SET IFEQ, DELEX IFEQ, or WATCH and MULTI";

    /** What a script does if its key has the value of the first argument. */
    enum Script {
        DELETE(1),
        EXPIRE_IN_SECONDS(2),
        EXPIRE_IN_MILLIS(2),
        /** Only of a key that expires; the third argument is 0 if the time is added to what is left. */
        EXTEND(3);

        private final int arguments;

        Script(int arguments) {
            this.arguments = arguments;
        }
    }

    private final Map<String, Script> byPlainDigest = new HashMap<>();

    Scripts() {
        // Those of Lock in redis-py.
        byPlainDigest.put("3ad9a162dace07271ecd3d4fb06ce2c770f0a4f0", Script.DELETE);
        byPlainDigest.put("568f251ae144c32659f1faa8c727866b755df9e0", Script.EXTEND);
        byPlainDigest.put("7bac02815679914e98a2d3abfc299e10f958a8cd", Script.EXPIRE_IN_MILLIS);
        knowIfMine("'del', KEYS[1]", Script.DELETE);
        knowIfMine("'expire', KEYS[1], ARGV[2]", Script.EXPIRE_IN_SECONDS);
        knowIfMine("'pexpire', KEYS[1], ARGV[2]", Script.EXPIRE_IN_MILLIS);
    }

    private void knowIfMine(String call, Script script) {
        String ifMine = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call(" + call + ")";
        byPlainDigest.put(plainDigest(ifMine + " else return 0 end"), script);
        byPlainDigest.put(plainDigest(ifMine + " end return 0"), script);
    }

    private static String plainDigest(String text) {
        String plain = LAYOUT.matcher(text).replaceAll("").replace('"', '\'').toLowerCase(Locale.ROOT);
        return Sha1.of(plain.getBytes(StandardCharsets.UTF_8));
    }

    List<Command> all() {
        return List.of(
                new Command(
                        "eval",
                        -3,
                        Kind.WRITE,
                        Keys.OF_SCRIPT,
                        Rights.WRITE_KEYS,
                        (session, request) -> plan(session, find(session, load(session, request.array(1))), request)),
                new Command(
                        "evalsha",
                        -3,
                        Kind.WRITE,
                        Keys.OF_SCRIPT,
                        Rights.WRITE_KEYS,
                        (session, request) -> plan(session, find(session, request.word(1)), request)),
                Command.local("script", -2, Rights.IDENTITY, this::script));
    }

    private static Script find(Session session, String digest) {
        return session.state.scripts.get(session.login().owner(), digest);
    }

    /** Returns its digest. */
    private String load(Session session, byte[] text) {
        Script script = text.length > SCRIPT_BYTES_MAX
                ? null
                : byPlainDigest.get(plainDigest(new String(text, StandardCharsets.UTF_8)));
        if (script == null) {
            throw new CommandException(UNKNOWN);
        }
        String digest = Sha1.of(text);
        session.state.scripts.put(session.login().owner(), digest, script);
        return digest;
    }

    private Reply script(Session session, Request request) {
        return switch (request.word(1)) {
            case "load" -> {
                Command.requireCount(request, 3, 3);
                yield Reply.of(load(session, request.array(2)));
            }
            case "exists" -> {
                Command.requireCount(request, 3, Integer.MAX_VALUE);
                yield new Reply.Array(IntStream.range(2, request.count())
                        .mapToObj(place -> Reply.of(find(session, request.word(place)) != null))
                        .toList());
            }
            case "flush" -> {
                if (!request.endsWithFlushMode(2)) {
                    throw new CommandException("ERR SCRIPT FLUSH takes only the option SYNC or ASYNC");
                }
                session.state.scripts.flush(session.login().owner());
                yield Reply.OK;
            }
            default -> throw Command.unknownSubcommand(request);
        };
    }

    private static Plan plan(Session session, Script script, Request request) {
        if (script == null) {
            throw new CommandException("NOSCRIPT No matching script. Please use EVAL.");
        }
        if (request.integer(2) != 1 || request.count() < 4 + script.arguments) {
            throw new CommandException(REFUSED + "this script takes 1 key and " + script.arguments + " arguments");
        }
        ByteString key = session.state.database.storedKey(request.bytes(3));
        if (script == Script.DELETE) {
            return KeyCommands.deleteIfValue(key, request.bytes(4));
        }
        long millis = (script == Script.EXPIRE_IN_SECONDS ? Expiration.EX : Expiration.PX).millisFromNow(request, 5);
        KeyStep.Builder step = Steps.of(StepKind.EXPIRE, key)
                .addConditions(Steps.when(key).setValue(request.bytes(4)))
                .setMillisFromNow(millis);
        if (script == Script.EXTEND) {
            step.addConditions(Steps.when(key).setExpiresWithinMillis(Long.MAX_VALUE));
            if (request.word(6).equals("0")) {
                step.setMillisLater(request.integer(5));
            }
        }
        return Plan.of(step, results -> Reply.of(results.taken(0)));
    }
}
