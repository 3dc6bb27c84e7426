package io.tenure.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.tenure.raft.lease.OldLease;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Lease rules of a voter (docs/internals/lease.md, 2 and 7.1): what it promises, remembers, reports and keeps. */
final class LeasePromiseTest {
    private static final EntryId LONG_LOG = new EntryId(9, 9);

    private final TestNode voter = TestNode.of(2, Tuning.of(5));

    /** A voter tracks its lease promise to each leader separately, and a later term cancels none of them. */
    @Test
    void leasePromisesAreKeptPerLeaderAcrossTermChanges() {
        voter.receive(0, Peers.heartbeat(1, 350, 1));
        voter.advanceMillis(10);
        voter.receive(1, Peers.heartbeat(2, 100, 1));
        voter.advanceMillis(20);
        voter.receive(3, Peers.requestVote(7, LONG_LOG));
        assertThat(oldLeases()).containsExactly(new OldLease(0, 1, 0, 320), new OldLease(1, 2, 0, 80));
    }

    @Test
    void theRemainingLeaseTimeIsRoundedUp() {
        voter.receive(0, Peers.heartbeat(1, 350, 1));
        voter.now += 1;
        assertThat(remaining(2)).isEqualTo(350);
        voter.now += 999_999;
        assertThat(remaining(3)).isEqualTo(349);
        voter.now += Tuning.nanos(348) + 999_999;
        assertThat(remaining(4)).as("a nanosecond left").isEqualTo(1);
        voter.now += 1;
        voter.receive(3, Peers.requestVote(5, LONG_LOG));
        assertThat(oldLeases()).as("run out").isEmpty();
    }

    /**
     * A voter lengthens its promise by its drift bound, and reports the longest time that may remain, even after a
     * restart.
     */
    @Test
    void aVoterExtendsItsLeasePromiseByItsClockDriftBound() {
        TestNode fast = TestNode.of(2, Tuning.of(5).drift(0.1));
        fast.receive(0, Peers.heartbeat(1, 300, 1));
        fast.advanceMillis(220);
        fast.receive(3, Peers.requestVote(2, LONG_LOG));
        assertThat(fast.takeSent(Message.RequestVoteReply.class).get(0).oldLeases())
                .containsExactly(new OldLease(0, 1, 0, 100));
        fast.crash();
        fast.boot(Tuning.nanos(77_000));
        fast.advanceMillis(329);
        fast.receive(3, Peers.requestVote(3, LONG_LOG));
        assertThat(fast.takeSent(Message.RequestVoteReply.class).get(0).oldLeases())
                .containsExactly(new OldLease(OldLease.UNKNOWN, -1, 0, 1));
    }

    private long remaining(long term) {
        voter.receive(3, Peers.requestVote(term, LONG_LOG));
        return oldLeases().get(0).remainingMillis();
    }

    /** A later, shorter promise does not shorten an earlier one. */
    @Test
    void aLeasePromiseIsNeverShortened() {
        voter.receive(0, Peers.heartbeat(1, 350, 1));
        voter.advanceMillis(10);
        voter.receive(0, Peers.heartbeat(1, 20, 2));
        voter.receive(3, Peers.requestVote(2, LONG_LOG));
        assertThat(oldLeases()).containsExactly(new OldLease(0, 1, 0, 340));
    }

    /**
     * Each accepted heartbeat renews the promise, from its own receipt; an earlier term of the same holder is replaced.
     */
    @Test
    void aLeasePromiseIsRenewedByEveryHeartbeat() {
        voter.receive(0, Peers.heartbeat(1, 350, 1));
        voter.advanceMillis(200);
        voter.receive(0, Peers.heartbeat(4, 350, 1));
        voter.advanceMillis(50);
        voter.receive(3, Peers.requestVote(5, LONG_LOG));
        assertThat(oldLeases()).containsExactly(new OldLease(0, 4, 0, 300));
    }

    /** Old leases are reported whether the vote is granted or not; no vote is refused because of a lease. */
    @Test
    void grantedAndDeniedVotesBothReportOldLeases() {
        voter.receive(0, Peers.append(1, EntryId.NONE, 0, Lines.noOp(1)));
        voter.receive(0, Peers.heartbeat(1, 350, 1));
        voter.sent.clear();
        voter.receive(3, Peers.requestVote(2, EntryId.NONE));
        voter.receive(4, Peers.requestVote(2, LONG_LOG));
        List<Message.RequestVoteReply> replies = voter.sentOf(Message.RequestVoteReply.class);
        assertThat(replies).extracting(Message.RequestVoteReply::granted).containsExactly(false, true);
        assertThat(replies).allMatch(reply -> reply.oldLeases().equals(List.of(new OldLease(0, 1, 0, 350))));
    }

    @Test
    void aLogMismatchStillGrantsTheLease() {
        voter.receive(0, new Message.AppendEntry(1, new EntryId(5, 0), List.of(), 0, 350, 0, 8));
        assertThat(reply())
                .returns(false, Message.AppendEntryReply::success)
                .returns(true, Message.AppendEntryReply::leaseGranted)
                .returns(8L, Message.AppendEntryReply::seq);
        voter.receive(3, Peers.requestVote(2, LONG_LOG));
        assertThat(oldLeases()).hasSize(1);
    }

