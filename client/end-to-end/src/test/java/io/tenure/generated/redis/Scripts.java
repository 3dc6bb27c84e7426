package io.tenure.generated.redis;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.generated.Cluster;
import io.tenure.generated.Run;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.reference.Sizes;
import io.tenure.reference.Store;
import io.tenure.reference.TransactionEvaluation;
import io.tenure.reference.ports.Patterns;
import io.tenure.reference.ports.RedisCommands;
import io.tenure.reference.ports.RedisMeaning;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Lua scripts that call generated commands, and return all their replies. */
final class Scripts {
    private static final int READ_KEYS_MAX = 4;

    /** A command has at most this many words after the script and the number of its keys. */
    private static final int ARGUMENTS_MAX = 2 * Cluster.SIZES.changedKeysMax() - 2;

    /** The steps of a script count only for each of its calls. */
    private static final Sizes SIZES = new Sizes(
            Cluster.SIZES.keyBytesMax(), Cluster.SIZES.valueBytesMax(), Cluster.SIZES.changedKeysMax(), 1000, 1000);

    /** Lua's values, each with the reply that Redis makes of it. */
    private static final List<List<String>> VALUES = List.of(
            List.of("3.7", ":3"),
            List.of("-3.7", ":-3"),
            List.of("2^53", ":9007199254740992"),
            List.of("true", ":1"),
            List.of("false", "nil"),
            List.of("'1.5'", "\"1.5\""),
            List.of("'\\0\\255'", "\"\0\u00ff\""),
            List.of("{}", "[]"),
            List.of("{1,nil,2}", "[:1]"),
            List.of("{1,x=2}", "[:1]"),
            List.of("{ok='fine'}", "+fine"),
            List.of("redis.error_reply('ERR no')", "-ERR no"));

    private final Redis redis;
    private final Run run;
    private final List<String> keys = new ArrayList<>();
    private final List<String> arguments = new ArrayList<>();
    private final List<List<String>> calls = new ArrayList<>();

    private Scripts(Redis redis) {
        this.redis = redis;
        run = redis.run;
    }

    static void run(Redis redis) throws IOException {
        new Scripts(redis).run();
    }

    private void run() throws IOException {
        boolean isReadOnly = run.draw().oneIn(4);
        boolean fails = run.draw().oneIn(6);
        String text = fails ? "local late = nil + #{}" : "return {}";
        for (List<String> words : RedisCalls.several(redis, 4)) {
            String longer = text.substring(0, text.length() - 1) + call(words) + ",}";
            if (!redis.meaningOf(words).isMalformed() && longer.length() <= SIZES.valueBytesMax()) {
                text = longer;
                calls.add(words);
            }
        }
        List<String> words = new ArrayList<>(List.of(isReadOnly ? "EVAL_RO" : "EVAL", text, "" + keys.size()));
        if (run.draw().oneIn(2)) {
            words.set(0, words.getFirst().replace("EVAL", "EVALSHA"));
            words.set(1, redis.call("SCRIPT", "LOAD", text).replace("\"", ""));
        }
        words.addAll(keys);
        words.addAll(arguments);
        String reply = run.draw().oneIn(4)
                ? inTransaction(words)
                : redis.send(List.of(words)).getFirst();
        Predicate<ByteString> right = isReadOnly ? run.user()::mayRead : run.user()::mayWrite;
        if (keys.stream().map(redis::stored).allMatch(right)) {
            check(reply, isReadOnly, fails);
        } else {
            Patterns.require(reply, RedisMeaning.DENIED, "The reply");
        }
        redis.record(words, reply);
    }

    private String inTransaction(List<String> words) throws IOException {
        List<String> replies = redis.send(List.of(List.of("MULTI"), words, List.of("EXEC")));
        String last = replies.getLast();
        return !replies.get(1).equals("+QUEUED")
                ? replies.get(1)
                : last.startsWith("[") ? last.substring(1, last.length() - 1) : last;
    }

