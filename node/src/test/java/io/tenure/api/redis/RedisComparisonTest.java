package io.tenure.api.redis;

import static io.tenure.reference.ports.Patterns.letters;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.ByteString;
import io.tenure.protocol.proto.KeyVersion;
import io.tenure.protocol.proto.PastChange;
import io.tenure.reference.Sizes;
import io.tenure.reference.Store;
import io.tenure.reference.TransactionEvaluation;
import io.tenure.reference.User;
import io.tenure.reference.ports.Patterns;
import io.tenure.reference.ports.RandomRedisCommands;
import io.tenure.reference.ports.RedisCommands;
import io.tenure.reference.ports.RedisMeaning;
import io.tenure.reference.random.Arguments;
import io.tenure.transport.Await;
import io.tenure.transport.FreePorts;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Holds the table of Redis commands and the model to the program {@code redis-server}, of version 7 or later. */
@Tag("full")
final class RedisComparisonTest {
    private static final int ROUNDS = 4000;
    private static final Sizes DRAWN = new Sizes(40, 40, 4, 8, 4);
    private static final Map<Integer, String> DATABASES = Map.of(0, "");

    private final Store model = new Store();
    private final long startMillis = System.currentTimeMillis();
    private long revision;

    /** All the ways in which Tenure deliberately differs from Redis 7.0, apart from its limits. */
    private static boolean differs(List<String> words, RedisMeaning meaning) {
        String command = String.join(" ", words).toUpperCase(Locale.ROOT);
        return
        // Later versions of Redis, and Valkey, have added these.
        command.matches("(?s)(DELEX|DELIFEQ|SET .* IFEQ) .*")
                // Tenure checks all arguments first. Redis ignores a wrong time if the key is absent.
                || (command.startsWith("GETEX") && meaning.steps().isEmpty());
    }

    /** Tenure adds decimal numbers, and Redis binary ones. They agree only on short ones. */
    private static boolean isRounded(String reply) {
        return reply.matches("\"-?[\\d.]{12,}\"");
    }

    @Test
    void redisAgreesWithTheModel(@TempDir Path directory) throws IOException {
        assumeTrue(
                Stream.of(System.getenv("PATH").split(File.pathSeparator))
                        .anyMatch(each -> Files.isExecutable(Path.of(each, "redis-server"))),
                "redis-server is not installed");
        int port = FreePorts.find(1).getFirst();
        File log = directory.resolve("redis.log").toFile();
        Process server = new ProcessBuilder("redis-server", "--bind", "127.0.0.1", "--port", "" + port, "--save", "")
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log)
                .start();
        try {
            Await.until("Redis listens", () -> contentOf(log).contains("Ready to accept"));
            try (RespClient redis = new RespClient(port)) {
                RandomGenerator random = new SplittableRandom(1);
                for (int round = 0; round < ROUNDS; round++) {
                    compare(redis, new Arguments(random, model, revision, DRAWN, User.ROOT));
                }
            }
        } finally {
            server.destroyForcibly().onExit().join();
        }
    }

    private void compare(RespClient redis, Arguments draw) throws IOException {
        RedisCommands.Connection connection =
                new RedisCommands.Connection(DATABASES, 0, Sizes.UNLIMITED, startMillis, 600_000);
        List<String> words = new RandomRedisCommands(draw, connection, startMillis).next();
        RedisMeaning meaning = RedisCommands.meaningOf(words, connection);
        TransactionEvaluation result = new TransactionEvaluation(
                model,
                meaning.transaction(),
                new TransactionEvaluation.Moment(revision, revision + 1, startMillis, Map.of()),
                Sizes.UNLIMITED);
        String expected = meaning.wording().of(result.reply().getStepsList(), startMillis);
        if (differs(words, meaning) || (words.getFirst().equalsIgnoreCase("INCRBYFLOAT") && isRounded(expected))) {
            return;
        }
        Patterns.require(redis.call(words.toArray(String[]::new)), expected, words.toString());
        revision++;
        result.effect().keys().forEach(this::apply);
        for (ByteString key : meaning.read()) {
            KeyVersion version = model.version(key, revision);
            long leftMillis = version.getDeadlineMillis() - startMillis;
            assertThat(redis.call("GET", letters(key)))
                    .as("the value after %s", words)
                    .isEqualTo(version.hasValue() ? '"' + letters(version.getValue()) + '"' : "nil");
            Patterns.require(
                    redis.call("PTTL", letters(key)),
                    leftMillis < 0 ? ":-<1..2>" : ":" + Patterns.between(leftMillis - 600_000, leftMillis),
                    "the TTL after " + words);
        }
    }

    private void apply(ByteString key, KeyVersion version) {
        model.apply(PastChange.newBuilder()
                .setKind(version.hasValue() ? PastChange.Kind.WRITTEN : PastChange.Kind.DELETED)
                .setKey(key)
                .setValue(version.getValue())
                .setRevision(revision)
                .setDeadlineMillis(version.getDeadlineMillis())
                .build());
    }
}
