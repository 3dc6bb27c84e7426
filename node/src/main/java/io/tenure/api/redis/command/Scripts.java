package io.tenure.api.redis.command;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.command.Command.Keys;
import io.tenure.api.redis.command.Command.Kind;
import io.tenure.api.redis.command.Command.Rights;
import io.tenure.api.redis.resp.CommandException;
import io.tenure.api.redis.resp.Reply;
import io.tenure.api.redis.resp.Request;
import io.tenure.api.redis.script.LockScript;
import io.tenure.api.redis.script.Script;
import io.tenure.api.redis.script.ScriptEngine;
import io.tenure.api.redis.script.ScriptRunners;
import io.tenure.api.redis.script.Sha1;
import io.tenure.protocol.Limits;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.ScriptCall;
import io.tenure.protocol.proto.StepKind;
import io.tenure.security.Needs;
import io.tenure.security.Privilege;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/**
 * Implements EVAL, EVALSHA, their read-only forms, and SCRIPT. A well-known lock script becomes one step, and any other
 * runs in Lua.
 */
final class Scripts {
    /**
     * The error code for a refused script. phpredis turns ERR into a result of false, which callers mistake for the
     * script's result.
     */
    static final String REFUSED = "NOPERM ";

    private static final String TURNED_OFF = REFUSED
            + "Lua scripts are turned off on this node (redis.scripts). Only the usual scripts that release or extend a lock work";

    private Scripts() {}

    static List<Command> all() {
        return List.of(
                evaluating("eval", Kind.WRITE, (session, text) -> load(session, text, false)),
                evaluating("eval_ro", Kind.READ, (session, text) -> load(session, text, false)),
                evaluating("evalsha", Kind.WRITE, Scripts::find),
                evaluating("evalsha_ro", Kind.READ, Scripts::find),
                new Command("script", -2, Kind.LOCAL, Keys.NONE, Rights.IDENTITY, Scripts::script));
    }

    private record Loaded(String digest, Script script) {}

    /**
     * As in Redis, a script needs the rights on the keys that it declares. Each command that it calls is checked, too.
     */
    private static Command evaluating(String name, Kind kind, BiFunction<Session, ByteString, Loaded> lookUp) {
        return new Command(
                name,
                -3,
                kind,
                Keys.OF_SCRIPT,
                kind == Kind.READ ? Rights.READ_KEYS : Rights.WRITE_KEYS,
                (session, request) -> {
                    int keys = keyCount(request);
                    Loaded loaded = lookUp.apply(session, request.bytes(1));
                    LockScript lock = loaded.script.lock();
                    if (lock != null && kind == Kind.WRITE && keys == 1 && request.count() >= 4 + lock.arguments()) {
                        return planLock(session, lock, request);
                    }
                    List<ByteString> words = request.from(3);
                    return inLua(
                            session,
                            loaded,
                            ScriptCall.newBuilder()
                                    .addAllKeys(words.subList(0, keys))
                                    .addAllArguments(words.subList(keys, words.size()))
                                    .setReadOnly(kind == Kind.READ || loaded.script.isReadOnly()));
                });
    }

    private static int keyCount(Request request) {
        long keys = request.integer(2);
        if (keys < 0) {
            throw new CommandException("ERR Number of keys can't be negative");
        }
        if (keys > request.count() - 3) {
            throw new CommandException("ERR Number of keys can't be greater than number of args");
        }
        return (int) keys;
    }

    private static Script cached(Session session, String digest) {
        return session.state.scripts.get(session.login().owner(), digest);
    }

    private static Loaded find(Session session, ByteString name) {
        String digest = name.size() == Sha1.DIGITS ? name.toStringUtf8().toLowerCase(Locale.ROOT) : "";
        Script script = cached(session, digest);
        if (script == null) {
            throw new CommandException("NOSCRIPT No matching script. Please use EVAL.");
        }
        return new Loaded(digest, script);
    }

