package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.lease.OldLease;
import java.util.LinkedHashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The persisted promise length, which a restarted node must wait for, shrinks when it safely can. */
final class LongestPromiseTest {
    private TestNode voter = TestNode.of(2, Tuning.of(3));

    @Test
    void thePersistedLeaseLengthDropsOnceLongerPromisesExpire() {
        voter.receive(0, Peers.heartbeat(1, 8_000, 1));
        beat(7_950);
        assertThat(persisted()).as("the first promise lasts").isEqualTo(8_000);
        beat(100);
        assertThat(persisted()).isEqualTo(350);
        restart();
        voter.receive(1, Peers.requestVote(2, new EntryId(9, 9)));
        assertThat(voter.takeSent(Message.RequestVoteReply.class).get(0).oldLeases())
                .containsExactly(new OldLease(OldLease.UNKNOWN, -1, 0, 350));
    }

    @Test
    void thePersistedLeaseLengthStaysWhileLongPromisesContinue() {
        voter.receive(0, Peers.heartbeat(1, 8_000, 1));
        beat(7_950);
        voter.receive(0, Peers.heartbeat(1, 8_000, 2));
        beat(7_950);
        assertThat(persisted()).isEqualTo(8_000);
        beat(8_100);
        assertThat(persisted()).isEqualTo(350);
    }

    /** Each change of the persisted lease length costs an fsync that delays replies. */
    @Test
    void aSmallReductionOfThePromisedLeaseLengthIsNotPersisted() {
        voter.receive(0, Peers.heartbeat(1, 400, 1));
        beat(10_000);
        assertThat(persisted()).isEqualTo(400);
    }

    /** A leader makes no promises, and those that it made as a follower expire. */
    @Test
    void aLeaderAlsoLowersThePersistedLeaseLength() {
        TestNode leader = TestNode.of(0, Tuning.of(3)).with(new HardState(3, -1, 8_000), 0);
        Peers.elect(leader, 1);
        for (int i = 0; i < 200; i++) {
            Peers.ackLast(leader, 1);
            leader.advanceMillis(50);
        }
        assertThat(leader.durableHardState().leasePromisedMillisMax()).isEqualTo(350);
    }

    @Test
    void aLongPromiseEndsAlthoughTheNodeNeverRunsThatLong() {
        voter.receive(0, Peers.heartbeat(1, 8_000, 1));
        for (int i = 0; i < 2; i++) {
            restart();
            beat(5_000);
        }
        assertThat(persisted()).isEqualTo(350);
    }

    @Test
    void aRestartedNodeNeverPersistsLessThanTheRestOfItsPromise() {
        voter.receive(0, Peers.heartbeat(1, 8_000, 1));
        restart();
        Set<Long> lengths = new LinkedHashSet<>();
        for (long leftMillis = 7_950; leftMillis >= 0; leftMillis -= 50) {
            beat(50);
            assertThat(persisted()).isGreaterThanOrEqualTo(leftMillis);
            lengths.add(persisted());
        }
        assertThat(lengths).containsExactly(8_000L, 4_000L, 2_000L, 1_000L, 350L);
    }

    @Test
    void theRestOfAnOldPromiseDoesNotReplaceALongerNewOne() {
        voter.receive(0, Peers.heartbeat(1, 8_000, 1));
        restart();
        beat(3_950);
        voter.receive(0, Peers.heartbeat(1, 5_000, 2));
        beat(100);
        assertThat(persisted()).isGreaterThanOrEqualTo(4_900);
    }

    @Test
    void theCountdownAllowsForAFastClock() {
        voter = TestNode.of(2, Tuning.of(3).drift(0.1));
        voter.receive(0, Peers.heartbeat(1, 8_000, 1));
        restart();
        beat(4_350);
        assertThat(persisted()).isEqualTo(8_000);
        beat(100);
        assertThat(persisted()).isBetween(3_955L, 4_000L);
    }

    private void restart() {
        voter.crash();
        voter.boot(voter.now);
    }

    private void beat(long millis) {
        for (long passed = 0; passed < millis; passed += 50) {
            voter.advanceMillis(50);
            voter.receive(0, Peers.heartbeat(1, 350, 3));
        }
    }

    private long persisted() {
        return voter.durableHardState().leasePromisedMillisMax();
    }
}
