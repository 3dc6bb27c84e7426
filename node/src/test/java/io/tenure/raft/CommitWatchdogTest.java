package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.LongUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A leader that keeps its lease but cannot commit steps down (docs/internals/lease.md, 9). */
final class CommitWatchdogTest {
    private static final long PATIENCE_MILLIS = CommitWatchdog.TIMEOUTS * 700;

    private final TestNode leader = Peers.elect(TestNode.of(0, Tuning.of(3)), 1);

    CommitWatchdogTest() {
        Peers.ackLast(leader, 1);
    }

    /** A full queue or a wrong MTU drops messages with entries, but lets heartbeats pass. */
    @Test
    void aLeaderWhoseEntriesNeverArriveStepsDown() {
        long ticket = leader.propose("x", "1");
        long since = leader.now;
        while (leader.isLeader() && leader.now - since < Tuning.nanos(60_000)) {
            assertThat(leader.isLeased()).isTrue();
            hears(1);
            leader.advanceMillis(50);
        }
        assertThat(leader.now - since).isBetween(Tuning.nanos(PATIENCE_MILLIS), Tuning.nanos(PATIENCE_MILLIS + 100));
        assertThat(leader.eventKinds()).contains(Event.Kind.COMMITS_NOTHING);
        assertThat(leader.outcomeOf(ticket)).isEqualTo("UNKNOWN");
        leader.sent.clear();
        leader.advanceMillis(PATIENCE_MILLIS - 200);
        assertThat(leader.sentOf(Message.RequestVote.class))
                .as("it would be elected again")
                .isEmpty();
        leader.advanceMillis(2_000);
        assertThat(leader.sentOf(Message.RequestVote.class)).isNotEmpty();
    }

    /** Some entry is always uncommitted, but the majority makes progress. */
    @Test
    void aBusyLeaderDoesNotStepDown() {
        leader.propose("x", "0");
        for (int i = 1; i < 200; i++) {
            leader.propose("x", Integer.toString(i));
            hears(i + 1);
            leader.advanceMillis(50);
            assertThat(leader.isLeader()).isTrue();
            assertThat(leader.raft().commitIndex())
                    .isLessThan(leader.raft().log().lastIndex());
        }
    }

    @Test
    void anIdleLeaderDoesNotStepDown() {
        for (int i = 0; i < 200; i++) {
            hears(1);
            leader.advanceMillis(50);
        }
        assertThat(leader.isLeader()).isTrue();
    }

    /** A single node's lease never fails, however long the process was paused. */
    @Test
    void aSingleNodeDoesNotStepDownAfterAPause() {
        TestNode alone = TestNode.of(0, Tuning.of(1));
        alone.wake();
        assertThat(alone.isLeader()).isTrue();
        alone.now += Tuning.nanos(10 * PATIENCE_MILLIS);
        alone.tick();
        assertThat(alone.isLeader()).isTrue();
    }

    /**
     * A member that loads a snapshot, or has much to apply, acknowledges nothing for long, and still makes progress.
     */
    @Test
    void aLeaderDoesNotStepDownWhileFollowersLoadSnapshots() {
        leader.propose("x", "1");
        for (int i = 0; i < 200; i++) {
            Message.AppendEntry last = Peers.lastAppend(leader, 1);
            leader.receive(
                    1,
                    new Message.AppendEntryReply(
                            0, last.seq(), true, true, 1, 1, EntryId.NONE, 0, new Message.Capacity(false, true)));
            leader.advanceMillis(50);
        }
        assertThat(leader.isLeader()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, true"})
    void aVoterThatDiedWhileLaggingOrOutOfSpaceDoesNotPreventAStepDown(boolean full, boolean lagging) {
        leader.propose("x", "1");
        long seq = Peers.lastAppend(leader, 2).seq();
        leader.receive(
                2,
                new Message.AppendEntryReply(
                        0, seq, true, true, 1, 1, EntryId.NONE, 0, new Message.Capacity(full, lagging)));
        leader.turn(new Input.LinkLost(2));
        for (long millis = 0; leader.isLeader() && millis <= PATIENCE_MILLIS + 100; millis += 50) {
            hears(1);
            leader.advanceMillis(50);
        }
        assertThat(leader.eventKinds()).contains(Event.Kind.COMMITS_NOTHING);
    }

    @Test
    void aLeaderDoesNotStepDownWhileLargeEntriesKeepArrivingAtAFollower() {
        for (int index = 2; index <= 3; index++) {
            leader.propose("x", "large");
            answerPulses(leader, 3 * PATIENCE_MILLIS, millis -> 50 * millis);
            assertThat(leader.isLeader()).isTrue();
            hears(index);
            // A late pulse reply arrives after the entry has been acknowledged.
            Peers.ackPulses(leader, 1, 1 << 20);
        }
    }

    @Test
    void aLeaderStepsDownIfTheTransmissionOfAnEntryKeepsRestarting() {
        leader.propose("x", "large");
        answerPulses(leader, PATIENCE_MILLIS + 600, millis -> 1000 * (millis % 500));
        assertThat(leader.eventKinds()).contains(Event.Kind.COMMITS_NOTHING);
    }

    @Test
    void anOldReportOfSnapshotLoadingDoesNotPreventAStepDown() {
        leader.propose("x", "1");
        leader.receive(
                1,
                new Message.AppendEntryReply(
                        0, 0, false, true, 1, 1, EntryId.NONE, 0, new Message.Capacity(false, true)));
        answerPulses(leader, PATIENCE_MILLIS + 800, millis -> 0);
        assertThat(leader.eventKinds()).contains(Event.Kind.COMMITS_NOTHING);
    }

    @Test
    void aFullVoterThatNoCommitNeedsDoesNotPreventAStepDown() {
        leader.propose("x", "1");
        for (long millis = 0; millis <= PATIENCE_MILLIS + 100; millis += 50) {
            hears(1);
            leader.receive(
                    2,
                    new Message.AppendEntryReply(
                            0, Peers.lastAppend(leader, 2).seq(), true, true, 1, 1, EntryId.NONE, true));
            leader.advanceMillis(50);
        }
        assertThat(leader.eventKinds()).contains(Event.Kind.COMMITS_NOTHING);
    }

    @Test
    void aLeaderStepsDownIfOnlyAMinorityMakesProgress() {
        TestNode ofFive = Peers.elect(TestNode.of(0, Tuning.of(5)), 1, 2);
        for (long millis = 0; ofFive.isLeader() && millis <= PATIENCE_MILLIS; millis += 50) {
            ofFive.propose("x", "1");
            Peers.ackLast(ofFive, 2);
            answerPulses(ofFive, 50, passed -> 0);
        }
        assertThat(ofFive.eventKinds()).contains(Event.Kind.COMMITS_NOTHING);
    }

    /** Node 1 answers only pulses, and reports the bytes that have arrived after the given number of milliseconds. */
    private static void answerPulses(TestNode node, long millis, LongUnaryOperator arrivedBytes) {
        for (long passed = 0; passed < millis; passed += 50) {
            node.advanceMillis(50);
            Peers.ackPulses(node, 1, arrivedBytes.applyAsLong(passed));
        }
    }

    /** Node 1 answers the last heartbeat, and holds the log up to {@code match}. */
    private void hears(long match) {
        Message.AppendEntry last = Peers.lastAppend(leader, 1);
        leader.receive(1, new Message.AppendEntryReply(0, last.seq(), true, true, match, match, EntryId.NONE, false));
    }
}
