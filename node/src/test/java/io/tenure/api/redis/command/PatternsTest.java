package io.tenure.api.redis.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.tenure.api.redis.keys.Glob;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PatternsTest {
    private static Glob glob(String pattern) {
        return new Glob(ByteString.copyFromUtf8(pattern));
    }

    @Test
    void aCostlyGlobPatternCannotBlockTheNode() {
        List<ByteString> keys = Collections.nCopies(1000, ByteString.copyFromUtf8("a".repeat(4096)));
        assertThat(glob("*b").filter(keys)).isEmpty();
        assertThatThrownBy(() -> glob("*" + "a".repeat(2000) + "b").filter(keys))
                .hasMessageContaining("takes too long");
    }

    @Test
    void globMatchingCanYieldInTheMiddleOfOneCostlyKey() {
        ByteString key = ByteString.copyFromUtf8("a".repeat(4095) + "b");
        Glob glob = glob("*" + "a".repeat(2000) + "b");
        glob.begin(List.of(key));
        int pauses = 0;
        while (!glob.matchMore()) {
            pauses++;
        }
        assertThat(pauses).isGreaterThan(100);
        assertThat(glob.takeMatches()).containsExactly(key);
    }

    /** The expected slots come from {@code CLUSTER KEYSLOT} of Redis 7.0. */
    @ParameterizedTest
    @CsvSource({"123456789, 12739", "a, 15495", "x{a}y{b}, 15495", "{}a, 10875", "'', 0"})
    void hashSlotsMatchRedisCluster(String key, int slot) {
        assertThat(Slots.of(key.getBytes(StandardCharsets.UTF_8))).isEqualTo(slot);
    }

    @Test
    void aLongScanDoesNotEvictAnotherScansCursor() {
        Cursors cursors = new Cursors();
        long slow = cursors.add("alice", ByteString.copyFromUtf8("slow"));
        long first = cursors.add("alice", ByteString.EMPTY);
        cursors.use("alice", first);
        for (int page = 0; page < 100_000; page++) {
            cursors.use("alice", cursors.add("alice", ByteString.EMPTY));
        }
        assertThat(cursors.use("alice", first)).isNull();
        assertThat(cursors.use("alice", slow).toStringUtf8()).isEqualTo("slow");
        assertThat(cursors.use("alice", slow)).as("asked again").isNotNull();
    }
}
