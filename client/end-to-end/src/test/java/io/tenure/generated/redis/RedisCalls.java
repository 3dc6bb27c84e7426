package io.tenure.generated.redis;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.generated.Call;
import io.tenure.generated.Cluster;
import io.tenure.generated.Run;
import io.tenure.protocol.proto.KeyCondition;
import io.tenure.protocol.proto.KeyStep;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.StepKind;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.reference.User;
import io.tenure.reference.ports.Patterns;
import io.tenure.reference.ports.RedisCommands;
import io.tenure.reference.ports.RedisMeaning;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Redis' commands: alone, in pipelines, in transactions and in scripts. */
public final class RedisCalls {
    public static final List<Call> ALL = Stream.concat(
                    RedisCommands.ALL.stream()
                            .map(row -> call(row.name(), row.name().equals("SET") ? 6 : 1, redis -> alone(redis, row))),
                    Stream.of(
                            call("pipeline", 10, redis -> Pipeline.check(redis, withSelects(redis, 6))),
                            call("EXEC", 10, RedisCalls::transaction),
                            // These names let a seed aim at the rarer commands of a transaction.
                            call("UNWATCH", 1, RedisCalls::transaction),
                            call("DISCARD", 1, RedisCalls::transaction),
                            call("EVAL", 8, Scripts::run),
                            call("EVAL lock", 2, Scripts::runLockScript),
                            call("EVAL values", 2, Scripts::returnValues),
                            new Call("redis EVAL limit", 1, Scripts::readAroundLimit),
                            new Call("redis WATCH absent", 2, RedisCalls::watchAbsentKey),
                            call("SCAN", 4, Keyspace::scan),
                            call("KEYS", 4, Keyspace::keys),
                            call("DBSIZE", 1, Keyspace::size),
                            call("FLUSHDB", 1, Keyspace::flush),
                            new Call("redis SUBSCRIBE", 2, Notifications::subscribe)))
            .toList();

    private static final int WATCHED_KEYS_MAX = 2;

    private interface Body {
        void run(Redis redis) throws Exception;
    }

    private RedisCalls() {}

    private static Call call(String name, int weight, Body body) {
        return new Call("redis " + name, weight, run -> body.run(new Redis(run, "")));
    }

    /** Afterwards, the model knows a new TTL only roughly, so this compares it at once. */
    private static void alone(Redis redis, RedisCommands.Row row) throws IOException {
        List<String> words = redis.commands.next(row);
        boolean isLocal = !row.isWrite()
                && !row.name().matches(".*(TTL|TIME)")
                && redis.run.draw().oneIn(4);
        if (isLocal) {
            assertThat(redis.call("READONLY")).isEqualTo("+OK");
        }
        Pipeline.check(redis, List.of(words));
        if (isLocal) {
            assertThat(redis.call("READWRITE")).isEqualTo("+OK");
        } else if (redis.meaningOf(words).steps().stream().anyMatch(KeyStep::hasMillisFromNow)) {
            Pipeline.check(redis, List.of(List.of(redis.run.draw().oneIn(2) ? "TTL" : "PTTL", words.get(1))));
        }
    }

    static List<List<String>> several(Redis redis, int countMax) {
        boolean onlyReads = redis.run.draw().oneIn(5);
        return Stream.generate(redis.commands::next)
                .filter(words ->
                        !(onlyReads && RedisCommands.rowOf(words.getFirst()).isWrite()))
                .limit(redis.run.draw().random().nextInt(1, countMax + 1))
                .toList();
    }

    /** Sometimes adds a SELECT or two, each with a command behind it. There is no database 3. */
    static List<List<String>> withSelects(Redis redis, int countMax) {
        List<List<String>> all = new ArrayList<>(several(redis, countMax));
        while (all.size() < 5 && redis.run.draw().oneIn(3)) {
            int database = redis.run.draw().random().nextInt(4);
            redis.commands.select(redis.run.cluster().databases().containsKey(database) ? database : redis.database);
            all.add(List.of("SELECT", "" + database));
            all.add(wellFormed(redis).findFirst().orElseThrow());
        }
        return all;
    }