    @Test
    void aLeaseIsPromisedOnlyToACurrentLeaderThatRequestsIt() {
        voter.receive(1, Peers.append(5, EntryId.NONE, 0));
        assertThat(reply().leaseGranted()).isFalse();
        voter.receive(0, Peers.heartbeat(4, 350, 1));
        assertThat(reply().leaseGranted()).isFalse();
        voter.receive(3, Peers.requestVote(6, LONG_LOG));
        assertThat(oldLeases()).isEmpty();
    }

    /**
     * The sender may lead this term when the reply arrives. An old sequence number would then match a new message, and
     * confirm a later read.
     */
    @Test
    void aReplyToAnEarlierTermEchoesNoSequenceNumber() {
        voter.receive(1, Peers.append(5, EntryId.NONE, 0));
        voter.sent.clear();
        voter.receive(0, Peers.heartbeat(4, 350, 3));
        assertThat(reply()).returns(5L, Message.AppendEntryReply::term).returns(0L, Message.AppendEntryReply::seq);
    }

    /** A promise waits for an fsync only if it is longer than the persisted length. */
    @Test
    void theLongestLeasePromiseIsDurableBeforeTheReplyIsSent() {
        voter.receive(0, Peers.append(1, EntryId.NONE, 0));
        voter.diskIsFast = false;
        voter.sent.clear();
        voter.receive(0, Peers.heartbeat(1, 350, 1));
        assertThat(voter.sent).isEmpty();
        voter.sync();
        assertThat(voter.durableHardState().leasePromisedMillisMax()).isEqualTo(350);
        assertThat(reply().leaseGranted()).isTrue();
        voter.receive(0, Peers.heartbeat(1, 350, 2));
        voter.receive(0, Peers.heartbeat(1, 100, 3));
        assertThat(voter.takeSent(Message.AppendEntryReply.class))
                .as("promises within the persisted length need no fsync")
                .hasSize(2);
        assertThat(voter.takeWrite()).isFalse();
        voter.receive(0, Peers.heartbeat(1, 351, 4));
        assertThat(voter.sent).isEmpty();
        voter.sync();
        assertThat(reply().seq()).isEqualTo(4);
    }

    /** A restarted voter assumes that it made the longest promise to an unknown leader, but still votes. */
    @Test
    void aRestartedVoterReportsItsLongestLeasePromiseForAnUnknownLeader() {
        voter.receive(0, Peers.heartbeat(1, 350, 1));
        voter.receive(1, Peers.heartbeat(2, 100, 1));
        voter.crash();
        voter.boot(Tuning.nanos(77_000));
        voter.advanceMillis(100);
        voter.receive(3, Peers.requestVote(3, LONG_LOG));
        Message.RequestVoteReply reply =
                voter.takeSent(Message.RequestVoteReply.class).get(0);
        assertThat(reply.granted()).isTrue();
        assertThat(reply.oldLeases()).hasSize(1);
        assertThat(reply.oldLeases().get(0).holder()).isEqualTo(OldLease.UNKNOWN);
        assertThat(reply.oldLeases().get(0).remainingMillis()).isEqualTo(250);
        voter.advanceMillis(250);
        voter.receive(3, Peers.requestVote(4, LONG_LOG));
        assertThat(oldLeases()).isEmpty();
    }

    /** A node that starts for the first time cannot have forgotten a lease promise, so it reports none. */
    @Test
    void aNodeThatNeverPromisedALeaseReportsNoneAfterItsStart() {
        voter.receive(3, Peers.requestVote(1, LONG_LOG));
        assertThat(oldLeases()).isEmpty();
        voter.crash();
        voter.boot(Tuning.nanos(77_000));
        voter.receive(3, Peers.requestVote(2, LONG_LOG));
        assertThat(oldLeases()).isEmpty();
    }

    /** A follower with a stalled disk answers, and promises no lease. */
    @Test
    void aFollowerWithAStalledDiskPromisesNoLease() {
        voter.receive(0, Peers.heartbeat(1, 350, 1));
        voter.diskIsFast = false;
        voter.receive(0, Peers.append(1, EntryId.NONE, 0, Lines.noOp(1)));
        voter.takeWrite();
        voter.advanceMillis(300);
        voter.sent.clear();
        voter.receive(0, Peers.heartbeat(1, 350, 2));
        assertThat(reply().leaseGranted()).as("at the deadline").isTrue();
        voter.now += 1;
        voter.receive(0, Peers.heartbeat(1, 350, 3));
        assertThat(reply().leaseGranted()).as("past the disk deadline").isFalse();
        voter.sync();
        voter.sent.clear();
        voter.receive(0, Peers.heartbeat(1, 350, 4));
        assertThat(reply().leaseGranted()).as("it answers again").isTrue();
    }

    /** With a stalled disk nobody stands for election, as the vote for itself could not be recorded. */
    @Test
    void aNodeWithAStalledDiskDoesNotCampaign() {
        voter.diskIsFast = false;
        voter.receive(0, Peers.append(1, EntryId.NONE, 0, Lines.noOp(1)));
        voter.takeWrite();
        voter.advanceMillis(2_000);
        assertThat(voter.eventKinds()).doesNotContain(Event.Kind.ELECTION_TIMEOUT);
        voter.sync();
        voter.advanceMillis(400);
        assertThat(voter.eventKinds()).contains(Event.Kind.ELECTION_TIMEOUT);
    }

    private List<OldLease> oldLeases() {
        return voter.takeSent(Message.RequestVoteReply.class).get(0).oldLeases();
    }

    private Message.AppendEntryReply reply() {
        return voter.takeSent(Message.AppendEntryReply.class).get(0);
    }
}
