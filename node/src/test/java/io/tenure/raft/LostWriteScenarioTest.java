package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A write whose leader is deposed before the commit is never reported as done because of another entry. */
final class LostWriteScenarioTest {
    private final Cluster cluster = new Cluster(Tuning.of(3).leaseMillis(2_000).electionMillis(400, 5_000));

    /**
     * An isolated leader appends a write, and then learns that its successor has committed a different entry at that
     * index.
     */
    @Test
    void aWritesOutcomeIsUnknownIfAnotherEntryCommitsAtItsIndex() {
        TestNode old = cluster.elect(0);
        cluster.isolate(0);
        long lost = old.propose("x", "lost");
        long index = old.raft().log().lastIndex();
        TestNode next = cluster.elect(1);
        cluster.advanceUntil(c -> next.raft().commitIndex() >= index, 5_000);
        assertThat(next.lines().get((int) index - 1))
                .isEqualTo("NO-OP " + next.raft().currentTerm());
        cluster.healAll();
        cluster.advanceMillis(100);
        assertThat(old.raft().commitIndex()).isGreaterThanOrEqualTo(index);
        assertThat(old.lines()).isEqualTo(next.lines());
        assertThat(old.outcomeOf(lost)).isEqualTo("UNKNOWN");
    }

    @Test
    void theOutcomeOfALostWriteStaysUnknownWhenItsLeaderIsReelected() {
        TestNode node = cluster.elect(0);
        cluster.isolate(0);
        long lost = node.propose("x", "lost");
        long repeat = node.await(node.raft().log().lastIndex());
        cluster.elect(1).propose("x", "kept");
        cluster.advanceMillis(2_000);
        cluster.healAll();
        cluster.favour(0);
        cluster.advanceMillis(100);
        cluster.crash(1);
        cluster.elect(0);
        cluster.advanceMillis(2_000);
        assertThat(node.raft().commitIndex()).isEqualTo(node.raft().log().lastIndex());
        assertThat(node.outcomeOf(lost)).isEqualTo("UNKNOWN");
        assertThat(node.outcomeOf(repeat)).isEqualTo("UNKNOWN");
        assertThat(node.appliedLines()).contains("SET x kept 1").doesNotContain("SET x lost 0");
    }
}