    static Stream<List<String>> wellFormed(Redis redis) {
        return Stream.generate(redis.commands::next)
                .filter(words -> !redis.meaningOf(words).isMalformed());
    }

    private static void transaction(Redis redis) throws IOException {
        Run run = redis.run;
        TransactionRequest.Builder guards = TransactionRequest.newBuilder();
        boolean watches = run.draw().oneIn(2);
        Set<Boolean> aborts = watches ? watch(redis, guards) : Set.of(false);
        int countMax = run.draw().oneIn(4) ? 8 : 3;
        List<List<String>> queued =
                run.draw().oneIn(20) ? List.of() : watches ? several(redis, countMax) : withSelects(redis, countMax);
        boolean discards = run.draw().oneIn(10);
        List<List<String>> all = new ArrayList<>(queued);
        all.addFirst(List.of("MULTI"));
        all.add(List.of(discards ? "DISCARD" : "EXEC"));
        List<String> replies = redis.send(all);
        List<RedisMeaning> commands = redis.meaningsOf(queued);
        // Only EXEC checks the rights of the commands behind a SELECT.
        long checked =
                queued.stream().takeWhile(words -> !Redis.isSelect(words)).count();
        List<String> expected = IntStream.range(0, commands.size())
                .mapToObj(at -> commands.get(at).isMalformed()
                        ? RedisMeaning.INVALID
                        : at < checked && commands.get(at).isDeniedTo(run.user()) ? RedisMeaning.DENIED : "+QUEUED")
                .toList();
        assertThat(replies.getFirst()).isEqualTo("+OK");
        Patterns.require(Redis.plain(replies.subList(1, queued.size() + 1)), expected.toString(), "Queuing");
        RedisMeaning joined = RedisMeaning.ofAll(commands);
        String reply = replies.getLast();
        TransactionRequest transaction = guards.addAllSteps(joined.steps()).build();
        boolean readsTooMany = guards.getConditionsCount() == 0
                && joined.steps().size() > Cluster.SIZES.changedKeysMax()
                && joined.steps().stream().allMatch(step -> step.getKind() == StepKind.GET);
        if (discards || !expected.stream().allMatch("+QUEUED"::equals)) {
            Patterns.require(reply, discards ? "+OK" : "-EXECABORT <text>", "The reply");
        } else if (reply.equals("nil") || !aborts.contains(false)) {
            boolean isTooLarge =
                    reply.startsWith("-ERR") && run.evaluate(transaction).isInvalid();
            assertThat(aborts).as("whether WATCH aborts, given %s", reply).contains(isTooLarge || reply.equals("nil"));
        } else if (readsTooMany && !reply.startsWith("-NOPERM")) {
            Patterns.require(reply, RedisMeaning.INVALID, "The reply");
        } else {
            redis.check(reply, transaction, joined.wording());
        }
        redis.record(all.getFirst(), reply);
        redis.record(all.getLast(), reply);
        String database = queued.stream()
                .filter(words -> reply.startsWith("[") && Redis.isSelect(words))
                .map(List::getLast)
                .filter(each -> run.cluster().databases().containsKey(Integer.valueOf(each)))
                .reduce("" + redis.database, (_, last) -> last);
        assertThat(redis.call("CLIENT", "INFO")).contains(" db=" + database + " ");
    }

