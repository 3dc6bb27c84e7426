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
import io.tenure.reference.User;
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

    /** How many of the first calls are not in the script, but commands before it in a MULTI. */
    private int queued;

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
        boolean hasFlag = isReadOnly && run.draw().oneIn(2);
        boolean isQueued = run.draw().oneIn(3);
        if (isQueued && !fails) {
            RedisCalls.wellFormed(redis)
                    .filter(words -> !words.getFirst().matches("(?i)APPEND|SETRANGE")
                            && words.toString().length() < 60)
                    .limit(run.draw().count(1))
                    .filter(words -> !redis.meaningOf(words).isDeniedTo(run.user()))
                    .forEach(calls::add);
            queued = calls.size();
        }
        String text = (hasFlag ? "#!lua flags=no-writes\n" : "") + (fails ? "local late = nil + #{}" : "return {}");
        for (List<String> words : RedisCalls.withSelects(redis, 4 - queued)) {
            String longer = text.substring(0, text.length() - 1) + call(words) + ",}";
            if (longer.length() > SIZES.valueBytesMax() && calls.size() > queued) {
                break;
            } else if (!redis.meaningOf(words).isMalformed() && longer.length() <= SIZES.valueBytesMax()) {
                text = longer;
                calls.add(words);
            }
        }
        dropQueuedIfRefused(isReadOnly);
        List<String> words =
                new ArrayList<>(List.of(isReadOnly && !hasFlag ? "EVAL_RO" : "EVAL", text, "" + keys.size()));
        if (run.draw().oneIn(2)) {
            words.set(0, words.getFirst().replace("EVAL", "EVALSHA"));
            words.set(1, redis.call("SCRIPT", "LOAD", text).replace("\"", ""));
        }
        words.addAll(keys);
        words.addAll(arguments);
        String reply =
                isQueued ? inTransaction(words) : redis.send(List.of(words)).getFirst();
        Predicate<ByteString> right = isReadOnly && !hasFlag ? run.user()::mayRead : run.user()::mayWrite;
        if (keys.stream().map(redis::stored).allMatch(right)) {
            check(reply, isReadOnly, fails);
        } else {
            Patterns.require(reply, RedisMeaning.DENIED, "The reply");
        }
        redis.record(words, reply);
    }

    /** A script that may be refused as a whole stays alone in its MULTI. */
    private void dropQueuedIfRefused(boolean isReadOnly) {
        Outcome outcome = evaluateCalls(isReadOnly);
        int keyCount = keys.size()
                + calls.stream()
                        .limit(queued)
                        .mapToInt(words -> redis.meaningOf(words).read().size())
                        .sum();
        if (outcome.mayBeTooLarge || keyCount > READ_KEYS_MAX || !run.access().allows(outcome.all.effect())) {
            calls.subList(0, queued).clear();
            queued = 0;
        }
    }

    private String inTransaction(List<String> words) throws IOException {
        List<List<String>> all = new ArrayList<>(calls.subList(0, queued));
        all.addFirst(List.of("MULTI"));
        all.addAll(List.of(words, List.of("EXEC")));
        List<String> replies = redis.send(all);
        String last = replies.getLast();
        return !replies.get(queued + 1).equals("+QUEUED")
                ? replies.get(queued + 1)
                : queued == 0 && last.startsWith("[") ? last.substring(1, last.length() - 1) : last;
    }

    /** Passes most keys and long values as arguments, and writes the other words into the script. */
    private String call(List<String> words) {
        List<ByteString> stored = calls.stream().anyMatch(Redis::isSelect)
                ? List.of()
                : redis.meaningOf(words).read();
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

    private record Outcome(List<RedisMeaning> done, TransactionEvaluation all, boolean mayBeTooLarge) {}

    /** A refused call fails alone. */
    private Outcome evaluateCalls(boolean isReadOnly) {
        long revision = run.beforeNextChange();
        List<RedisMeaning> done = new ArrayList<>();
        TransactionEvaluation all = evaluate(done, revision);
        boolean mayBeTooLarge = false;
        for (RedisMeaning meaning : redis.meaningsOf(calls)) {
            List<String> words = calls.get(done.size());
            RedisMeaning call = meaning;
            TransactionEvaluation alone = redis.evaluate(call, all.after(), revision, run.nowMillis(), Cluster.SIZES);
            if (isReadOnly
                    && done.size() >= queued
                    && !Redis.isSelect(words)
                    && RedisCommands.rowOf(words.getFirst()).isWrite()) {
                call = RedisMeaning.fixed(RedisMeaning.INVALID);
            } else if (call.isDeniedTo(run.user())) {
                call = RedisMeaning.fixed(RedisMeaning.DENIED);
            } else if (alone.isInvalid()) {
                mayBeTooLarge |= done.size() < queued || !Cluster.SIZES.fit(alone.after(), revision);
                call = RedisMeaning.fixed(RedisMeaning.INVALID);
            }
            done.add(call);
            all = evaluate(done, revision);
            long named = done.stream()
                    .flatMap(each -> each.read().stream())
                    .distinct()
                    .count();
            mayBeTooLarge |= Math.max(named, all.after().size()) > READ_KEYS_MAX || !SIZES.fit(all.after(), 0);
        }
        return new Outcome(done, all, mayBeTooLarge);
    }

    /** A script that fails keeps its writes. One that exceeds a limit has no effect. */
    private void check(String reply, boolean isReadOnly, boolean fails) {
        Outcome outcome = evaluateCalls(isReadOnly);
        TransactionEvaluation all = outcome.all;
        if (!run.access().allows(all.effect()) && reply.startsWith("-NOPERM")) {
            return;
        } else if (reply.startsWith("-ERR") && !reply.contains("user_script") && outcome.mayBeTooLarge) {
            return;
        }
        assertThat(!all.isInvalid() && run.access().allows(all.effect()))
                .as("the model accepts %s", reply)
                .isTrue();
        List<RedisMeaning> parts = new ArrayList<>(outcome.done.subList(0, queued));
        parts.add(RedisMeaning.ofAll(outcome.done.subList(queued, calls.size())));
        String expected = (queued == 0 ? parts.getFirst() : RedisMeaning.ofAll(parts))
                .wording()
                .of(all.reply().getStepsList(), run.nowMillis());
        // Lua rounds large integers.
        Patterns.require(
                reply,
                fails ? "-ERR user_script:<1..2>: <text>" : expected.replaceAll(":-?\\d{16,}", ":<text>"),
                "The reply");
        run.expect(all.effect());
    }

    private TransactionEvaluation evaluate(List<RedisMeaning> all, long revision) {
        return redis.evaluate(RedisMeaning.ofAll(all), Map.of(), revision, run.nowMillis(), SIZES);
    }

    static void readAroundLimit(Run run) throws IOException {
        run.actAs(User.ROOT);
        int count = run.draw().around(READ_KEYS_MAX);
        String text = "for i = 1, %d do redis.call('get', 'none/' .. i) end return 1".formatted(count);
        Patterns.require(
                new Redis(run, "").call("EVAL", text, "0"),
                count > READ_KEYS_MAX ? RedisMeaning.INVALID : ":1",
                "The reply");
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