    /** Passes most keys and long values as arguments, and writes the other words into the script. */
    private String call(List<String> words) {
        List<ByteString> stored = redis.meaningOf(words).read();
        StringJoiner call = new StringJoiner(",", "redis.pcall(", ")");
        for (String word : words) {
            boolean isKey = stored.contains(redis.stored(word)) && !run.draw().oneIn(6);
            List<String> passed = isKey ? keys : arguments;
            int bytesMax = isKey ? SIZES.keyBytesMax() - redis.stored("").size() : SIZES.valueBytesMax();
            if ((isKey ? keys.size() < READ_KEYS_MAX : word.length() > 12)
                    && word.length() <= bytesMax
                    && keys.size() + arguments.size() < ARGUMENTS_MAX) {
                passed.add(word);
                call.add((isKey ? "KEYS[" : "ARGV[") + passed.size() + "]");
            } else {
                call.add("'"
                        + Pattern.compile("[^\\w/.-]")
                                .matcher(word)
                                .replaceAll(found ->
                                        "\\\\%03d".formatted((int) found.group().charAt(0)))
                        + "'");
            }
        }
        return call.toString();
    }

    /** A refused call fails alone, and a script that fails keeps its writes. One that exceeds a limit has no effect. */
    private void check(String reply, boolean isReadOnly, boolean fails) {
        long revision = run.beforeNextChange();
        List<RedisMeaning> done = new ArrayList<>();
        TransactionEvaluation all = evaluate(done, revision);
        boolean mayBeTooLarge = false;
        for (List<String> words : calls) {
            RedisMeaning call = redis.meaningOf(words);
            TransactionEvaluation alone = redis.evaluate(call, all.after(), revision, run.nowMillis(), Cluster.SIZES);
            if (isReadOnly && RedisCommands.rowOf(words.getFirst()).isWrite()) {
                call = RedisMeaning.fixed(RedisMeaning.INVALID);
            } else if (call.isDeniedTo(run.user())) {
                call = RedisMeaning.fixed(RedisMeaning.DENIED);
            } else if (alone.isInvalid()) {
                mayBeTooLarge |= !Cluster.SIZES.fit(alone.after(), revision);
                call = RedisMeaning.fixed(RedisMeaning.INVALID);
            }
            done.add(call);
            all = evaluate(done, revision);
            mayBeTooLarge |= all.after().size() > READ_KEYS_MAX || !SIZES.fit(all.after(), 0);
        }
        if (!run.access().allows(all.effect()) && reply.startsWith("-NOPERM")) {
            return;
        } else if (reply.startsWith("-ERR") && !reply.contains("user_script") && mayBeTooLarge) {
            return;
        }
        assertThat(!all.isInvalid() && run.access().allows(all.effect()))
                .as("the model accepts %s", reply)
                .isTrue();
        String expected = RedisMeaning.ofAll(done).wording().of(all.reply().getStepsList(), run.nowMillis());
        // Lua rounds large integers.
        Patterns.require(
                reply,
                fails ? "-ERR user_script:1: <text>" : expected.replaceAll(":-?\\d{16,}", ":<text>"),
                "The reply");
        run.expect(all.effect());
    }

    private TransactionEvaluation evaluate(List<RedisMeaning> all, long revision) {
        return redis.evaluate(RedisMeaning.ofAll(all), Map.of(), revision, run.nowMillis(), SIZES);
    }

    static void returnValues(Redis redis) throws IOException {
        List<List<String>> values =
                Stream.generate(() -> redis.run.draw().pick(VALUES)).limit(6).toList();
        String text = values.stream().map(List::getFirst).collect(Collectors.joining(",", "return {", "}"));
        assertThat(redis.call("EVAL", text, "0"))
                .isEqualTo(values.stream().map(List::getLast).toList().toString());
    }

    /** The port recognizes the usual scripts of locks, and runs them without Lua. */
    static void runLockScript(Redis redis) throws IOException {
        Run run = redis.run;
        String key = redis.commands.key();
        ByteString owner = run.draw().oneIn(4)
                ? Store.ZERO_BYTE
                : run.draw().version(redis.stored(key)).getValue();
        String name = run.draw().pick(List.of("del", "expire", "pexpire"));
        String ttl = "" + run.draw().ttlMillis() / (name.equals("expire") ? 1000 : 1);
        String text =
                "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('%s', KEYS[1]%s) else return 0 end"
                        .formatted(name, name.equals("del") ? "" : ", ARGV[2]");
        String reply = redis.call("EVAL", text, "1", key, Patterns.letters(owner), ttl);
        RedisMeaning call = redis.meaningOf(name.equals("del") ? List.of(name, key) : List.of(name, key, ttl));
        KeyStep.Builder step = call.steps().getFirst().toBuilder();
        step.addConditionsBuilder().setKey(step.getKey()).setValue(owner);
        redis.check(
                reply,
                TransactionRequest.newBuilder().addSteps(step).build(),
                (results, _) -> results.getFirst().getSkipped() ? ":0" : ":1");
    }
}
