package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.lease.OldLease;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Edge cases of elections that the paper leaves open. {@link PaperTest} covers the paper's own rules. */
final class ElectionTest {

    @Test
    void aRivalThatKeepsAskingHoldsBackASlowCandidateOnlyOnce() {
        TestNode node = TestNode.of(0, Tuning.of(3));
        node.diskIsFast = false;
        Peers.campaign(node, 1).advanceMillis(1_000);
        node.syncAll();
        node.sent.clear();
        long sinceNanos = node.now;
        for (int i = 0; i < 100 && node.sentOf(Message.RequestVote.class).isEmpty(); i++) {
            node.receive(2, new Message.RequestVote(1, true, EntryId.NONE));
            node.advanceMillis(100);
        }
        assertThat(node.now - sinceNanos).isBetween(Tuning.nanos(1_000), Tuning.nanos(3_000));
    }

    /** A vote from an election that has timed out must not count as a pre-vote for the next one. */
    @Test
    void aLateVoteIsNotCountedAsPreVote() {
        TestNode node = Peers.campaign(TestNode.of(0, Tuning.of(5)), 1);
        assertThat(node.raft().role()).isEqualTo(Role.CANDIDATE);
        node.receive(1, Peers.preVote(0, true));
        node.receive(2, Peers.preVote(0, true));
        assertThat(node.raft().currentTerm()).isZero();
        node.wake();
        node.sent.clear();
        node.receive(1, Peers.vote(0, true));
        node.receive(3, Peers.preVote(1, false));
        assertThat(node.raft().currentTerm()).as("no election").isZero();
        node.receive(3, Peers.preVote(1, true));
        assertThat(node.raft().currentTerm()).as("two of five").isZero();
        node.receive(4, Peers.preVote(1, true));
        assertThat(node.raft().currentTerm()).isEqualTo(1);
    }

    /** Asking for pre-votes changes nothing (thesis, 9.6), so it does not take away the vote of this term either. */
    @Test
    void aPreVoteCandidateStillVotesForOthers() {
        TestNode node = TestNode.of(0, Tuning.of(3));
        node.receive(1, Peers.append(4, EntryId.NONE, 0));
        node.wake();
        assertThat(node.raft().role()).isEqualTo(Role.CANDIDATE);
        node.receive(2, Peers.requestVote(4, EntryId.NONE));
        assertThat(node.takeSent(Message.RequestVoteReply.class))
                .extracting(Message.RequestVoteReply::granted)
                .containsExactly(true);
        assertThat(node.raft().role()).isEqualTo(Role.FOLLOWER);
        assertThat(node.raft().votedFor()).isEqualTo(2);
        node.receive(1, Peers.requestVote(4, EntryId.NONE));
        assertThat(node.takeSent(Message.RequestVoteReply.class))
                .extracting(Message.RequestVoteReply::granted)
                .containsExactly(false);
    }

    /** It has waited for an election timeout, so its release cannot cause one quick election after another. */
    @Test
    void aLeaderThatGetsNoLeaseAnnouncesThatItStepsDown() {
        TestNode leader = Peers.elect(TestNode.of(0, Tuning.of(3)), 1);
        leader.advanceMillis(701);
        assertThat(leader.isLeader()).isFalse();
        assertThat(leader.sentOf(Message.LeaseRelease.class)).isNotEmpty();
    }

    /** The request may be old, so that the follower has nearly all of those entries by now. */
    @Test
    void aNewLeaderProbesAFollowerWhosePreVoteIsMoreThanAWindowBehind() {
        assertThat(firstIndexSentAfterPreVote(4096)).isEqualTo(2);
        assertThat(firstIndexSentAfterPreVote(1024)).isEqualTo(3);
    }

    private static long firstIndexSentAfterPreVote(long inflightBytesMax) {
        TestNode node = TestNode.of(0, Tuning.of(3).inflightBytesMax(inflightBytesMax))
                .with(new HardState(1, 1, 0), 0, Lines.noOp(1), Lines.set("a", "x".repeat(2000), 1));
        node.receive(2, Peers.requestPreVote(2, new EntryId(1, 1)));
        return Peers.elect(node, 1)
                        .sentTo(2, Message.AppendEntry.class)
                        .get(0)
                        .prev()
                        .index()
                + 1;
    }

    /** With {@code strictLease}, a lease always runs until it expires. */
    @Test
    void withStrictLeaseALeaderReleasesNoLeaseThatItCouldNotRenew() {
        TestNode leader = Peers.elect(TestNode.of(0, Tuning.of(3).strict()), 1);
        Peers.ackLast(leader, 1);
        assertThat(leader.isLeased()).isTrue();
        leader.advanceMillis(400);
        assertThat(leader.isLeader()).isFalse();
        assertThat(leader.sentOf(Message.LeaseRelease.class)).isEmpty();
    }

    /** A leader without replies from a majority steps down, even while it waits for an old lease. */
    @Test
    void withStrictLeaseALeaderWithoutRepliesStepsDownWhileWaitingForAnOldLease() {
        TestNode leader = Peers.elect(TestNode.of(0, Tuning.of(3).strict()), 1, new OldLease(2, -1, 0, 10_000));
        leader.advanceMillis(300);
        Peers.ackLast(leader, 1);
        leader.advanceMillis(300);
        assertThat(leader.isLeader()).as("answered 300 ms ago").isTrue();
        leader.advanceMillis(60);
        assertThat(leader.isLeader()).isFalse();
        assertThat(leader.eventKinds()).endsWith(Event.Kind.LEASE_RENEWAL_FAILED, Event.Kind.STEPPING_DOWN);
    }

