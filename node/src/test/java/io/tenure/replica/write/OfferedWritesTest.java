package io.tenure.replica.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.model.request.KeyInterval;
import io.tenure.model.request.Query;
import io.tenure.protocol.proto.ReadMode;
import io.tenure.raft.OfferingLeader;
import io.tenure.stage.TurnBudget;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/**
 * With early commit, a follower may confirm a write first. These tests check which such write a scan at the leader
 * waits for.
 */
final class OfferedWritesTest {
    private final OfferingLeader leader = new OfferingLeader();
    private final OfferedWrites offered = new OfferedWrites(leader.raft(), new TurnBudget(() -> 0));

    @Test
    void aScanWaitsForTheLastUncommittedWriteInItsRange() {
        leader.write("a 1", 1);
        long last = leader.write("a 2", 1);
        leader.write("b", 1);
        assertThat(awaitedBy("a ", "a!")).isEqualTo(last);
        assertThat(awaitedBy("c", "d")).isZero();
        leader.commit(last);
        assertThat(awaitedBy("a", "b")).isZero();
    }

    @Test
    void onlyAVeryLongEntryBlocksScansOfEveryRange() {
        leader.write("a", 40_000);
        assertThat(awaitedBy("c", "d")).isZero();
        long index = leader.write("a", 300_000);
        leader.write("b", 1);
        assertThat(awaitedBy("c", "d")).isEqualTo(index);
    }

    @Test
    void withTooManyUncommittedKeysAScanWaitsForAllWrites() {
        write(4096, 1);
        assertThat(awaitedBy("c", "d")).isZero();
        long last = leader.write("a", 1);
        assertThat(awaitedBy("c", "d")).isEqualTo(last);
    }

    @Test
    void aScanWaitsForAllWritesRatherThanParseTooMuchAtOnce() {
        write(12, 30_000);
        assertThat(awaitedBy("c", "d")).isEqualTo(leader.raft().log().lastIndex());
        assertThat(awaitedBy("c", "d")).isZero();
    }

    @Test
    void theKeysOfReplacedEntriesAreForgotten() {
        write(3, 1);
        assertThat(awaitedBy("c", "d")).isZero();
        leader.loseUncommittedWrites();
        long index = leader.write("c", 1);
        assertThat(awaitedBy("c", "d")).isEqualTo(index);
    }

    private void write(int count, int valueLength) {
        for (int i = 0; i < count; i++) {
            leader.write("a", valueLength);
        }
    }

    private long awaitedBy(String start, String end) {
        offered.beginTurn();
        KeyInterval range =
                new KeyInterval(start.getBytes(StandardCharsets.UTF_8), end.getBytes(StandardCharsets.UTF_8));
        return offered.lastIndexFor(new Query.Scan(range, 10, false, false, null, false), ReadMode.LEASE);
    }
}
