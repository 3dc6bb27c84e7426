package io.tenure.generated.redis;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.RespClient;
import io.tenure.generated.Cluster;
import io.tenure.generated.Run;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.TransactionRequest;
import io.tenure.reference.Sizes;
import io.tenure.reference.TransactionEvaluation;
import io.tenure.reference.ports.Patterns;
import io.tenure.reference.ports.RandomRedisCommands;
import io.tenure.reference.ports.RedisCommands;
import io.tenure.reference.ports.RedisMeaning;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The connection of one step to a Redis port, with the database that it has selected. */
final class Redis {
    final Run run;
    final int database;
    final RandomRedisCommands commands;
    private final RespClient client;
    private final long wallMillis = System.currentTimeMillis();

    /** {@code name} tells apart the connections of one user to one node. */
    Redis(Run run, String name) throws IOException {
        this.run = run;
        int node = run.node();
        int port = run.cluster().nodes().redisPort(node);
        Optional<String> token = name.isEmpty() ? run.drawToken() : Optional.empty();
        client = run.cluster()
                .connection(
                        "redis " + (token.isPresent() ? "tokens" : run.user().name()) + node + name,
                        RespClient.class,
                        () -> new RespClient(
                                token.isPresent()
                                        ? run.cluster().socketForTokens(port)
                                        : run.cluster().socket(run.user(), port)));
        if (token.isPresent()) {
            String login = run.draw().pick(List.of("AUTH", "AUTH default", "AUTH %s", "HELLO 3 AUTH %s"));
            assertThat(call((login.replace("%s", run.user().name()) + " " + token.get()).split(" ")))
                    .doesNotStartWith("-");
        }
        database = run.draw().oneIn(2)
                ? 0
                : run.draw()
                        .pick(run.cluster().databases().keySet().stream()
                                .sorted()
                                .toList());
        commands = new RandomRedisCommands(run.draw(), connection(0), run.nowMillis());
        assertThat(call("HELLO", run.draw().oneIn(3) ? "3" : "2")).contains("proto");
        assertThat(call("SELECT", "" + database)).isEqualTo("+OK");
    }

    RespClient client() {
        return client;
    }

    private RedisCommands.Connection connection(long slackMillis) {
        return new RedisCommands.Connection(
                run.cluster().databases(), database, Cluster.SIZES, wallMillis, slackMillis);
    }

    ByteString stored(String key) {
        return connection(0).stored(key);
    }

    /** Call it after the reply has arrived, so that its times allow for the delay. */
    RedisMeaning meaningOf(List<String> words) {
        return meaningsOf(List.of(words)).getFirst();
    }

    /** A SELECT applies to the commands after it. If it fails, they are refused. */
    List<RedisMeaning> meaningsOf(List<List<String>> all) {
        RedisCommands.Connection connection = connection(run.slackMillis(commands.named()));
        List<RedisMeaning> meanings = new ArrayList<>();
        for (List<String> words : all) {
            if (isSelect(words)) {
                connection = connection.in(Integer.parseInt(words.get(1)));
            }
            boolean exists = connection.databases().containsKey(connection.database());
            meanings.add(
                    isSelect(words)
                            ? RedisMeaning.fixed(exists ? "+OK" : "-ERR DB index is out of range")
                            : exists
                                    ? RedisCommands.meaningOf(words, connection)
                                    : RedisMeaning.fixed(RedisMeaning.DENIED));
        }
        return meanings;
    }

    static boolean isSelect(List<String> words) {
        return words.getFirst().equals("SELECT");
    }

    String call(String... words) throws IOException {
        return send(List.of(List.of(words))).getFirst();
    }

    /** Sends commands in one write, and returns their replies. */
    List<String> send(List<List<String>> pipeline) throws IOException {
        run.say(pipeline.stream()
                .map(words -> words.stream().map(Redis::quoted).collect(Collectors.joining(" ")))
                .collect(Collectors.joining("\n", "redis-cli <<'END'\n", "\nEND"))
                .replaceAll("^redis-cli <<'END'\n(.*)\nEND$", "redis> $1"));
        client.send(pipeline.stream()
                .map(words -> words.toString().length() < 100 && run.draw().oneIn(8)
                        ? words.stream().map(Redis::quoted).collect(Collectors.joining(" ", "", "\r\n"))
                        : RespClient.encode(words.toArray(String[]::new)))
                .collect(Collectors.joining()));
        List<String> replies = new ArrayList<>();
        while (replies.size() < pipeline.size()) {
            // A denial quotes its key, which would look like the next string of an array.
            replies.add(client.read().replaceAll("(-NOPERM (?!SELECT)[^\"]*)\"([^\"]*)\"", "$1'$2'"));
        }
        return replies;
    }

    private static String quoted(String word) {
        return word.matches("[\\w/.-]+")
                ? word
                : word.chars()
                        .mapToObj(each -> each >= ' ' && each <= '~' && each != '"' && each != '\\'
                                ? Character.toString(each)
                                : "\\x%02x".formatted(each))
                        .collect(Collectors.joining("", "\"", "\""));
    }

    /** Returns replies as an array, without the quotation marks and brackets in the texts of errors. */
    static String plain(List<String> replies) {
        return replies.stream()
                .map(reply -> reply.startsWith("-") ? reply.replaceAll("[\"\\[\\]]", "'") : reply)
                .toList()
                .toString();
    }

    /** Records the success of each command whose reply is no error. */
    void record(List<String> words, String reply) {
        if (!reply.startsWith("-")) {
            run.succeeded("redis " + words.getFirst().toUpperCase(Locale.ROOT));
        }
    }

    /** Evaluates steps after changes that the model does not have yet. */
    TransactionEvaluation evaluate(
            RedisMeaning meaning, Map<ByteString, KeyVersion> changed, long revision, long nowMillis, Sizes sizes) {
        Function<ByteString, KeyVersion> stored =
                key -> changed.getOrDefault(key, run.model().version(key, revision));
        Map<ByteString, Long> leaseEnds = new HashMap<>();
        meaning.steps().stream()
                .flatMap(step -> Stream.of(step.getKey(), step.getSource()))
                .filter(key -> stored.apply(key).getLease() != 0)
                .forEach(key -> leaseEnds.put(
                        key,
                        run.model().grants().get(stored.apply(key).getLease()).endMillis()));
        TransactionEvaluation.Moment moment =
                new TransactionEvaluation.Moment(revision, revision + 1, nowMillis, leaseEnds);
        return new TransactionEvaluation(run.model(), stored, meaning.transaction(), moment, sizes);
    }

    /** Compares a reply with the model's verdict on a transaction, and expects its effect. */
    void check(String reply, TransactionRequest transaction, RedisMeaning.Wording wording) {
        Run.Verdict verdict = run.expect(transaction);
        boolean isDenied = verdict.isDenied() && !(verdict.isInvalid() && reply.startsWith("-ERR"));
        String refusal = isDenied ? RedisMeaning.DENIED : RedisMeaning.INVALID;
        Patterns.require(
                reply,
                verdict.isRefused() ? refusal : wording.of(verdict.reply().getStepsList(), run.nowMillis()),
                "The reply");
    }
}
