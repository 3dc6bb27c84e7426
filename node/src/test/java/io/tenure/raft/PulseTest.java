package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.lease.Release;
import org.junit.jupiter.api.Test;

/**
 * A pulse is a small heartbeat on the control connection. It renews the leader's lease, and does nothing else
 * (docs/internals/lease.md, 3.1).
 */
final class PulseTest {
    private final TestNode leader = Peers.elect(TestNode.of(0, Tuning.of(3)), 1);
    private final TestNode follower = TestNode.of(1, Tuning.of(3));

    PulseTest() {
        Peers.ackLast(leader, 1);
    }

    @Test
    void onlyAFollowerWithLateRepliesGetsLeaseRenewalPulses() {
        for (int i = 0; i < 20; i++) {
            leader.advanceMillis(50);
            Peers.ackLast(leader, 1);
        }
        assertThat(leader.sentTo(1, Message.Pulse.class)).isEmpty();
        assertThat(leader.sentTo(2, Message.Pulse.class)).hasSize(18);
    }

    @Test
    void pulsesKeepTheLeaseAndConfirmReadsButCommitNothing() {
        long write = leader.propose("x", "1");
        answerPulses(500);
        long read = leader.read();
        answerPulses(500);
        assertThat(leader.outcomeOf(read)).isEqualTo("READY");
        assertThat(leader.outcomeOf(write)).isEqualTo("WAITING");
        assertThat(leader.eventKinds()).doesNotContain(Event.Kind.FOLLOWER_LOST_ENTRIES);
    }

    @Test
    void theLeaseCountsFromWhenThePulseWasSent() {
        leader.advanceMillis(150);
        long sentNanos = leader.now;
        Message.Pulse pulse = Peers.lastPulse(leader, 1);
        leader.advanceMillis(150);
        leader.receive(1, Peers.ack(pulse, 0));
        assertThat(leader.publishedLease().endNanos()).isEqualTo(sentNanos + leader.leaseNanos());
    }

    @Test
    void aPulseReplyWithoutAPromiseOrOfAnEarlierTermDoesNotRenewTheLease() {
        TestNode later = Peers.elect(TestNode.of(0, Tuning.of(3)).with(new HardState(4, HardState.NO_VOTE, 0), 0), 1);
        later.advanceMillis(150);
        long seq = Peers.lastPulse(later, 1).seq();
        later.receive(1, new Message.PulseReply(5, seq, false, 0));
        later.receive(1, new Message.PulseReply(4, seq, true, 0));
        assertThat(later.isLeased()).isFalse();
        later.receive(1, new Message.PulseReply(5, seq, true, 0));
        assertThat(later.isLeased()).isTrue();
    }

    @Test
    void aFollowerThatAnswersOnlyPulsesIsNoTargetForATransfer() {
        answerPulses(1_000);
        leader.turn(new Input.Transfer(77, 1, Long.MAX_VALUE));
        assertThat(leader.outcomeOf(77)).isEqualTo("TARGET_BEHIND");
    }

    @Test
    void aPulseAfterAnAbortedTransferAsksForTheNewLeaseEpoch() {
        leader.turn(new Input.Transfer(77, 1, Tuning.nanos(20)));
        leader.advanceMillis(200);
        assertThat(Peers.lastPulse(leader, 2).leaseEpoch()).isEqualTo(1);
    }

    @Test
    void aFollowerReportsTheLeasePromiseOfAPulseToCandidates() {
        follower.receive(0, new Message.Pulse(3, 350, 2, 9, 1234));
        assertThat(follower.takeSent(Message.PulseReply.class))
                .containsExactly(new Message.PulseReply(3, 9, true, 1234));
        assertThat(follower.durableHardState().leasePromisedMillisMax()).isGreaterThanOrEqualTo(350);
        follower.advanceMillis(100);
        follower.receive(2, Peers.requestVote(4, EntryId.NONE));
        assertThat(follower.takeSent(Message.RequestVoteReply.class).get(0).oldLeases())
                .singleElement()
                .satisfies(lease -> {
                    assertThat(lease.holder()).isZero();
                    assertThat(lease.epoch()).isEqualTo(2);
                    assertThat(lease.remainingMillis()).isGreaterThanOrEqualTo(250);
                });
    }

    @Test
    void aReplyToAnEarlierTermHasNoLeasePromiseOrSequenceNumber() {
        follower.receive(2, Peers.requestVote(4, EntryId.NONE));
        follower.receive(0, new Message.Pulse(3, 350, 0, 9, 0));
        assertThat(follower.sentOf(Message.PulseReply.class)).containsExactly(new Message.PulseReply(4, 0, false, 0));
    }

    @Test
    void aRejoiningNodeIgnoresPulsesUntilItKnowsTheTerm() {
        follower.with(new HardState(-1, HardState.NO_VOTE, 350, true), 0);
        follower.receive(0, new Message.Pulse(3, 350, 0, 9, 0));
        assertThat(follower.sentOf(Message.PulseReply.class)).isEmpty();
    }

    @Test
    void aLeaseReleaseBypassesTheQueueOnlyOnCongestedLinks() {
        leader.advanceMillis(200);
        Peers.ackLast(leader, 1);
        leader.turn(new Input.Resign());
        assertThat(leader.sentTo(1, Message.LeaseRelease.class))
                .extracting(Message.LeaseRelease::isUrgent)
                .containsExactly(false);
        assertThat(leader.sentTo(2, Message.LeaseRelease.class))
                .extracting(Message.LeaseRelease::isUrgent)
                .containsExactly(false, true);
    }

    @Test
    void theBacklogOfAResignedLeaderDoesNotDelayTheElection() {
        follower.receive(0, Peers.heartbeat(3, 350, 1));
        follower.receive(0, new Message.LeaseRelease(3, new Release(0, 3, 0)));
        follower.sent.clear();
        follower.receive(0, Peers.heartbeat(3, 350, 2));
        follower.receive(0, new Message.Pulse(3, 350, 0, 3, 0));
        follower.receive(
                0,
                new Message.InstallSnapshot(3, new SnapshotChunk(new EntryId(5, 1), 10, 0, new byte[10]), 350, 0, 4));
        assertThat(follower.sent).isEmpty();
        follower.advanceMillis(100);
        assertThat(follower.sentOf(Message.RequestVote.class)).isNotEmpty();
    }

    @Test
    void aLeaseReleaseFromARestartedFollowerDoesNotStopRepliesToTheLeader() {
        follower.receive(0, Peers.heartbeat(3, 350, 1));
        follower.receive(2, new Message.LeaseRelease(3, new Release(2, 3, Release.ALL_EPOCHS)));
        follower.receive(0, new Message.Pulse(3, 350, 0, 2, 0));
        assertThat(follower.sentOf(Message.PulseReply.class)).hasSize(1);
    }

    private void answerPulses(long millis) {
        for (long passed = 0; passed < millis; passed += 50) {
            leader.advanceMillis(50);
            assertThat(leader.isLeased()).isTrue();
            Peers.ackPulses(leader, 1, 0);
        }
    }
}
