package io.tenure.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tenure.protocol.proto.HelloReply;
import io.tenure.protocol.proto.RedisDatabase;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests which key prefix a Redis import uses when the nodes' settings differ, and its advice for importing other Redis
 * databases.
 */
final class RedisPrefixesTest {

    private final List<String> notes = new ArrayList<>();

    private static HelloReply node(String... prefixes) {
        HelloReply.Builder hello = HelloReply.newBuilder();
        for (int number = 0; number < prefixes.length; number++) {
            hello.addRedisDatabases(RedisDatabase.newBuilder().setNumber(number).setPrefix(prefixes[number]));
        }
        return hello.build();
    }

    @Test
    void nodesWithDifferentPrefixesRequireThePrefixOption() throws IOException {
        RedisPrefixes prefixes = new RedisPrefixes(List.of(node("a:"), node("b:")));
        assertThatThrownBy(() -> prefixes.choose(0, null, notes::add)).hasMessageContaining("'a:' and 'b:'");
        assertThat(prefixes.choose(0, "b:", notes::add)).isEqualTo("b:");
    }

    @Test
    void theImportAdviceGivesEachRedisDatabaseItsOwnKeyPrefix() {
        RedisPrefixes prefixes = new RedisPrefixes(List.of(node("", "cache:")));
        assertThat(prefixes.adviceFor(1, "")).startsWith("end the URL with /1");
        assertThat(prefixes.adviceFor(2, "")).contains("--prefix db2:");
        assertThat(prefixes.adviceFor(0, "")).contains("--prefix db0:");
        assertThat(prefixes.adviceFor(0, "cache:")).startsWith("end the URL with /0");
    }
}