    private static Loaded load(Session session, ByteString text, boolean isScriptLoad) {
        String tooLong = Limits.tooLong("script", text.size(), Script.BYTES_MAX);
        if (tooLong != null) {
            throw new CommandException(REFUSED + tooLong);
        }
        String digest = Sha1.of(text.toByteArray());
        Script script = cached(session, digest);
        if (script == null || isScriptLoad) {
            script = Script.of(text);
            // Cache the script only if the caller may run it, or any user could evict the scripts of others.
            if (script.lock() != null
                    || (session.port().scriptRunners() != null
                            && session.login().may(Needs.of(Privilege.SCRIPTS)))) {
                session.state.scripts.put(session.login().owner(), digest, script, isScriptLoad);
            }
        }
        return new Loaded(digest, script);
    }

    private static Task inLua(Session session, Loaded loaded, ScriptCall.Builder call) {
        if (session.port().scriptRunners() == null) {
            throw new CommandException(TURNED_OFF);
        }
        call.setDatabase(session.state.database.number()).setKeyPrefix(session.state.database.prefix());
        boolean onlyLoads = call.getCompileOnly();
        return new ScriptJob(session, call.setText(loaded.script.text()).build(), reply -> {
            if (reply instanceof Reply.Failure failure) {
                if (onlyLoads || failure.text().startsWith(ScriptEngine.COMPILE_ERROR)) {
                    session.state.scripts.remove(session.login().owner(), loaded.digest);
                }
                return reply;
            }
            return onlyLoads ? Reply.of(loaded.digest) : reply;
        });
    }

    private static Task script(Session session, Request request) {
        return switch (request.word(1)) {
            case "load" -> {
                Command.requireCount(request, 3, 3);
                Loaded loaded = load(session, request.bytes(2), true);
                yield loaded.script.lock() == null
                        ? inLua(session, loaded, ScriptCall.newBuilder().setCompileOnly(true))
                        : Plan.of(Reply.of(loaded.digest));
            }
            case "exists" -> {
                Command.requireCount(request, 3, Integer.MAX_VALUE);
                yield Plan.of(new Reply.Array(IntStream.range(2, request.count())
                        .mapToObj(place -> Reply.of(cached(session, request.word(place)) != null))
                        .toList()));
            }
            case "flush" -> {
                if (!request.endsWithFlushMode(2)) {
                    throw new CommandException("ERR SCRIPT FLUSH takes only the option SYNC or ASYNC");
                }
                session.state.scripts.flush(session.login().owner());
                yield Plan.of(Reply.OK);
            }
            case "kill" -> {
                Command.requireCount(request, 2, 2);
                yield Task.inTurn(() -> kill(session));
            }
            default -> throw Command.unknownSubcommand(request);
        };
    }

    private static Reply kill(Session session) {
        ScriptRunners runners = session.port().scriptRunners();
        return runners != null && runners.kill(session.login().owner())
                ? Reply.OK
                : new Reply.Failure("NOTBUSY No scripts in execution right now.");
    }

    private static Plan planLock(Session session, LockScript script, Request request) {
        ByteString key = session.state.database.storedKey(request.bytes(3));
        if (script == LockScript.DELETE) {
            return KeyCommands.deleteIfValue(key, request.bytes(4));
        }
        long millis =
                (script == LockScript.EXPIRE_IN_SECONDS ? Expiration.EX : Expiration.PX).millisFromNow(request, 5);
        KeyStep.Builder step = Steps.of(StepKind.EXPIRE, key)
                .addConditions(Steps.when(key).setValue(request.bytes(4)))
                .setMillisFromNow(millis);
        if (script == LockScript.EXTEND) {
            step.addConditions(Steps.when(key).setExpiresWithinMillis(Long.MAX_VALUE));
            if (request.word(6).equals("0")) {
                step.setMillisLater(request.integer(5));
            }
        }
        return Plan.of(step, results -> Reply.of(results.taken(0)));
    }
}