    /** EXEC aborts if a key that was absent exists, or if this connection has seen it exist. A script may follow. */
    private static void watchAbsentKey(Run run) throws Exception {
        run.actAs(User.ROOT);
        Redis redis = new Redis(run, "");
        String key = redis.stored("").isEmpty() ? "a/1" : "1";
        Redis other = new Redis(run, " other");
        List<String> select = List.of("SELECT", "" + redis.database);
        Pipeline.check(other, List.of(select, List.of("DEL", key)));
        run.settle();
        assertThat(redis.call("WATCH", key)).isEqualTo("+OK");
        boolean isCreated = !run.draw().oneIn(4);
        if (isCreated) {
            Pipeline.check(other, List.of(select, List.of("SET", key, "v")));
            run.settle();
        }
        String get = "EVAL return(redis.call('get',KEYS[1])) 1 $";
        String look = run.draw().pick(List.of("GET $", "EXISTS $", "KEYS $", "SCAN 0 MATCH $", get, "FLUSH", ""));
        if (look.equals("FLUSH")) {
            Keyspace.flush(redis);
            run.settle();
        } else if (!look.isEmpty()) {
            assertThat(redis.call(look.replace("$", key).split(" "))).doesNotStartWith("-");
            Pipeline.check(other, List.of(select, List.of("DEL", key)));
        }
        List<String> read =
                List.of((run.draw().oneIn(2) ? get : "GET $").replace("$", key).split(" "));
        assertThat(redis.send(List.of(List.of("MULTI"), read, List.of("EXEC"))))
                .containsExactly("+OK", "+QUEUED", isCreated ? "nil" : "[nil]");
    }

    /**
     * Watches keys, and runs commands on this or another connection. Returns the correct answers to whether EXEC must
     * abort. It may miss changes that leave a key as it was, unless this connection has seen an absent key exist.
     */
    private static Set<Boolean> watch(Redis redis, TransactionRequest.Builder guards) throws IOException {
        Run run = redis.run;
        List<String> names = Stream.generate(redis.commands::key)
                .limit(run.draw().count(WATCHED_KEYS_MAX))
                .toList();
        List<ByteString> keys = names.stream().map(redis::stored).distinct().toList();
        boolean isDenied = !keys.stream().allMatch(run.user()::mayRead);
        boolean isInvalid = keys.size() > WATCHED_KEYS_MAX
                || keys.stream().anyMatch(key -> key.size() > Cluster.SIZES.keyBytesMax());
        String[] watch = Stream.concat(Stream.of("WATCH"), names.stream()).toArray(String[]::new);
        String reply = redis.call(watch);
        Patterns.require(reply, isDenied ? RedisMeaning.DENIED : isInvalid ? RedisMeaning.INVALID : "+OK", "WATCH");
        redis.record(List.of("WATCH"), reply);
        boolean isOwn = run.draw().oneIn(2);
        Redis writer = isOwn ? redis : new Redis(run, " other");
        writer.commands.named().addAll(keys);
        for (List<String> words : run.draw().oneIn(4) ? List.<List<String>>of() : several(writer, 2)) {
            Pipeline.check(writer, List.of(words));
        }
        redis.commands.named().addAll(List.copyOf(writer.commands.named()));
        if (run.draw().oneIn(2)) {
            assertThat(redis.call(watch))
                    .as("a repeated WATCH, which changes nothing")
                    .isEqualTo(reply);
        }
        if (run.draw().oneIn(8)) {
            assertThat(redis.call("UNWATCH")).isEqualTo("+OK");
            run.succeeded("redis UNWATCH");
            return Set.of(false);
        }
        for (ByteString key : keys) {
            // A watched key takes two of the conditions that a transaction may have.
            KeyCondition any =
                    KeyCondition.newBuilder().setKey(key).setRevisionNot(-1).build();
            guards.addConditions(any).addConditions(any);
        }
        long now = run.newest();
        Set<Boolean> aborts = Set.of(false);
        for (ByteString key : keys) {
            KeyVersion before = run.model().version(key, run.present());
            boolean isTouched = run.model().touchedAt(key, now) > run.present();
            if (isDenied
                    || isInvalid
                    || !before.equals(run.model().version(key, now))
                    || (isTouched && isOwn && !before.hasValue())) {
                return Set.of(true);
            }
            aborts = isTouched ? Set.of(true, false) : aborts;
        }
        return aborts;
    }
}