    /**
     * The journal may crash after writing entries and before writing the hard state. The node then starts in the term
     * of its last entry without a vote, which is safe because votes are persisted before they are sent.
     */
    @Test
    void aRestartAdoptsTheLogsTermIfThePersistedTermIsOlder() {
        TestNode node = TestNode.of(0, Tuning.of(3));
        node.with(new HardState(1, 2, 350), 0, Lines.noOp(1), Lines.noOp(2));
        assertThat(node.raft().currentTerm()).isEqualTo(2);
        assertThat(node.raft().votedFor()).isEqualTo(HardState.NO_VOTE);
        assertThat(node.raft().leasePromisedMillisMax()).isEqualTo(350);
        node.diskIsFast = false;
        node.receive(1, Peers.append(1, EntryId.NONE, 0));
        assertThat(node.sent).as("the term is not on disk yet").isEmpty();
        node.syncAll();
        assertThat(node.durableHardState()).isEqualTo(new HardState(2, HardState.NO_VOTE, 350));
        assertThat(node.sentOf(Message.AppendEntryReply.class))
                .extracting(Message::term)
                .containsExactly(2L);
    }

    /** With a stalled disk, a node drops replies rather than queueing them without limit. */
    @Test
    void repliesThatWaitForAStalledDiskAreLimited() {
        TestNode node = TestNode.of(0, Tuning.of(3));
        node.diskIsFast = false;
        for (int i = 0; i < 10_000; i++) {
            node.receive(1, Peers.heartbeat(1, 350, i));
        }
        node.syncAll();
        List<Message.AppendEntryReply> replies = node.sentOf(Message.AppendEntryReply.class);
        assertThat(replies).hasSizeBetween(1, 1024);
    }

    /** Granting a vote resets the election timer, so that the candidate has time to win. Refusing a vote does not. */
    @Test
    void onlyAGrantedVoteResetsTheElectionTimer() {
        TestNode voter = TestNode.of(0, Tuning.of(3)).with(new HardState(1, -1, 0), 0, Lines.noOp(1));
        voter.now += Tuning.nanos(300);
        voter.receive(1, Peers.requestVote(2, EntryId.NONE));
        assertThat(voter.raft().wakeAtNanos() - voter.now).isEqualTo(Tuning.nanos(100));
        voter.receive(2, Peers.requestVote(2, new EntryId(1, 1)));
        assertThat(voter.raft().wakeAtNanos() - voter.now).isEqualTo(Tuning.nanos(400));
    }

    /** A log that matches one leader's need not match the next leader's. */
    @Test
    void aNewLeadersCommitIndexDoesNotCommitUnmatchedEntriesOfTheOldLeader() {
        TestNode node = TestNode.of(0, Tuning.of(3));
        node.receive(1, Peers.append(1, EntryId.NONE, 0, Lines.noOp(1), Lines.set("a", "old", 1)));
        node.receive(2, Peers.append(2, new EntryId(1, 1), 2));
        assertThat(node.appliedLines()).containsExactly("NO-OP 1");
        assertThat(node.takeSent(Message.AppendEntryReply.class))
                .last()
                .returns(1L, Message.AppendEntryReply::receivedIndex);
    }

    @Test
    void repliesFromAnEarlierTermAreIgnored() {
        TestNode leader = Peers.elect(TestNode.of(0, Tuning.of(3)), 1);
        leader.propose("a", "1");
        leader.receive(2, Peers.requestVote(1, EntryId.NONE));
        leader.advanceMillis(400);
        leader.receive(1, Peers.preVote(2, true));
        leader.receive(1, Peers.vote(2, true, new OldLease(2, 1, 0, 300)));
        assertThat(leader.isLeader()).isTrue();
        leader.receive(2, new Message.AppendEntryReply(0, 1, true, true, 3, 3, EntryId.NONE, false));
        leader.receive(1, new Message.AppendEntryReply(0, 1, true, true, 3, 3, EntryId.NONE, false));
        assertThat(leader.isLeased()).isFalse();
        leader.advanceMillis(300);
        assertThat(leader.raft().commitIndex()).as("no match either").isZero();
    }

    /** A candidate counts its own vote once the disk write with that vote completes, not when an earlier write does. */
    @Test
    void aCandidatesOwnVoteCountsOnlyOnceItIsDurable() {
        Tuning tuning = Tuning.of(1);
        tuning.diskDeadlineMillis = 1_000;
        TestNode node = TestNode.of(0, tuning).with(new HardState(1, -1, 0), 0, Lines.noOp(2));
        node.diskIsFast = false;
        node.takeWrite();
        node.wake();
        assertThat(node.raft().currentTerm()).isEqualTo(3);
        node.sync();
        assertThat(node.durableHardState().term()).isEqualTo(2);
        assertThat(node.isLeader()).isFalse();
        node.sync();
        assertThat(node.isLeader()).isTrue();
    }
}
